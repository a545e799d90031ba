require 'minitest/mock'
require_relative 'support'
require_relative '../fixtures/ended'

module VNMMAD
  # Has the methods that tproxy/driver.rb overrides, and returns the commands with which it has run the proxy's script.
  module TProxy
    def self.setup_tproxy(_nic, _direction) = %w[start reload].filter_map { |command| run_tproxy(command) }
    def self.run_tproxy(command) = command
  end
end
CONF = { tproxy: [] } # rubocop:disable Style/MutableConstant
FileUtils.cp_r("#{ENV.fetch('LIBRARY')}/tproxy", Image.path('/var/lib/one/vnm'))
File.rename(*%w[sync.rb tproxy_sync.rb].map { |name| Image.path("/var/lib/one/vnm/#{name}") })
require Image.path('/var/lib/one/vnm/driver')

class TproxySyncTest < Minitest::Test
  # A host whose proxy behaves like OpenNebula's: a running daemon keeps the targets with which it started.
  class FakeSystem
    attr_accessor :maps, :dns, :targets, :restarts, :vlans, :relay

    def initialize
      @maps = { 'br0' => { 5030 => ['192.0.2.1', 5030] } }
      @dns = {}
      @vlans = {}
      @restarts = -1
      restart_daemons
    end

    def bridge?(name) = %w[br0 br1].include?(name)
    def read_maps = @maps.dup
    def resolve(name) = name.match?(/\A[\d.]+\z/) ? [name] : @dns.fetch(name, [])
    def list_daemons = @daemons
    def list_dead_daemons = list_needed_daemons - @daemons
    def list_needed_daemons = @maps.empty? ? [] : ['one_tproxy', *@maps.keys.map { |bridge| "one_tproxy_#{bridge}" }]
    def relay_running? = @relay
    def start_relay = @relay = true
    def start_daemons = @daemons = list_needed_daemons

    def write_map(bridge, targets, vlan_id)
      targets.empty? ? @maps.delete(bridge) : @maps[bridge] = targets
      @vlans[bridge] = vlan_id
    end

    def restart_daemons
      @targets = @maps.values.reduce({}, :merge)
      start_daemons
      @restarts += 1
    end
  end

  NICS = [{ 'bridge' => 'br0', 'network' => 'public', 'network_id' => '0' }, { 'bridge' => 'br1', 'network' => 'private', 'network_id' => '1' }].freeze

  def setup
    FileUtils.rm_f([Tproxy::Sync::RECORD, Tproxy::Sync::PENDING])
    @host = FakeSystem.new
  end

  def entry(address, port = 5030, **more) = { 'service_port' => port, 'remote_addr' => address, 'remote_port' => port, **more.transform_keys(&:to_s) }
  def sync(entries, nics = []) = Tproxy::Sync.new(@host, entries, nics)

  def correct(entries, nics = [])
    sync(entries, nics).tap(&:correct).list_differences
  end

  def test_a_new_address_reaches_the_map_and_the_daemon_once
    assert_equal ['port 5030 on br0 is forwarded to another target'], sync([entry('192.0.2.2')]).list_differences
    2.times { assert_empty correct([entry('192.0.2.2')]) }
    assert_equal [{ 5030 => ['192.0.2.2', 5030] }, 1], [@host.targets, @host.restarts]
  end

  def test_the_daemon_restarts_although_a_new_vm_has_updated_the_map
    correct([entry('192.0.2.1')])
    @host.maps['br0'] = { 5030 => ['192.0.2.2', 5030] }
    assert_equal ['its daemon still uses a previous target'], sync([entry('192.0.2.2')]).list_differences
    assert_empty correct([entry('192.0.2.2')])
    assert_equal ['192.0.2.2', 5030], @host.targets[5030]
  end

  def test_entries_reach_only_the_bridges_of_their_networks
    nics = [NICS[0], NICS[1].merge('outer_vlan' => 100), { 'bridge' => 'deleted' }]
    assert_empty correct([entry('192.0.2.1'), entry('192.0.2.9', 80, networks: ['private']), entry('192.0.2.9', 81, networks: [0])], nics)
    assert_equal [{ 'br0' => [5030, 81], 'br1' => [5030, 80] }, 100], [@host.maps.transform_values(&:keys), @host.vlans['br1']]
  end

  def test_disabling_removes_the_proxy_also_without_the_list_of_nics
    assert_equal ['port 5030 on br0 is still forwarded'], sync([]).list_differences
    assert_empty correct([])
    assert_equal [{}, []], [@host.maps, @host.list_daemons]
  end

  def test_a_name_keeps_its_address_in_round_robin_and_in_an_outage_and_follows_a_new_one
    entries = [entry('one.example.net')]
    @host.dns['one.example.net'] = %w[192.0.2.1 192.0.2.2]
    correct(entries)
    [%w[192.0.2.2 192.0.2.1], []].each do |addresses|
      @host.dns['one.example.net'] = addresses
      assert_predicate sync(entries), :unchanged?
    end
    @host.dns['one.example.net'] = ['192.0.2.3']
    refute_predicate sync(entries), :unchanged?
    assert_empty correct(entries)
    assert_equal ['192.0.2.3', 5030], @host.targets[5030]
  end

  def test_a_new_name_that_does_not_resolve_stops_the_old_target_and_is_reported
    assert_equal ["port 5030 on br0 has no target, because the host can't resolve it"], correct([entry('typo.example.net')], NICS.first(1))
    assert_empty @host.targets
  end

  def test_the_probe_restores_a_port_whose_name_resolves_later
    entries = [entry('late.example.net', networks: ['private'])]
    correct(entries, [NICS[0], NICS[1].merge('outer_vlan' => 100)])
    correct(entries)
    @host.dns['late.example.net'] = ['192.0.2.3']
    assert_empty correct(entries)
    assert_equal [{ 'br1' => { 5030 => ['192.0.2.3', 5030] } }, 100], [@host.maps, @host.vlans['br1']]
  end

  def test_an_encrypted_entry_leads_to_the_relay_whatever_its_address
    %w[192.0.2.1 192.0.2.2].each { |address| assert_empty correct([entry(address, encrypted: true)]) }
    assert_equal [{ 5030 => ['127.0.0.1', 25_030] }, 1], [@host.targets, @host.restarts]
    @host.relay = false
    probe = sync([entry('192.0.2.2', encrypted: true)])
    probe.stub(:sleep, 0) { assert_equal ["its relay to OneGate isn't running"], probe.list_differences }
    probe.revive
    assert_empty probe.list_differences
  end

  def test_a_starting_nic_gets_the_relay_and_runs_the_script_only_for_the_daemons_that_need_it
    CONF[:tproxy] = [{ service_port: 5030, remote_addr: 'one', remote_port: 5030, encrypted: true }]
    { [] => %w[start], %w[one_tproxy] => %w[start reload], %w[one_tproxy one_tproxy_br0] => %w[reload] }.each do |daemons, commands|
      @host.list_daemons.replace(daemons)
      Tproxy::System.stub(:new, @host) { assert_equal commands, VNMMAD::TProxy.setup_tproxy({ bridge: 'br0' }, :up) }
    end
    assert_equal [true, '127.0.0.1'], [@host.relay, CONF[:tproxy].first[:remote_addr]]
  end

  def test_a_correction_that_was_killed_before_the_restart_is_repeated
    correct([entry('192.0.2.1')])
    @host.stub(:restart_daemons, -> { raise Interrupt }) { assert_raises(Interrupt) { correct([entry('192.0.2.1'), entry('192.0.2.9', 80)], NICS) } }
    refute_predicate sync([entry('192.0.2.1'), entry('192.0.2.9', 80)]), :unchanged?
  end

  def test_the_probe_starts_a_dead_daemon_and_restarts_no_other
    entries = [entry('192.0.2.1')]
    correct(entries)
    @host.list_daemons.pop
    probe = sync(entries)
    probe.define_singleton_method(:sleep) { |_| nil }
    Tproxy::Sync.stub(:new, probe) do
      Tproxy.stub(:read_entries, entries) { assert_output(nil, /one_tproxy_br0/) { Tproxy.run('remotes' => 'unused') } }
    end
    assert_equal [[], 1], [@host.list_dead_daemons, @host.restarts]
  end

  def test_the_probe_leaves_a_daemon_to_the_driver_that_is_starting_it
    @host.list_daemons.pop
    probe = sync([entry('192.0.2.1')])
    probe.stub(:sleep, ->(_) { @host.start_daemons }) { assert_silent { probe.revive } }
  end

  def test_a_daemon_that_has_exited_is_reported_and_started
    correct([entry('192.0.2.1')])
    @host.list_daemons.shift
    assert_equal ["its daemon one_tproxy isn't running"], sync([entry('192.0.2.1')]).list_differences
    assert_empty correct([entry('192.0.2.1')])
  end
