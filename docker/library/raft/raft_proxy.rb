require 'net/http'
require_relative '../runtime/clock'
require_relative 'control'
require_relative 'quorum_drain'
require_relative 'replicate_call'
require_relative 'status'

module Raft
  # The port at which other pods call this pod's oned. oned accepts records from any server that names the current term, and
  # applies its log up to the index that this server calls committed, without checking whose records these are. A former leader
  # may send such calls while it steps down, and may have records that no other pod has. So the sender of a new term is asked
  # whether it leads, and no record counts as committed before it is known to be the leader's.
  # A leader steps down for each vote request. An oned that starts slowly sends them before it can hear the leader, so they are refused
  # while there is one.
  class RaftProxy
    include Clock

    # Seconds for a call that a follower passes on to the leader.
    PATIENCE = 3600
    # Seconds for which a leader that was heard counts as alive. Pods wait longer before they ask for votes.
    ALIVE = ENV.fetch('OPENNEBULA_ELECTION_TIMEOUT', 2500).to_i * 0.6 / 1000
    VOTE = '<methodName>one.zone.voterequest</methodName>'.freeze
    RESET = '<methodName>one.zone.resetserver</methodName>'.freeze

    # The ordinal of the last leader that oned accepted, and the times of its last call, of the last vote that oned granted, and of
    # the last hint that a leader has stepped down.
    attr_reader :leader, :heard, :voted, :hinted

    # The block runs after oned has reset a follower's position in the log, before the caller gets the answer.
    def initialize(members, &after_reset)
      @members = members
      @after_reset = after_reset
      @lock = Mutex.new
      @record_lock = Mutex.new
      # By term: the leader, and the index up to which the log is the same as the leader's.
      @leaders = {}
      @same = Hash.new(0)
      @heard = @voted = @hinted = -Float::INFINITY
    end

    # The status and the body of the response to another pod's HttpMessage.
    def handle(request)
      return [202, Operations::Activity.drain_for_follower] if request.subject == QuorumDrain::PATH
      return answer(request.body) || [503, ''] unless request.subject == Control::HINT_PATH

      @hinted = now
      [200, '']
    end

    # The call to pass to oned, nil for none.
    def admit(body)
      return if body[0, ReplicateCall::HEAD].include?(VOTE) && led?

      call = ReplicateCall.in(body)
      return body if call.nil?
      return unless leads?(call.leader, call.term)
      return body unless call.heartbeat?

      compare(call.leader, call.term) if call.committed > same(call.term)
      call.committed > same(call.term) ? call.with_committed(same(call.term)) : body
    end

    # Takes note of oned's answer to the leader.
    def note(body, answer)
      return unless answer[/<boolean>(\d)/, 1] == '1'
      return note_vote(body) if body[0, ReplicateCall::HEAD].include?(VOTE)

      call = ReplicateCall.in(body) || return

      @leader = call.leader
      @heard = now
      learn(call.term, call.index)
    end

    # Index up to which the log of this pod is known to be that of the term's leader.
    def same(term)
      @lock.synchronize { @same[term] }
    end

    # Forgets the answers of an oned that has ended: the next one may have another database.
    def forget
      @lock.synchronize { @same.clear }
    end

    # Runs the block, for one log record at a time. The leader repeats a record after a timeout. oned checks for a duplicate
    # without a lock, so the slower of two calls would store the record again and mark an applied record as not applied.
    def serialize_records(body, &)
      call = ReplicateCall.in(body)
      call.nil? || call.heartbeat? ? yield : @record_lock.synchronize(&)
    end

    # True if oned has just accepted a call from a leader that doesn't say that it has stepped down.
    def hears_leader?
      # The time may run out while the leader is asked.
      now - @heard < ALIVE && !stepped_down? && now - @heard < ALIVE
    end

    private

    # oned doesn't restart its election timer when it grants a vote, so it may depose the winner before the first heartbeat.
    def note_vote(body)
      @voted = now
      Thread.new { Control.new(@members).postpone_election(body[ReplicateCall::NUMBER, 1].to_i) }
    end

    # True if this pod leads, or has just heard from the leader.
    def led?
      hears_leader? || Status.of('127.0.0.1')&.leads?
    end

    # True if the last leader says that it no longer leads. A lost one must not use up the candidate's timeout.
    def stepped_down?
      status = Thread.new { Status.of(@members.host(@leader)) }.join(0.2)&.value
      status && !status.leads?
    end

    # A server that is refused, or finds no oned, calls again.
    def answer(call)
      body = admit(call) || return
      answered = serialize_records(body) { pass(body) }
      note(body, answered.body)
      @after_reset&.call if body[0, ReplicateCall::HEAD].include?(RESET)
      [answered.code.to_i, answered.body.to_s]
    rescue SystemCallError, IOError, Timeout::Error, Net::HTTPBadResponse
      nil
    end

    def pass(body)
      Net::HTTP.start('127.0.0.1', PORTS['ONED'], open_timeout: 1, read_timeout: PATIENCE) do |http|
        http.post('/RPC2', body, 'Content-Type' => 'text/xml')
      end
    end

    # A term has one leader, unless a backup was restored, after which terms start again.
    def leads?(leader, term)
      known = @lock.synchronize { @leaders[term] }
      return true if known == leader
      return false if !says_so?(leader, term) || (known && says_so?(known, term))

      @lock.synchronize do
        @leaders = @leaders.merge(term => leader).max_by(10, &:first).to_h
        @same.keep_if { |each, _| each != term && @leaders.key?(each) }
      end
      true
    end

    def says_so?(leader, term)
      status = Status.of(@members.host(leader))
      status&.leads? && status.term == term
    end

    # Two logs are the same if their last records have the same index and term.
    def compare(leader, term)
      theirs = Status.of(@members.host(leader))
      own = Status.of('127.0.0.1')
      return if theirs.nil? || own.nil? || theirs.term != term

      learn(term, own.index) if [theirs.index, theirs.last_term] == [own.index, own.last_term]
    end

    def learn(term, index)
      @lock.synchronize { @same[term] = [@same[term], index].max }
    end
  end
end
