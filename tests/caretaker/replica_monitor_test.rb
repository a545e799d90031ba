require_relative 'support'

Image.load('raft/replica_monitor', 'metrics/exposition', 'metrics/replicas')

class ReplicaMonitorTest < Minitest::Test
  NODE, ZONE = Raft::Placement::LABELS.values_at(:node, :zone)

  # The replicas as the pod with the ordinal `own` sees them.
  Members = Struct.new(:own, :replicas, :down) do
    def others = (0...replicas).to_a - [own]
    def needed = replicas / 2
    def pod(ordinal) = "one-#{ordinal}"
    def host(ordinal) = pod(ordinal)
    def statuses = others.to_h { |ordinal| [ordinal, down.include?(ordinal) ? nil : :status] }
  end

  class FakeApi
    attr_accessor :places, :revisions, :unready, :listening, :error
    attr_reader :labels, :annotations

    def initialize(count)
      @places = Array.new(count) { |ordinal| ["n#{ordinal}"] }
      @revisions = Array.new(count, 'new')
      @unready = []
      @listening = []
      @labels = {}
      @annotations = {}
    end

    def update_revision = 'new'
    def revision(pod) = revisions[pod[-1].to_i]
    def listening?(host) = listening.include?(host[-1].to_i)

    def endpoint_slices
      raise Kubernetes::Busy, error if error

      endpoints = places.each_with_index.select(&:first).map do |(node, zone), ordinal|
        { 'targetRef' => { 'name' => "one-#{ordinal}" }, 'nodeName' => node, 'zone' => zone, 'conditions' => { 'serving' => !unready.include?(ordinal) } }
      end
      [{ 'endpoints' => endpoints }, { 'endpoints' => nil }]
    end

    def patch_own_pod(metadata)
      metadata.each { |field, values| send(field).merge!(values).compact! }
    end
  end

  def setup
    FileUtils.mkdir_p([Raft::RolloutHold::FILE, Raft::LeaderLabel::FILE].map { |file| File.dirname(file) })
    teardown
    start(own: 2)
  end

  def teardown
    FileUtils.rm_f([Raft::RolloutHold::FILE, Raft::LeaderLabel::FILE, Raft::ReplicaMonitor::FILE])
  end

  def start(own:, count: 3)
    @members = Members.new(own, count, [])
    @api = FakeApi.new(count)
    @monitor = Raft::ReplicaMonitor.new(@members, @api)
    @time = [0]
    time = @time
    @monitor.define_singleton_method(:now) { time.first }
  end

  def update(seconds = 10)
    @time[0] += seconds
    @monitor.update
  end

  def held?(revisions:, down:)
    @api.revisions = revisions
    @api.unready |= [@members.own]
    @members.down = down
    update
    File.exist?(Raft::RolloutHold::FILE)
  end

  def measure
    metrics = Metrics::Exposition.new
    Metrics::Replicas.new.measure(metrics)
    metrics.to_s.lines(chomp: true).grep_v(/^#/)
  end

  def test_reserves_nodes_and_zones_only_if_all_replicas_have_different_ones
    { [%w[a], %w[b], %w[c]] => { NODE => '3' }, [%w[a x], %w[b y], %w[c z]] => { NODE => '3', ZONE => '3' },
      [%w[a x], %w[b x], %w[c z]] => { NODE => '3' }, [%w[a x], %w[a x], %w[c z]] => {} }.each do |places, labels|
      @api.places = places
      update
      assert_equal labels, @api.labels, places.inspect
    end
  end

  def test_keeps_the_reservation_while_a_replica_is_pending_and_lets_the_user_remove_it
    update
    @api.places[0] = nil
    update
    assert_equal({ NODE => '3' }, @api.labels)
    @api.labels.clear
    update
    assert_empty @api.labels
    @api.places[0] = ['spare']
    update
    assert_equal({ NODE => '3' }, @api.labels)
  end

  def test_holds_the_rollout_while_quorum_depends_on_the_next_pod
    assert held?(revisions: %w[old old new], down: [0])
    assert_equal 'one-0', @api.annotations[Raft::ReplicaMonitor::HELD]
    refute held?(revisions: %w[old old new], down: [])
    assert_empty @api.annotations
  end

  def test_holds_the_rollout_if_a_pod_fails_that_was_already_updated
    start(own: 1)
    assert held?(revisions: %w[old new new], down: [2])
  end

  def test_does_not_hold_if_the_next_restart_costs_no_quorum
    refute held?(revisions: %w[old old new], down: [1]), 'the next pod is the one that is down'
    refute held?(revisions: %w[new new new], down: [0]), 'no rollout is in progress'
    refute held?(revisions: %w[old old old], down: [0]), 'this pod is outdated itself'
    start(own: 4, count: 5)
    refute held?(revisions: %w[old old old old new], down: [0])
    assert held?(revisions: %w[old old old old new], down: [0, 1])
  end

  def test_does_not_hold_for_a_pod_that_stands_by
    start(own: 1)
    @api.listening = [2]
    refute held?(revisions: %w[old new new], down: [2])
  end

  def test_never_makes_a_ready_pod_unready
    @api.revisions = %w[old old new]
    @members.down = [0]
    update
    refute_path_exists Raft::RolloutHold::FILE
  end

  def test_keeps_the_hold_while_the_api_server_fails
    assert held?(revisions: %w[old old new], down: [0])
    @api.error = 'connection refused'
    assert_output(nil, "raft: failed to check the replicas: connection refused\n") { 2.times { update } }
    assert_path_exists Raft::RolloutHold::FILE
  end

  def test_only_the_leader_reports_a_replica_that_stays_unreachable
    @members.down = [0]
    2.times { update }
    assert_empty @api.annotations
    FileUtils.touch(Raft::LeaderLabel::FILE)
    2.times { update(1) }
    assert_empty @api.annotations
    update(3)
    assert_equal({ Raft::ReplicaMonitor::UNREACHABLE => 'one-0' }, @api.annotations)
    assert_includes measure, 'opennebula_ha_replica_available{replica="one-0"} 0'
    assert_includes measure, 'opennebula_ha_node_critical{replica_node="n1"} 1'
    @members.down = []
    update(1)
    assert_empty @api.annotations
  end

  def test_measures_the_node_that_quorum_depends_on
    assert_empty measure
    @api.places = [%w[a], %w[a], %w[b]]
    update
    assert_equal ['opennebula_ha_node_critical{replica_node="a"} 1', 'opennebula_ha_node_critical{replica_node="b"} 0'], measure.grep(/critical/)
  end
end
