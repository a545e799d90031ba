require 'net/http'
require_relative '../operations/activity'
require_relative 'cluster'
require_relative 'status'

module Raft
  # Lets the leader drain before a follower stops that its quorum depends on, as in a version upgrade or a change of `replicas`.
  class QuorumDrain
    # The path at which RaftProxy pauses placement and lists the running actions.
    PATH = '/drain'.freeze
    # The leader's answer, which operations/drain waits for like this pod's own actions. It expires unless it is renewed.
    FILE = '/run/one/raft/leader-actions'.freeze

    # @param members [Members]
    # @param cluster [Cluster]
    def initialize(members, cluster)
      @members = members
      @cluster = cluster
    end

    # @param status [Status, nil] the local oned's status
    def update(status)
      return unless File.exist?(Operations::Activity::DRAIN_MARKER)

      actions = status&.follows? ? fetch_actions : nil
      return if actions.nil? && File.exist?(FILE)

      File.write("#{FILE}.new", actions.to_s)
      File.rename("#{FILE}.new", FILE)
    end

    private

    # Returns nil if the answer is unknown.
    def fetch_actions
      statuses = @members.statuses.compact
      leader, = statuses.find { |_, status| status.leads? }
      return if leader.nil?
      return '' if statuses.values.count(&:follows?) >= @members.needed && @cluster.replicas.to_i > @members.others.size

      response = Net::HTTP.start(@members.host(leader), PORTS['RAFT'], open_timeout: 2, read_timeout: 2) do |http|
        http.post(PATH, '', 'Content-Type' => 'text/plain')
      end
      response.body if response.code == '202'
    rescue Cluster::Refused, SystemCallError, SocketError, IOError, Timeout::Error, Net::HTTPBadResponse => e
      warn "raft: failed to ask the leader for its running operations: #{e.message}"
    end
  end
end
