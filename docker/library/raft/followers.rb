require_relative '../runtime/clock'
require_relative 'replicate_call'

module Raft
  # What the followers have acknowledged to this leader, as the relay sees it.
  #
  # oned sends each follower one record per call, and the fastest quorum sets the write rate. Under full load, a follower that has fallen behind
  # would stay behind. So the others are slowed to half their speed until it has caught up.
  class Followers
    include Clock

    # Records that a follower may lack without slowing the others. Replication counts it as ready with twice as many.
    MAX_LAG = 10
    # Seconds after its last record for which a follower counts as catching up, and the longest delay of a record.
    ACTIVE_SECONDS = 1
    MAX_DELAY = 0.1

    def initialize
      @lock = Mutex.new
      @contacts = {}
      @positions = {}
    end

    # Runs the block, which sends a call to a replica, and returns the block's result: the status and body of the response, or nil.
    # @param ordinal [Integer]
    # @param body [String]
    def observe(ordinal, body)
      call = ReplicateCall.in(body) or return yield
      started = now
      yield.tap do |_, answer|
        next if answer.nil?

        note(ordinal, call, started, answer[/<boolean>(\d)/, 1] == '1')
        sleep([now - started, MAX_DELAY].min) if !call.heartbeat? && ahead?(call.index)
      end
    end

    # Returns when the last call began that this many followers have accepted in this term, or nil.
    # @param term [Integer]
    # @param count [Integer]
    def find_confirmation(term, count)
      @lock.synchronize { @contacts.values.filter_map { |other, time| time if other == term }.max(count)[count - 1] }
    end

    private

    # A follower rejects records while the leader searches for its position, which is catching up too.
    def note(ordinal, call, started, is_accepted)
      @lock.synchronize do
        @contacts[ordinal] = [call.term, started] if is_accepted
        @positions[ordinal] = [call.index, now] unless call.heartbeat?
      end
    end

    def ahead?(index)
      @lock.synchronize { @positions.values.any? { |other, time| other + MAX_LAG < index && now - time < ACTIVE_SECONDS } }
    end
  end
end
