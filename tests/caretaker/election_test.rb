require 'minitest/mock'
require_relative 'support'
Image.load('raft/election', 'raft/handover', 'raft/members', 'raft/status_report', 'raft/write_guard', 'metrics/exposition', 'metrics/writable')

# Three replicas on a simulated clock. `peers` holds what each probe finds: a status, :down or :slow.
module SimulatedZone
  Probe = Raft::Peers::Probe
  Proxy = Struct.new(:leader, :heard, :hinted) do
    attr_writer :voted

    def voted = @voted || -Float::INFINITY
  end

  class Zone
    attr_accessor :time, :found, :own, :replicas
    attr_reader :actions, :released

    def initialize(own)
      @own = own
      @time = 100.0
      @found = {}
      @actions = []
      @replicas = 3
    end

    def peers = self
    def others = [0, 1, 2] - [own]
    def needed = 1
    def pod(ordinal) = "one-#{ordinal}"
    def refresh(_interval) = nil
    def statuses = found.transform_values { |peer| peer unless peer.is_a?(Symbol) }
    def probes_since(_time = nil) = found.to_h { |ordinal, peer| [ordinal, Probe.new(time, statuses[ordinal], peer == :down)] }
    def labelled?(name) = name == 'one-1'
    def event(*) = nil
    def release_hold = (@released = released || (time - 100).round(1))

    %i[step_down announce_step_down postpone_election start_election].each do |action|
      define_method(action) { |*| actions << [action, (time - 100).round(1)] }
    end

    def first(action) = actions.assoc(action)&.last
  end

  def leader(index = 9, commit: index, term: 4) = Raft::Status.new(3, term, index, commit, 4)
  def follower(index = 9, term: 4) = Raft::Status.new(2, term, index, index, 4)

  def setup
    FileUtils.rm_rf(Image.path('/run/one/raft'))
    FileUtils.mkdir_p(Image.path('/run/one/raft'))
    @zone = Zone.new(1)
  end

  def on_clock(object)
    zone = @zone
    object.define_singleton_method(:now) { zone.time }
    object.define_singleton_method(:sleep) { |seconds| zone.time += seconds }
    object.define_singleton_method(:warn) { |_| nil }
    object
  end

  def run_for(seconds, observer, status = nil)
    (seconds * 10).round.times do
      observer.update(status || yield)
      @zone.time += 0.1
    end
  end
end

