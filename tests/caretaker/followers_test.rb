require_relative 'support'
Image.load('raft/followers')

# A leader under full load, on a simulated clock. It writes a record as soon as a follower has the last one.
class FollowersTest < Minitest::Test
  def setup
    @time = 0.0
    @followers = Raft::Followers.new
    test = self
    @followers.define_singleton_method(:now) { test.time }
    @followers.define_singleton_method(:sleep) { |seconds| test.time += seconds }
  end

  attr_accessor :time

  # Returns the time at which oned gets the answer. The index 0 is a heartbeat.
  def send_record(ordinal, index, at:, term: 5, accepted: true)
    @time = at
    numbers = [0, index, term, index, index.clamp(0, 5), 0, 0].map { |number| "<i4>#{number}</i4>" }
    @followers.observe(ordinal, "#{Raft::ReplicateCall::METHOD}#{numbers.join}") do
      @time += 0.02
      [200, "<boolean>#{accepted ? 1 : 0}</boolean>"]
    end
    @time
  end

  def test_a_follower_that_is_as_fast_as_the_other_catches_up_and_the_write_rate_recovers
    indexes = [1500, 1000]
    free = [0.0, 0.0]
    until free.min > 30
      ordinal = free[0] <= free[1] || indexes[1] == indexes[0] ? 0 : 1
      free[ordinal] = send_record(ordinal, indexes[ordinal] += 1, at: free[ordinal])
    end
    assert_operator indexes[0] - indexes[1], :<=, Raft::Followers::MAX_LAG + 1
    assert_in_delta 31.02, send_record(0, indexes[1] + 1, at: 31)
  end

  def test_a_follower_that_has_gone_silent_slows_nobody
    send_record(1, 1, at: 0)
    assert_in_delta 2.02, send_record(0, 500, at: 2)
  end

  def test_only_accepted_calls_of_this_term_confirm_the_leader
    send_record(0, 0, at: 1)
    send_record(1, 0, at: 2, accepted: false)
    send_record(2, 0, at: 3, term: 4)
    assert_equal([1, nil], [1, 2].map { |count| @followers.find_confirmation(5, count) })
  end
end
