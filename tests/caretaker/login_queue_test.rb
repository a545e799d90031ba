require 'minitest/mock'
require_relative 'support'

Image.load('login/queue')

class LoginQueueTest < Minitest::Test
  def setup
    @queue = OpenNebula::LoginQueue.new(8)
    @running = []
    @refused = []
  end

  def advance
    started, refused = @queue.advance
    @running.concat(started.map(&:request))
    @refused.concat(refused.map(&:request))
    assert_operator @running.size, :<=, 8
  end

  def add(requests, has_account: false)
    requests.each do |request|
      @queue.add(request, has_account: has_account)
      advance
    end
  end

  # Returns the requests that have finished. The block decides which ones succeed.
  def finish(count)
    Array.new(count) do
      @running.shift.tap do |request|
        @queue.finish(request, success: yield(request))
        advance
      end
    end
  end

  def test_a_burst_from_four_gates_waits_in_order_even_if_some_passwords_are_wrong
    add(1..192)
    assert_equal [*1..192], finish(192, &:even?)
    assert_empty @refused
  end

  def test_pending_logins_are_limited
    add(1..203)
    assert_equal [201, 202, 203], @refused
  end

  def test_failures_in_a_row_shorten_the_queue_and_users_with_an_account_stay
    add(1..60)
    add([61], has_account: true)
    finish(8) { false }
    assert_equal [*40..60], @refused.sort
    assert_equal 61, finish(32) { false }.last
  end

  def test_earlier_failures_do_not_affect_a_later_burst
    add(1..20)
    finish(20) { false }
    add(21..120)
    assert_empty @refused
  end

  def test_a_login_is_refused_before_oned_gives_up_on_it
    add(1..9)
    Process.stub(:clock_gettime, Process.clock_gettime(Process::CLOCK_MONOTONIC) + 80) { finish(1) { true } }
    assert_equal [9], @refused
  end
end