class ElectionTest < Minitest::Test
  include SimulatedZone

  def watch(found, own: follower, seconds: 3, proxy: Proxy.new(0, 100.0, -Float::INFINITY))
    @zone.found = found
    @election = on_clock(Raft::Election.new(@zone, proxy, @zone))
    run_for(seconds, @election, own)
  end

  def test_starts_an_election_before_the_timeout_if_the_leader_is_down
    watch({ 0 => :down, 2 => follower })
    assert_in_delta 1.55, @zone.first(:start_election), 0.1
  end

  def test_leaves_a_slow_leader_to_the_election_timeout
    watch({ 0 => :slow, 2 => follower }, seconds: 10)
    assert_empty @zone.actions
  end

  def test_does_nothing_while_the_leader_answers
    watch({ 0 => leader, 2 => follower }, seconds: 10)
    assert_empty @zone.actions
  end

  def test_starts_at_once_when_the_leader_has_stepped_down
    watch({ 0 => follower(term: 5), 2 => follower }, proxy: Proxy.new(0, 99.9, 100.01))
    assert_equal 0, @zone.first(:start_election)
  end

  def test_does_not_believe_a_hint_while_the_leader_leads
    watch({ 0 => leader, 2 => follower }, proxy: Proxy.new(0, 99.9, 100.01))
    assert_empty @zone.actions
  end

  def test_lets_the_next_ordinal_go_first_and_steps_in_if_that_replica_does_nothing
    @zone.own = 2
    watch({ 0 => :down, 1 => follower })
    assert_in_delta 1.55, @zone.first(:postpone_election), 0.1
    assert_in_delta 2.6, @zone.first(:start_election), 0.15
  end

  def test_prefers_the_longer_log_to_the_ordinal
    @zone.own = 2
    watch({ 0 => :down, 1 => follower(8) })
    assert_in_delta 1.55, @zone.first(:start_election), 0.1
  end

  def test_never_starts_an_election_that_it_would_lose
    watch({ 0 => :down, 2 => follower(10) }, seconds: 10)
    assert_equal [:postpone_election], @zone.actions.map(&:first).uniq
  end

  def test_does_not_volunteer_while_its_pod_stops
    FileUtils.touch(Image.path('/run/one/raft/leaving'))
    watch({ 0 => :down, 2 => follower })
    assert_nil @zone.first(:start_election)
  end

  def test_keeps_its_term_while_it_is_isolated
    watch({ 0 => :down, 2 => :down }, seconds: 10)
    assert_equal [:postpone_election], @zone.actions.map(&:first).uniq
    assert_operator [0, *@zone.actions.map(&:last), 10].each_cons(2).map { |earlier, later| later - earlier }.max, :<, 1.5
    assert_predicate @election, :isolated?
    @zone.found = { 0 => leader, 2 => follower }
    run_for(0.1, @election, follower)
    refute_predicate @election, :isolated?
  end

  def test_a_futile_candidate_that_keeps_raising_the_term_does_not_delay_the_election
    @zone.own = 2
    watch({ 0 => Raft::Status.new(1, 5, 3, 3, 4), 1 => follower }, own: leader, seconds: 1)
    term = 5
    run_for(4, @election) { follower(term: (term += 0.2).to_i) }
    assert_operator @zone.first(:start_election), :<, 3
    assert_equal(1, @zone.actions.take_while { _1.first != :start_election }.count { _1.first == :postpone_election })
  end

  def test_a_candidate_that_cannot_win_becomes_a_follower_again
    watch({ 0 => follower(10), 2 => follower(10) }, own: Raft::Status.new(1, 5, 9, 9, 4))
    assert_equal [:postpone_election], @zone.actions.map(&:first).uniq
  end

  def test_gives_the_winner_of_its_vote_time_to_lead
    proxy = Proxy.new(0, 99.9, 100.01).tap { _1.voted = 100.0 }
    watch({ 0 => follower(term: 5), 2 => follower }, proxy: proxy)
    assert_operator @zone.first(:start_election), :>=, 1
  end

  def test_keeps_the_timer_of_a_starting_oned_stopped_until_it_hears_a_leader
    proxy = Proxy.new(nil, -Float::INFINITY, -Float::INFINITY)
    watch({ 0 => leader, 2 => follower }, proxy: proxy, seconds: 5)
    proxy.heard = @zone.time
    run_for(1, @election, follower)
    assert_equal 5, @zone.released
  end

  def test_leaves_a_solo_oned_alone
    watch({ 0 => :down, 2 => :down }, own: Raft::Status.new(0, 0, -1, 0, -1), seconds: 20)
    assert_equal [[], nil], [@zone.actions, @zone.released]
  end

  def test_skips_the_warm_up_of_a_restarted_oned_that_has_the_longest_log
    watch({ 0 => :down, 2 => follower(8) }, proxy: Proxy.new(nil, -Float::INFINITY, -Float::INFINITY))
    assert_operator @zone.first(:start_election), :<, 2
  end
end

