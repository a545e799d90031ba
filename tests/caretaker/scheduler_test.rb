require_relative 'support'
require 'minitest/mock'
Image.load('scheduler/service', 'check/stalled_placement')

class SchedulerTest < Minitest::Test
  CONFIG = { 'FEDERATION' => 'MODE=STANDALONE,ZONE_ID=0', 'ACTION_TIMEOUT' => '300', 'MAX_ACTIONS_PER_HOST' => '1', 'MAX_ACTIONS_PER_CLUSTER' => '30' }.freeze
  SHARE = '<MAX_CPU>100</MAX_CPU><CPU_USAGE>100</CPU_USAGE><MAX_MEM>9</MAX_MEM><MEM_USAGE>0</MEM_USAGE><RUNNING_VMS>1</RUNNING_VMS>'.freeze
  ALICE = [5, 1].freeze

  # Has pending VMs, and two hosts. A deployed VM copies its disks until the test ends that.
  class FakeCloud < Cloud
    attr_reader :vms, :deployed, :copying, :answers, :refused

    def initialize
      super(nil)
      @vms = {}
      @deployed = {}
      @copying = []
      @refused = []
      hosts = [0, 1].map { |id| "<HOST><ID>#{id}</ID><STATE>2</STATE><CLUSTER_ID>0</CLUSTER_ID><HOST_SHARE>#{SHARE}</HOST_SHARE></HOST>" }
      @answers = {
        'hostpool.info' => hosts.join, 'hostpool.monitoring' => '', 'clusterpool.info' => '', 'acl.info' => '', 'vm.info' => '', 'vm.update' => '',
        'user.info' => '<GROUPS><ID>1</ID></GROUPS>', 'datastorepool.info' => '<DATASTORE><ID>0</ID><TYPE>1</TYPE><STATE>0</STATE><FREE_MB>9</FREE_MB>' \
                                                                              '<TEMPLATE><SHARED>no</SHARED></TEMPLATE></DATASTORE>'
      }
    end

    def call(method, *values)
      return deploy(*values) if method == 'vm.deploy'

      "<POOL>#{method == 'vmpool.infoset' ? @vms.values_at(*values.first.split(',').map(&:to_i)).join : @answers.fetch(method)}</POOL>"
    end

    def select_ids(source)
      pending = source.include?('resched') ? [] : @vms.keys - @deployed.keys
      source =~ /oid = (\d+)/ ? pending & [Regexp.last_match(1).to_i] : pending
    end

    def query(_) = @copying.map { |id| { 'oid' => id.to_s, 'state' => '3', 'lcm_state' => '1', 'resched' => '0' } }

    private

    def deploy(id, host, *)
      raise Refusal, 'over the quota' if @refused.include?(id)

      @copying << id
      @deployed[id] = host
    end
  end

  # Like `rank`, it gives each host one VM. It records the VMs of each request.
  class FakePlacer
    attr_reader :requests
    attr_accessor :full

    def initialize = @requests = []

    def plan(request)
      vms = Nokogiri::XML(request).xpath('//REQUIREMENTS/VM').to_h { |vm| [vm.at_xpath('ID').text.to_i, vm.xpath('HOSTS/ID').map { |id| id.text.to_i }] }
      @requests << vms.keys
      actions = vms.each_with_object([]) do |(id, hosts), chosen|
        host = (hosts - chosen.map(&:host)).first
        chosen << Scheduler::Placer::Action.new(id, host, 0, {}) if host && !full
      end
      Scheduler::Placer::Plan.new(actions, {})
    end
  end

  def setup
    FileUtils.rm_rf(Dir[Image.path('/run/one/*')])
    @cloud = FakeCloud.new
    @placer = FakePlacer.new
    @reasons = []
    start_dispatcher
  end

  def start_dispatcher(*user_keys)
    File.write(Scheduler::Settings::USER_KEYS, user_keys.join("\n"))
    @dispatcher = Scheduler::Dispatcher.new(@cloud, Scheduler::Settings.new(CONFIG), @placer) { |*reason| @reasons << reason }
  end

  def add_vms(ids, host: nil, owner: [0, 0], xml: '')
    requirements = "<USER_TEMPLATE><SCHED_REQUIREMENTS>#{"ID = #{host}" if host}</SCHED_REQUIREMENTS></USER_TEMPLATE>"
    ids.each { |id| @cloud.vms[id] = "<VM><ID>#{id}</ID><UID>#{owner[0]}</UID><GID>#{owner[1]}</GID><STIME>#{100 + id}</STIME>#{requirements}#{xml}</VM>" }
  end

  def run_rounds(requested: false) = 12.times { @dispatcher.run_round(full: false, requested: requested) }

  def test_slow_copies_delay_only_the_vms_of_their_host
    add_vms(1..6, host: 0)
    run_rounds
    add_vms([7], host: 1)
    run_rounds
    assert_equal [{ 1 => 0, 2 => 0, 3 => 0, 4 => 0, 7 => 1 }, []], [@cloud.deployed, @reasons]
    @cloud.copying.delete(2)
    run_rounds
    assert_equal [1, 2, 3, 4, 7, 5], @cloud.deployed.keys
  end

  def test_a_user_gets_the_next_free_slot_during_the_burst_of_another
    add_vms(1..30)
    run_rounds
    add_vms([31], owner: [5, 0])
    run_rounds
    @cloud.copying.delete(1)
    run_rounds
    assert_equal [*1..8, 31], @cloud.deployed.keys
  end

  def test_a_vm_that_oned_refuses_delays_no_other
    add_vms(1..2, host: 0)
    @cloud.refused << 1
    run_rounds
    assert_equal [{ 2 => 0 }, 1], [@cloud.deployed, @placer.requests.flatten.count(1)]
  end

  def test_a_vm_that_fits_nowhere_is_tried_again_only_when_a_host_gains_capacity
    add_vms([1])
    @placer.full = true
    run_rounds
    assert_equal [[[1]], [[1, 'No host has enough capacity.']]], [@placer.requests, @reasons]
    @placer.full = false
    @cloud.answers['hostpool.info'] = @cloud.answers['hostpool.info'].sub('<CPU_USAGE>100', '<CPU_USAGE>0')
    run_rounds
    assert_equal({ 1 => 0 }, @cloud.deployed)
  end

  def test_the_users_limit_and_window_win
    start_dispatcher('MAX_ACTIONS_PER_HOST', 'SCHED_MAX_WND_TIME')
    add_vms(1..4)
    run_rounds
    assert_empty @cloud.deployed
    run_rounds(requested: true)
    assert_equal({ 1 => 0, 2 => 1 }, @cloud.deployed)
  end

  def test_deploys_nothing_during_a_drain_or_on_a_follower
    add_vms([1])
    [Operations::Activity::PAUSE_MARKER, Operations::Lease::MEMBERS].each do |file|
      FileUtils.touch(file)
      run_rounds
      assert_empty @cloud.deployed
      FileUtils.rm(file)
    end
    run_rounds
    assert_equal [1], @cloud.deployed.keys
  end

  def test_deploys_no_locked_vm_and_none_of_an_unchecked_backup
    @cloud.answers['clusterpool.info'] = '<CLUSTER><ID>0</ID><TEMPLATE><RESTORED_BACKUP>101</RESTORED_BACKUP></TEMPLATE></CLUSTER>'
    add_vms([1, 2])
    add_vms([3], xml: '<LOCK><LOCKED>1</LOCKED></LOCK>')
    run_rounds
    assert_equal [2], @cloud.deployed.keys
    assert_match(/1 .*restored.* 3 .*locked/, @reasons.join(' '))
  end

  def select_allowed(xml, user: Acl::GROUP | 1, resource: 0, rights: 3, zone: Acl::ALL)
    fields = { USER: user, RESOURCE: resource, RIGHTS: rights, ZONE: zone }.map { |name, bits| "<#{name}>#{bits.to_s(16)}</#{name}>" }
    @cloud.answers['acl.info'] = "<ACL>#{fields.join}</ACL>"
    Acl.new(@cloud, 0).select_allowed([Nokogiri::XML(xml).root], ALICE)
  end

  def test_a_host_needs_a_rule_for_its_user_right_and_zone
    host = '<HOST><ID>3</ID><CLUSTER_ID>100</CLUSTER_ID></HOST>'
    type = Acl::REQUESTS['HOST'].first
    [Acl::ALL, Acl::INDIVIDUAL | 3, Acl::CLUSTER | 100].each { |selector| refute_empty select_allowed(host, resource: type | selector) }
    [{ resource: type | Acl::CLUSTER }, { resource: Acl::REQUESTS['VNET'].first | Acl::ALL }, { rights: Acl::USE }, { user: Acl::GROUP | 2 },
     { user: Acl::INDIVIDUAL | 1 }, { zone: Acl::INDIVIDUAL | 100 }].each do |change|
      assert_empty select_allowed(host, resource: type | Acl::ALL, **change), change.inspect
    end
  end

  def test_a_reservation_is_only_for_those_whom_its_permissions_admit
    all = Acl::REQUESTS['VNET'].first | Acl::ALL
    { [9, ''] => true, [9, 0] => false, [5, 0] => true }.each do |(owner, parent), allowed|
      fields = "<UID>#{owner}</UID><GID>1</GID><PERMISSIONS><OWNER_U>1</OWNER_U></PERMISSIONS><PARENT_NETWORK_ID>#{parent}</PARENT_NETWORK_ID>"
      assert_equal allowed, select_allowed("<VNET><ID>4</ID>#{fields}</VNET>", resource: all).any?
    end
    add_vms([1], owner: ALICE)
    run_rounds
    assert_match(/may use no host/, @reasons.join)
  end

  def test_check_reports_pending_vms_once_rounds_no_longer_complete
    find = -> { Check::StalledPlacement.new(@cloud).findings.map(&:sentence) }
    add_vms([1])
    Scheduler::Health.record_success
    Scheduler::Health.record_obstacle('A drain has paused it.')
    assert_empty find.call
    FileUtils.touch(Scheduler::Health::HEARTBEAT, mtime: Time.now - 61)
    assert_equal ['VM placement has stopped, while 1 VM is pending. A drain has paused it.'], find.call
    @cloud.vms.clear
    assert_empty find.call
  end

  def test_a_plan_may_follow_the_characters_that_the_placer_has_skipped
    program = "#{Dir.mktmpdir}/place"
    plan = '<PLAN><ACTION><VM_ID>7</VM_ID><HOST_ID>1</HOST_ID><DS_ID>0</DS_ID></ACTION></PLAN>'
    File.write(program, %(#!/bin/sh\ncat >/dev/null; printf "''\\303#{plan}"), perm: 0o700)
    assert_equal [[7, 1, 0, {}]], Scheduler::Placer.new(program).plan('').actions.map(&:to_a)
  end
end