end

class TproxyDriverPatchTest < Minitest::Test
  # Has the names that the patch uses. `map` is what nft lists for its bridge.
  DRIVER = <<~RUBY.freeze
    Struct.new(:map) do
      def select(nic, endpoints)
        return if endpoints.empty?

        endpoints.to_h { |entry| entry.values_at(:service_port, :remote_addr) }
      end

      def run(*, **) = [JSON.generate(nftables: [{ metainfo: {} }, { map: { elem: map } }]), '', Ended.new(map ? 0 : 1)]
    end
  RUBY
  CONF = { tproxy: [{ service_port: 5030 }, { service_port: 8080 }] }.freeze

  def patch(name, source)
    self.class.class_eval(Open3.capture2('sed', '-Ef', "#{ENV.fetch('LIBRARY')}/changes/patches/#{name}.sed", stdin_data: source).first)
  end

  def select(map) = patch('tproxy-keep-entries', DRIVER).new(map).select({ bridge: 'br0' }, [{ service_port: 5030, remote_addr: 'new' }])

  def test_a_starting_nic_keeps_the_configured_ports_of_its_neighbors
    assert_equal({ 5030 => 'new', 8080 => 'old' }, select([5030, 8080, 9090].map { |port| [port, { concat: ['old', 80] }] }))
  end

  def test_the_first_nic_of_a_bridge_gets_only_its_own_ports
    assert_equal({ 5030 => 'new' }, select(nil))
  end
end