class WriteGuardTest < Minitest::Test
  include SimulatedZone

  def guard(found, hanging: false)
    @zone.found = found
    @guard = on_clock(Raft::WriteGuard.new(@zone, @zone, @zone, Struct.new(:hanging?).new(hanging)))
  end

  def test_steps_down_when_the_quorum_is_lost_with_a_write_in_flight
    run_for(5, guard({ 0 => :down, 2 => :down }), leader(10, commit: 9))
    assert_in_delta 4.05, @zone.first(:step_down), 0.1
  end

  def test_only_reports_a_lost_quorum_without_a_write
    run_for(9, guard({ 0 => :down, 2 => :down }), leader)
    assert_equal [:no_quorum, []], [@guard.problem, @zone.actions]
    @zone.found[0] = follower
    run_for(0.1, @guard, leader)
    assert_nil @guard.problem
  end

  def test_keeps_leading_while_the_front_end_scales_down_to_one_replica
    @zone.replicas = 1
    run_for(9, guard({ 0 => :down, 2 => :down }), leader(10, commit: 9))
    assert_empty @zone.actions
  end

  def test_keeps_leading_in_a_stopping_pod_without_asking_kubernetes
    FileUtils.mkdir_p(File.dirname(Raft::WriteGuard::LEAVING_FILE))
    FileUtils.touch(Raft::WriteGuard::LEAVING_FILE)
    run_for(9, guard({ 0 => :down, 2 => :down }), leader(10, commit: 9))
    assert_empty @zone.actions
  ensure
    FileUtils.rm_f(Raft::WriteGuard::LEAVING_FILE)
  end

  def test_takes_commits_as_proof_of_a_quorum_under_load
    index = 9
    run_for(30, guard({ 0 => :slow, 2 => :slow })) { leader((index += 1) + 3, commit: index) }
    assert_equal [nil, []], [@guard.problem, @zone.actions]
  end

  def test_steps_down_when_a_replicated_record_is_not_committed
    run_for(6, guard({ 0 => follower(10), 2 => :down }), leader(10, commit: 9))
    assert_in_delta 5.05, @zone.first(:step_down), 0.1
  end

  def test_only_reports_a_stall_while_followers_lack_records
    run_for(30, guard({ 0 => follower(3), 2 => :down }), leader(10, commit: 9))
    assert_equal [:commit_stalled, []], [@guard.problem, @zone.actions]
  end

  def test_steps_down_when_calls_hang
    run_for(0.1, guard({ 0 => follower, 2 => follower }, hanging: true), leader)
    assert_equal 0, @zone.first(:step_down)
  end

  def test_steps_down_when_a_reset_skips_a_record_that_no_other_follower_commits
    Raft::Status.stub(:of, leader(10, commit: 9)) { guard({}).verify_reset }
    assert_operator @zone.first(:step_down), :<, 3, 'before the restarting replica stops waiting'
  end

  def test_accepts_a_reset_if_the_other_follower_commits_the_record
    statuses = [leader(10, commit: 9), leader(11, commit: 9), leader(12, commit: 10)]
    Raft::Status.stub(:of, ->(_) { statuses.shift }) { guard({}).verify_reset }
    assert_empty @zone.actions
  end

  def test_accepts_a_reset_while_the_other_follower_works_through_a_backlog
    statuses = [leader(30, commit: 9)]
    Raft::Status.stub(:of, ->(_) { statuses.shift || leader(40, commit: 15) }) { guard({}).verify_reset }
    assert_empty @zone.actions
  end

  def test_reports_abandoned_calls_once_when_several_are_old
    table = Image.path('/run/one/raft/tcp')
    calls = on_clock(Raft::AbandonedCalls.new([table]))
    row = ->(port, state, inode) { "  0: 0100007F:#{port} 0100007F:D2F0 #{state} 00000000:00000001 00:00000000 00000000  9869  0 #{inode} 1\n" }
    rows = [row['0A49', '08', 1], row['0A49', '08', 2], row['0A49', '01', 3], row['0A4B', '08', 4], row['0A49', '08', 0]]
    scan = -> { Array.new(12) { (@zone.time += 5) && calls.hanging? } }
    File.write(table, rows.join)
    assert_equal 0, scan.call.count(true)
    File.write(table, [*rows, row['0A49', '08', 5]].join)
    assert_equal [6, 1], scan.call.then { [_1.index(true), _1.count(true)] }
  end
end

class HandoverTest < Minitest::Test
  include SimulatedZone

  def hand_over(found)
    @zone.own = 0
    @zone.found = found
    Raft::Status.stub(:of, leader) { on_clock(Raft::Handover.new(@zone, @zone, @zone)).perform(leader) }
  end

  def test_steps_down_and_keeps_forwarding_until_the_service_has_moved
    hand_over({ 1 => follower, 2 => follower })
    assert_operator @zone.time - 100 - @zone.first(:step_down), :>=, Raft::Handover::PROPAGATION
  end

  def test_does_not_step_down_if_the_others_have_no_quorum
    hand_over({ 1 => follower, 2 => :down })
    assert_empty @zone.actions
  end

  def test_does_not_step_down_on_a_scale_down_to_one_replica
    @zone.replicas = 1
    hand_over({ 1 => follower, 2 => follower })
    assert_empty @zone.actions
  end
end

class StatusReportTest < Minitest::Test
  include SimulatedZone

  def report(status, problem = nil)
    (@report ||= Raft::StatusReport.new).update(status, problem)
    metrics = Metrics::Exposition.new.tap { Metrics::Writable.new.measure(_1) }
    reason = JSON.parse(File.read(Raft::StatusReport::FILE))['reason']
    [reason, metrics.to_s[/^opennebula_ha_writable\{\} (\d)$/, 1], File.exist?(Raft::StatusReport::BLOCKED_FILE)]
  end

  def test_only_a_leader_without_a_problem_is_writable
    assert_equal ['no-quorum', '0', true], report(leader, :no_quorum)
    assert_equal [nil, '1', false], report(leader)
    assert_equal ['commit-stalled', '0', true], report(leader, :commit_stalled)
    assert_equal ['follower', '0', false], report(follower)
    assert_equal ['oned-down', '0', false], report(nil)
  end

  def test_a_single_replica_has_no_metric
    assert_empty Metrics::Exposition.new.tap { Metrics::Writable.new.measure(_1) }.to_s
  end
end
