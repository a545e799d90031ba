require 'minitest/mock'
require 'timeout'
require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('recovery/rescue', 'recovery/unreachable_hosts')

# kvm0 has failed, and kvm1 was drained before. Runs in real time, with the real threads of Sightings.
class DrainedHostTest < Minitest::Test
  Machine = Struct.new(:id, :place, :driver, :shared?)
  VM = Machine.new(0, '0/0', 'qcow2', true)

  def setup
    @oned = PlayedOned.new('objects' => { 'cluster' => { 0 => {} }, 'datastore' => { 0 => { template: { 'SHARED' => 'YES' } } } })
    4.times { |id| @oned.add_host("kvm#{id}", state: id == 1 ? HostState::DISABLED : HostState::MONITORED) }
    4.times { |id| @oned.add_machine(id, "vm#{id}", host: 0, template: { 'MEMORY' => 64 }) }
    @cloud = Cloud.new(@oned)
    @asked = Hash.new(0)
  end

  def test_a_failover_does_not_wait_for_the_ssh_timeout_of_a_drained_host_that_is_off
    migrations = Queue.new
    @oned.define_singleton_method(:vm_migrate) { |id, *| (migrations << id) && Queue.new.pop }
    with_drained_host(-> { Queue.new.pop }, accepts: false) do
      Recovery::Farewell.stub(:tell, ->(*) { @oned.objects['vm'].each_value { |vm| vm.become(16, 3) } }) do
        failover = Recovery::Rescue.new(@cloud, Recovery::Host.show(@cloud, 0), silent: -> { [0] })
        failover.instance_variable_get(:@connections).define_singleton_method(:end_shared) { nil }
        capture_io { first_migration(failover, migrations) }
      end
    end
    assert_equal 1, @asked['kvm2']
  end

  def test_a_vm_that_runs_on_a_slow_drained_host_is_not_started_again
    with_drained_host(-> { sleep(Recovery::Sightings::PROMPT + 0.2) && answer(domains: [[0, 1]]) }, accepts: true) do
      assert_match(/is already running on kvm1/, sightings.obstacle(VM))
    end
  end

  def test_a_drained_host_that_only_the_probe_misses_is_still_heard
    with_drained_host(-> { answer(domains: [[0, 1]]) }, accepts: false) do
      assert_match(/is already running on kvm1/, sightings.obstacle(VM))
    end
  end

  def test_the_search_for_overlays_does_not_wait_for_a_drained_host_that_is_off
    with_drained_host(-> { Queue.new.pop }, accepts: false) do
      assert_equal false, sightings.overlays?(Machine.new(0, '7/0', 'qcow2', true), 'kvm2')
    end
  end

  def test_answers_are_fresh_after_the_wait_for_a_slow_host
    gate = Queue.new
    with_drained_host(-> { gate.pop && answer }, accepts: true) do
      found = sightings
      skipped = Recovery::Sightings::SILENCE
      found.define_singleton_method(:now) { super() + skipped }
      gate << true
      assert_nil found.obstacle(VM)
      assert_predicate found, :fresh?
      skipped += Recovery::Sightings::FRESH
      refute_predicate found, :fresh?
    end
  end

  def test_a_host_counts_as_unreachable_after_two_recent_probes_and_not_after_a_response
    time = 0
    hosts = [Recovery::Host.show(@cloud, 1)]
    pulse = Struct.new(:results) { def silent(_) = results.shift }.new([hosts, hosts, [], hosts, hosts])
    unreachable = Recovery::UnreachableHosts.new(pulse) { |work| Thread.new(&work).join }
    unreachable.define_singleton_method(:now) { time }
    found = Array.new(5) { (time += 2) && unreachable.refresh(hosts) && unreachable.ids }
    assert_equal [[], [1], [], [], [1]], found
    time += Recovery::UnreachableHosts::MAX_AGE_SECONDS
    assert_empty unreachable.ids
  end

  private

  def first_migration(failover, migrations)
    threads = Thread.list
    Thread.new { failover.run('it is off') }
    refute_nil migrations.pop
  ensure
    (Thread.list - threads).each(&:kill)
  end

  def sightings = Recovery::Sightings.of_others(@cloud, Recovery::Host.show(@cloud, 0), -> { [0] })

  def answer(**more) = JSON.generate(version: 1, domains: [], processes: [], images: [], files: [], there: %w[0/0 0/1 0/2 0/3], **more)

  # A login that never ends makes the test time out if the product waits for it.
  def with_drained_host(login, accepts:, &test)
    run = lambda do |name, *, **|
      @asked[name] += 1
      name == 'kvm1' ? login.call : answer
    end
    Check::Hypervisors.stub(:run, run) { Check::Hypervisors.stub(:on?, accepts) { Timeout.timeout(60, &test) } }
  end
end
