require 'minitest/mock'
require_relative 'support'
Image.load('raft/database_epoch', 'raft/leave')

# The ConfigMap of a zone, and pods that stop when `replicas` becomes 1.
class PlayedCluster
  attr_accessor :stopped, :answers

  def initialize(data)
    @data, @stopped, @answers = data, false, true
  end

  def replicas = 1
  def stopped?(pod) = stopped.is_a?(Array) ? stopped.include?(pod) : stopped

  def record
    Raft::Record.new(@data) { |changes| @data = @data.merge(changes).compact if answers }
  end
end

class ZoneTest < Minitest::Test
  LEADER, CANDIDATE, FOLLOWER = [3, 1, 2].map { |state| Raft::Status.new(state, 4, 9, 9, 4) }
  Members = Struct.new(:own, :statuses, :replicas) do
    def others = [*0...replicas] - [own]
    def needed = replicas / 2
    def pod(ordinal) = "one-#{ordinal}"
  end

  def setup
    [Raft::DatabaseEpoch::FOLDER, File.dirname(Raft::DatabaseEpoch::MARKER)].each do |folder|
      FileUtils.rm_rf(folder)
      FileUtils.mkdir_p(folder)
    end
    @cluster = PlayedCluster.new('epoch' => '12ab')
  end

  # The role raft of a pod, which is told these states of its oned, a second each.
  def play(own, *states, others: {}, hears_leader: false, leader: 1, replicas: 3)
    members, time = Members.new(own, others, replicas), 0
    @epoch = Raft::DatabaseEpoch.new(members, @cluster)
    @epoch.define_singleton_method(:now) { time += 1 }
    @leave = Raft::Leave.new(members, @cluster, @epoch, Struct.new(:hears_leader?, :leader).new(hears_leader, leader))
    states.each { |status| @epoch.update(status) }
  end

  def leaves?(status, latest: status)
    FileUtils.rm_f("#{Raft::Leave::FOLDER}/left")
    Raft::Status.stub(:of, latest) { capture_io { @leave.step(status) } }
    File.exist?("#{Raft::Leave::FOLDER}/left")
  end

  def test_a_growth_without_a_leader_can_be_undone
    Raft::DatabaseEpoch.mark('seed', '12ab')
    play(1, CANDIDATE, others: { 0 => CANDIDATE, 2 => nil })
    assert leaves?(CANDIDATE), 'the others have nothing that the first pod lacks'
    assert_equal '12ab', File.read(Raft::Leave::HANDED), 'its own database is soon old'
    play(0, CANDIDATE)
    refute leaves?(CANDIDATE), 'the others could still elect a leader'
    @cluster.stopped = true
    assert leaves?(nil)
    assert_equal '12ab', File.read(Raft::Leave::COMPLETE)
    assert_equal '12ab', @cluster.record['alone'], 'the others know it before the first pod stops'
  end

  def test_the_first_pod_stays_until_the_others_can_know_that_it_goes_on_alone
    Raft::DatabaseEpoch.mark('seed', '12ab')
    play(0, CANDIDATE)
    @cluster.stopped = true
    @cluster.answers = false
    refute leaves?(nil)
    refute_path_exists Raft::Leave::COMPLETE
  end

  def test_a_first_pod_that_was_away_when_others_led_does_not_go_on_alone
    Raft::DatabaseEpoch.mark('seed', '12ab')
    play(1, CANDIDATE, LEADER)
    assert_equal '12ab', @cluster.record['led']
    play(0, CANDIDATE)
    @cluster.stopped = true
    refute leaves?(CANDIDATE)
    refute_path_exists Raft::Leave::COMPLETE
  end

  def test_a_leader_without_quorum_leaves_once_the_first_pod_has_its_write_in_flight
    leader = Raft::Status.new(3, 4, 10, 9, 4)
    @cluster.stopped = true
    play(1, leader, others: { 0 => FOLLOWER })
    refute leaves?(leader), 'the first pod lacks the record'
    play(1, leader, others: { 0 => Raft::Status.new(2, 4, 10, 9, 3) })
    refute leaves?(leader), "the first pod has a former leader's record at that index"
    play(1, leader, others: { 0 => Raft::Status.new(2, 4, 10, 9, 4) })
    assert leaves?(leader)
    assert_equal '12ab 10', @cluster.record['complete']
  end

  def test_a_leader_waits_for_a_record_that_the_others_committed_just_before_they_stopped
    @cluster.stopped = true
    play(1, LEADER, others: { 0 => FOLLOWER })
    refute leaves?(LEADER, latest: Raft::Status.new(3, 4, 10, 10, 4))
    assert_nil @cluster.record['complete']
  end

  def test_a_follower_stays_while_the_first_pod_may_have_missed_an_election
    @cluster.record.update('led' => '12ab')
    [nil, Raft::Status.new(3, 3, 7, 7, 3)].each do |first|
      play(2, FOLLOWER, others: { 0 => first, 1 => LEADER })
      refute leaves?(FOLLOWER)
    end
    play(2, FOLLOWER, others: { 0 => FOLLOWER, 1 => LEADER })
    assert leaves?(FOLLOWER)
  end

  def test_a_follower_leaves_while_a_saturated_leader_replicates
    @cluster.record.update('led' => '12ab')
    play(2, FOLLOWER, others: { 0 => FOLLOWER, 1 => nil })
    refute leaves?(FOLLOWER), 'an election needs this follower'
    play(2, FOLLOWER, others: { 0 => Raft::Status.new(3, 3, 7, 7, 3), 1 => nil }, hears_leader: true)
    refute leaves?(FOLLOWER), 'the first pod has missed an election'
    play(2, FOLLOWER, others: { 0 => FOLLOWER, 1 => nil }, hears_leader: true)
    assert leaves?(FOLLOWER)
  end

  # Returns the followers that may stop, in a zone whose pods were asked to stop some seconds ago.
  def list_leaving(leader, replicas: 5, seconds: 0)
    @cluster.record.update('led' => '12ab')
    ([*1...replicas] - [leader]).select do |own|
      next if @cluster.stopped?("one-#{own}")

      play(own, FOLLOWER, others: { 0 => FOLLOWER, leader => LEADER }, leader: leader, replicas: replicas)
      [0, seconds].any? { |time| @leave.stub(:now, time) { leaves?(FOLLOWER) } }
    end
  end

  def test_a_quorum_stays_until_the_first_pod_has_everything
    assert_equal([[3, 4], [3, 4], [3, 4], [2, 4], [2, 3]], (0..4).map { |leader| list_leaving(leader) })
    assert_equal([[2], [2], [1]], (0..2).map { |leader| list_leaving(leader, replicas: 3) })
    @cluster.stopped = %w[one-2 one-3]
    assert_empty list_leaving(1, seconds: 100), 'the former leader stays after an election'
    play(1, LEADER, others: { 0 => FOLLOWER }, replicas: 5)
    assert leaves?(LEADER)
    play(0, FOLLOWER, replicas: 5)
    assert leaves?(FOLLOWER)
    assert_equal [4], list_leaving(1)
  end

  def test_a_follower_stops_in_place_of_one_on_a_lost_node
    @cluster.stopped = %w[one-3]
    assert_equal [4], list_leaving(0)
    assert_equal [1, 2, 4], list_leaving(0, seconds: 61)
  end

  def test_the_first_pod_tells_the_others_that_it_may_go_on_alone
    File.write(Raft::Leave::COMPLETE, '12ab')
    play(0, CANDIDATE)
    assert_equal '12ab', @cluster.record['alone']
    FileUtils.rm(Raft::Leave::COMPLETE)
    play(1, CANDIDATE)
    assert_equal "12ab\n", File.read("#{Raft::DatabaseEpoch::FOLDER}/alone")
  end

  def test_a_leader_takes_back_that_the_first_pod_has_everything
    @cluster.record.update('complete' => '12ab 9', 'alone' => '12ab', 'led' => '12ab')
    FileUtils.touch("#{Raft::DatabaseEpoch::FOLDER}/leaving")
    play(1, LEADER)
    assert_equal '12ab 9', @cluster.record['complete']
    FileUtils.rm("#{Raft::DatabaseEpoch::FOLDER}/leaving")
    play(1, LEADER)
    assert_equal ['12ab', nil, nil], @cluster.record.values_at('led', 'alone', 'complete')
  end
end
