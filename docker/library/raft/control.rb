require 'fileutils'
require 'net/http'
require_relative '../runtime/clock'
require_relative 'status'

module Raft
  # Steers the local oned's part in elections. None of these actions can break Raft's safety: they only change when an election
  # takes place.
  class Control
    include Clock

    # election_timer.c makes oned remove this file and start an election.
    CAMPAIGN_FILE = '/run/one/raft/campaign'.freeze
    # While this file exists, election_timer.c stops oned's election timer. running.sh creates it before each start.
    HOLD_FILE = '/run/one/raft/election-hold'.freeze
    # The path at which RaftProxy accepts the hint that the leader has stepped down.
    HINT_PATH = '/leader-stepped-down'.freeze

    # A log index, which oned accepts only as a 64-bit XML-RPC integer.
    Index = Struct.new(:value)

    # An oned client that can send an Index.
    class Client < Oned
      private

      def written(value)
        value.is_a?(Index) ? "<i8>#{value.value}</i8>" : super
      end
    end

    # @param members [Members]
    def initialize(members)
      @members = members
      @client = Client.new(port: PORTS['ONED'], timeout: 1)
    end

    # Makes the leader a follower, which fails every write that waits for replication and releases its locks. The other replicas are
    # told, so that they elect a successor without waiting for their timeout.
    # @param status [Status] the leader's status
    # @return [Boolean] whether oned has stepped down
    def step_down(status)
      # oned follows any higher term, and then denies the vote because this log is empty.
      call('one.zone.voterequest', status.term + 1, @members.own, Index.new(0), 0)
      return false unless Status.of('127.0.0.1')&.follows?

      announce_step_down
      true
    end

    # Prompts the other replicas to check on the leader now. They verify the hint.
    def announce_step_down
      @members.others.each { |ordinal| Thread.new { send_hint(@members.host(ordinal)) } }
    end

    # Restarts the election timer with a heartbeat that names no leader and commits nothing. A candidate becomes a follower.
    # @param term [Integer] the current term, or a higher one that another replica has reached
    def postpone_election(term)
      zero = Index.new(0)
      call('one.zone.replicate', -1, zero, term, zero, 0, zero, 0, Index.new(-1), '')
    end

    # Lets the election timer run, which is stopped while oned starts.
    def release_hold
      FileUtils.rm_f(HOLD_FILE)
    end

    # Makes a follower start an election now.
    # @return [Boolean] false if oned ignored the request
    def start_election
      release_hold
      FileUtils.touch(CAMPAIGN_FILE)
      within(0.5, every: 0.02) { !File.exist?(CAMPAIGN_FILE) } || false
    ensure
      FileUtils.rm_f(CAMPAIGN_FILE)
    end

    private

    # Callers judge the outcome by oned's next status: a denied vote is the expected answer, and a timeout proves nothing.
    def call(method, *values)
      @client.call(method, *values)
    rescue Oned::Silent
      nil
    end

    def send_hint(host)
      Net::HTTP.start(host, PORTS['RAFT'], open_timeout: 1, read_timeout: 1) { |http| http.post(HINT_PATH, '', 'Content-Type' => 'text/plain') }
    rescue SystemCallError, SocketError, IOError, Timeout::Error, Net::HTTPBadResponse
      # An unreachable replica can't vote either.
      nil
    end
  end
end
