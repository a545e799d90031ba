require_relative 'support'
require_relative '../fixtures/world/racks'

# Hosts leave and return in simulated time. The simulated world raises if a VM ever runs twice.
class FencingTest < Minitest::Test
  def test_a_rack_that_reconnects_later_than_the_others_is_not_fenced
    start(8)
    @world.partition(@hosts.first(4), 30)
    @world.partition(@hosts.last(4), 38)
    assert_untouched_after 50
  end

  def test_hosts_that_reconnect_one_by_one_are_not_fenced
    start(6)
    @hosts.each { |host| @world.partition([host], 20 + (12 * host.id)) }
    assert_untouched_after 90
  end

  def test_a_host_whose_link_flaps_after_an_outage_is_not_fenced
    start(4)
    @world.partition(@hosts, 30)
    @world.schedule(35) { @world.partition(@hosts.first(1), 30) }
    assert_untouched_after 70
  end

  def test_a_minority_rack_that_loses_its_switch_is_not_fenced
    start(7)
    @world.partition(@hosts.first(3), 60)
    assert_untouched_after 70
  end

  def test_hosts_that_are_powered_on_one_by_one_after_a_power_cut_stay_in_service
    start(4)
    @world.cut_power(@hosts, bmc: true)
    @hosts.each { |host| @world.schedule(10 + (40 * host.id)) { @world.power_on([host], boot_seconds: 30) } }
    assert_untouched_after 170
  end

  def test_a_host_gets_time_to_boot_when_its_power_returns_after_the_grace_period
    start(3)
    @world.cut_power(@hosts)
    @world.power_on(@hosts.first(2), boot_seconds: 10)
    @world.schedule(640) { @world.power_on(@hosts.last(1), boot_seconds: 60) }
    assert_untouched_after 710
  end

  def test_a_host_that_hangs_during_an_outage_is_fenced_after_the_grace_period
    start(3)
    @world.partition(@hosts, 20)
    @world.hang(@hosts.first(1))
    assert_untouched_after 610
    assert_match(/fencing is postponed because several hosts/, @hosts.first.attributes['RECOVERED'])
    assert_match(/^EVENT .*hypervisors dead kvm0/, @front_end.log.string)
    assert_failover_of @hosts.first, within: 45
  end

  def test_a_host_that_is_off_after_a_network_outage_fails_over_at_once
    start(4)
    @world.partition(@hosts, 20)
    @world.cut_power(@hosts.first(1), bmc: true)
    assert_failover_of @hosts.first, within: 35
  end

  def test_a_minority_rack_that_is_confirmed_off_fails_over_at_once
    start(7)
    @world.cut_power(@hosts.first(3), bmc: true)
    @front_end.run(20)
    assert_all_vms_run
  end

  def test_the_status_of_a_host_that_returns_is_cleared
    start(7)
    @world.partition(@hosts.first(3), 15)
    @front_end.run(12)
    assert_match(/postponed/, @hosts.first.attributes['RECOVERED'])
    @front_end.run(10)
    assert_empty @hosts.first.attributes['RECOVERED'].to_s
  end

  def test_holds_survive_the_loss_of_the_leader_and_the_recovery_pod
    start(4)
    @world.partition(@hosts, 20)
    @world.partition(@hosts.first(1), 150)
    @front_end.run(25)
    @front_end.restart(recovery_pod: :restarts)
    assert_untouched_after 135
  end

  def test_the_limit_survives_a_restart_and_ends_with_its_period
    start(5)
    @hosts.first(3).each_with_index { |host, index| @world.schedule(25 * index) { @world.hang([host]) } }
    @front_end.run(60)
    assert_match(/limit of 2 hosts per 600 s/, @hosts[2].attributes['RECOVERED'])
    @front_end.restart(recovery_pod: :restarts)
    @front_end.run(530)
    assert_equal %w[kvm0 kvm1], @world.fenced.map(&:name)
    assert_failover_of @hosts[2], within: 50
  end

  def test_a_host_that_is_back_in_service_no_longer_counts_against_the_limit
    start(4)
    3.times do |id|
      @world.hang([@hosts[id]])
      assert_failover_of @hosts[id], within: 20
      @world.power_on([@hosts[id]], boot_seconds: 0)
      @hosts[id].state = HostState::MONITORED
      @front_end.run(12)
    end
  end

  def test_nothing_is_fenced_while_the_database_rejects_writes
    start(4)
    @world.full = Simulated.now + 40
    @world.hang(@hosts.first(1))
    assert_untouched_after 35
    assert_failover_of @hosts.first, within: 40
  end

  def test_a_cluster_that_cannot_be_updated_does_not_disable_fencing
    start(3)
    @world.define_singleton_method(:cluster_update) { |*| raise Standin::Refusal.new(:other, 'Error cluster contains pinned host 1') }
    @world.hang(@hosts.first(1))
    assert_failover_of @hosts.first, within: 15
    assert_match(/^EVENT .*fencing state can't be stored.*pinned host/, @front_end.log.string)
  end

  # The front-end runs on the hosts, and has quorum again when two of three have booted.
  def test_the_last_node_to_boot_after_a_power_cut_is_not_fenced
    start(3)
    @world.cut_power(@hosts)
    @hosts.zip([40, 50, 220]) { |host, seconds| @world.power_on([host], boot_seconds: seconds) }
    @front_end.restart(after: 70, recovery_pod: :restarts)
    assert_untouched_after 160
  end

  def test_a_host_that_reconnects_after_the_front_end_is_not_fenced
    %i[survives restarts].each do |recovery_pod|
      start(3)
      @world.partition(@hosts, 120)
      @world.partition(@hosts.first(1), 180)
      @front_end.restart(after: 120, recovery_pod: recovery_pod)
      assert_untouched_after 65
    end
  end

  def test_the_next_leader_fences_the_hung_node_of_the_previous_one_without_delay
    start(3)
    @world.hang(@hosts.first(1))
    @front_end.restart(after: 8)
    assert_failover_of @hosts.first, within: 15
  end

  def test_a_node_with_the_leader_and_the_recovery_pod_fails_over_when_both_are_back
    { -> { @world.cut_power(@hosts.first(1), bmc: true) } => 10, -> { @world.hang(@hosts.first(1)) } => 125 }.each do |fault, seconds|
      start(3)
      fault.call
      @front_end.restart(after: 60, recovery_pod: :restarts)
      assert_failover_of @hosts.first, within: seconds
    end
  end

  def test_a_failover_continues_after_it_has_fenced_the_node_of_the_recovery_pod
    start(3)
    @world.hang(@hosts.first(1))
    @front_end.run(0.25) while @world.fenced.empty? && Simulated.now < 1100
    @front_end.restart(after: 60, recovery_pod: :restarts)
    assert_failover_of @hosts.first, within: 20
  end

  def test_the_host_that_the_front_end_runs_on_is_not_fenced
    start(3) { @hosts.first.attributes['KERNEL_BOOT_ID'] = File.read(Recovery::ReplicaNodes::BOOT_ID_FILE).strip }
    @world.partition(@hosts.first(1), 60)
    assert_untouched_after 30
    assert_match(/a front-end replica on it still responds/, @front_end.log.string)
  end

  def test_hosts_that_are_containers_on_the_kernel_of_the_front_end_are_fenced
    start(3) { @hosts.each { |host| host.attributes['KERNEL_BOOT_ID'] = File.read(Recovery::ReplicaNodes::BOOT_ID_FILE).strip } }
    @world.hang(@hosts.first(1))
    assert_failover_of @hosts.first, within: 15
  end

  def test_hosts_that_are_off_for_repair_are_no_outage
    start(6) do
      @world.cut_power(@hosts.last(3))
      @hosts.last(3).each { |host| host.state = HostState::DISABLED }
      @world.guests.each { |guest| @world.carry(guest, @hosts[guest.id % 3]) }
    end
    @world.hang(@hosts.first(1))
    assert_failover_of @hosts.first, within: 15
  end

  private

  def start(size)
    @world = Datacenter.new(1, size)
    @hosts = @world.hosts
    yield if block_given?
    @front_end = SimulatedFrontEnd.new(@world)
    @front_end.run(2)
  end

  def assert_untouched_after(seconds)
    @front_end.run(seconds)
    assert_empty @world.fenced.map(&:name)
    assert_empty @hosts.select { |host| [HostState::DISABLED, HostState::OFFLINE].include?(host.state) }.map(&:name)
  end

  def assert_failover_of(host, within:)
    deadline = Simulated.now + within
    @front_end.run(1) until host.state == HostState::OFFLINE || Simulated.now >= deadline
    assert_equal HostState::OFFLINE, host.state, @front_end.log.string.lines.grep(/^kvm/).last(5).join
    refute host.on
    assert_all_vms_run
  end

  def assert_all_vms_run
    assert_empty @world.guests.reject { |guest| guest.places.one? && @hosts[guest.places.first].on }.map(&:to_s)
  end
end
