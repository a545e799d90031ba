require 'minitest/mock'
require_relative '../fixtures/departing_site'

# A planned failover at the site that it leaves, and a first site that learns of a failover.
class FailoverTest < Minitest::Test
  include DepartingSiteHelpers

  def add_mixed_vms
    add_vm(10, priority: 9)
    add_vm(11, attributes: { 'BACKUP' => 'NO' })
    add_vm(12, state: MachineState::POWEROFF)
    add_vm(13, state: MachineState::HOLD)
    add_vm(14, state: MachineState::SUSPENDED)
    @site.cloud.as(2).call('vm.lock', 10, 2, false)
    oned.add('backupjob', 7, fields: { 'UID' => 2, 'GID' => 2 }, template: { 'BACKUP_VMS' => '12,11' })
  end

  def backed_up = VmBackup::Backups.of(@site.cloud).newest.keys.sort
  def write_notice(site = SecondSite::NO_ID) = SiteRestore::Marker.encode("notice #{site}", { 'time' => 1 }, Key.oned).values.first

  def test_stops_backs_up_and_locks_every_vm_and_records_which_were_running
    add_mixed_vms
    hand_over
    assert_equal [14, 11, 10], actions('poweroff')
    assert_equal [(10..14).to_a, ['poweroff 1']], [backed_up, states.values.uniq]
    assert_equal({ 10 => [true, 2], 11 => [true, nil], 12 => [false, nil], 13 => [false, nil], 14 => [false, nil] },
                 record.vms.transform_values { |vm| vm.values_at('running', 'lock') })
    assert_equal [['vm14'], { 'MACHINE' => '' }], [oned.booted, oned.find('vm', 13).template['OS']]
    assert_equal 'one-13', oned.find('vm', 13).fields['DEPLOY_ID']
  end

  def test_cancel_brings_back_the_power_states_locks_and_backup_jobs
    add_mixed_vms
    hand_over
    assert_equal({ canceled: true, failures: [] }, step('cancel'))
    assert_equal({ 10 => 'active 2', 11 => 'active', 12 => 'poweroff', 13 => 'hold', 14 => 'suspended' }, states)
    assert_equal [%w[vm14 vm10], '12,11', nil], [oned.booted.first(2), job_list(7), record.state]
    assert_equal [2, 0], [oned.find('vm', 10).fields['LOCK']['OWNER'], oned.booted.count('vm13')]
  end

  def test_the_first_backup_starts_a_chain_and_the_last_one_continues_it
    add_vm(10)
    mode = -> { oned.find('backupjob', 100).template['MODE'] }
    assert step('prepare')[:needsCopy]
    run_backups
    assert_equal %w[INCREMENT active], [mode.call, states[10]]
    oned.calls.clear
    refute step('stop')[:needsCopy]
    run_backups
    assert_empty(oned.calls.select { |name, _, text| name == 'backupjob.update' && text.match?(/MODE|<RESET>YES|<BACKUP_VMS><!/) })
    step('seal')
    assert_equal 'FULL', mode.call
  end

  def test_leaves_the_mode_of_ceph_and_lvm_disks_to_the_operator_and_plans_a_full_backup_of_a_raw_disk
    [10, 11].each { |id| add_vm(id) }
    oned.find('vm', 11).template['DISK'].first.update('FORMAT' => 'raw', 'TM_MAD' => 'local')
    assert_equal([true, false], step('plan')[:vms].map { |vm| vm[:incremental] })
    oned.find('vm', 11).template['DISK'].first['TM_MAD'] = 'ceph'
    step('prepare')
    assert_nil oned.find('backupjob', 100).template['MODE']
  end

  def test_a_host_that_is_down_or_full_blocks_before_anything_changes
    add_vm(10)
    oned.add_host('dead', id: 7, state: 3)
    @site.add_vm(11, host: 7, state: MachineState::POWEROFF)
    assert_match(/\Avm11 .*host dead is unavailable: its state is error\z/, step('stop')[:failures].join)
    oned.find('host', 7).fields['STATE'] = HostState::MONITORED
    Check::Hypervisors.define_singleton_method(:runs?) { |host, _| host == 'dead' && 'no route' }
    assert_match(/\Avm11 .*no route\z/, step('prepare')[:failures].join)
    add_vm(12, state: MachineState::HOLD)
    assert_match(/\Avm12 .*onehost disable dead`\z/, step('prepare', exclude: ['11'])[:failures].join)
    oned.find('host', 7).fields['STATE'] = HostState::DISABLED
    VmBackup::Room.define_singleton_method(:reasons) { |*, **| { 10 => 'no space' } }
    assert_equal ['vm10 (10): no space'], step('stop', exclude: ['11'])[:failures]
    assert_empty oned.calls
  end

  def test_names_what_stays_behind_and_blocks_until_its_data_is_accepted
    add_vm(10, attributes: { 'SERVICE_ID' => 4 })
    oned.find('vm', 10).template['SNAPSHOT'] = { 'SNAPSHOT_ID' => 0 }
    oned.rules << '110000000a'
    @site.add_datastore(102, 'nfs', 0, 'TM_MAD' => 'shared')
    { 9 => [102, 'in use'], 20 => [102, 'detached'], 21 => [1, __FILE__], 22 => [1, '/lost'] }.each do |id, (datastore, source)|
      oned.add('image', id, fields: { 'UID' => 2, 'TYPE' => 0, 'PERSISTENT' => 1, 'DATASTORE_ID' => datastore, 'SOURCE' => source })
    end
    list = ->(input) { step('plan', input)[:leftBehind].to_h { |each| each.values_at(:name, :blocking) } }
    assert_equal({ 'image:20' => true, 'image:21' => true, 'snapshots:10' => true, 'service:10' => false, 'acl:10' => false }, list.call({}))
    refute_includes list.call(hasImageBackups: true), 'image:21'
    assert_match(/\A[^;]*--accept snapshots:10\z/, step('stop', accept: ['image:all'])[:failures].join(';'))
    assert_empty oned.calls
    hand_over(accept: %w[image:20 image:21 snapshots:10])
  end

  def test_an_excluded_vm_is_released_and_keeps_its_backups_and_restarts
    [10, 11].each { |id| add_vm(id) }
    hand_over
    attempt = record.attempt
    hand_over(exclude: ['11'])
    assert_equal [{ 10 => 'poweroff 1', 11 => 'active' }, [10]], [states, record.vms.keys]
    refute_includes [nil, attempt], record.attempt
    run_backups(nightly: true)
    assert_equal ['11'], oned.find('backupjob', 100).fields['UPDATED_VMS']['ID']
    assert Recovery::Takeover.new(Oned.new(port: 2633), expected: false).restarts_allowed?
  end

  def test_a_vm_that_was_handed_over_is_not_excluded_after_the_second_site_has_taken_over
    add_vm(10)
    hand_over
    Failover::Notice.stub(:read, write_notice) { assert_raises(Problem) { step('prepare', exclude: ['10']) } }
    assert_equal({ 10 => 'poweroff 1' }, states)
  end

  def test_a_cancel_that_fails_for_one_vm_releases_the_others_and_can_be_repeated
    [10, 11].each { |id| add_vm(id) }
    hand_over
    oned.find('vm', 11).template['OS'] = { 'KERNEL' => 'no-boot' }
    assert_match(/\Avm11 /, step('cancel')[:failures].join)
    assert_equal [{ 10 => 'active', 11 => 'poweroff' }, []], [states, record.moving]
    oned.find('vm', 11).template.delete('OS')
    assert_empty step('cancel')[:failures]
    assert_equal [%w[active active], nil], [states.values, record.state]
  end

  def test_cancels_the_failover_of_an_earlier_release
    add_vm(10, state: MachineState::POWEROFF)
    @site.cloud.call('vm.lock', 10, 4, false)
    record.replace(state: 'stopped', vms: { 10 => { running: true, lock: 2, job: nil, since: 1, backup: 2 } })
    assert_empty step('cancel')[:failures]
    assert_equal({ 10 => 'active 2' }, states)
  end

  def test_resumes_after_losing_oned_at_any_change_and_never_boots_a_vm_on_hold
    (1..).each do |changes|
      setup
      add_vm(10)
      add_vm(13, state: MachineState::HOLD)
      oned.changes_left = changes
      begin
        step('stop')
        break assert_operator(changes, :>, 8)
      rescue Cloud::Silence
        oned.changes_left = nil
      end
      hand_over
      assert_equal [[], [true, false], ['poweroff 1']], [oned.booted, record.vms.values_at(10, 13).map { |vm| vm['running'] }, states.values.uniq]
    end
  end

  def test_a_vm_that_is_created_or_started_before_the_lock_needs_another_backup
    add_vm(10)
    step('stop')
    run_backups
    @site.cloud.call('vm.action', 'resume', 10)
    sleep 5
    @site.cloud.call('vm.action', 'poweroff', 10)
    sleep 5
    add_vm(11)
    assert_equal [10, 11], step('seal')[:pending].sort
    hand_over
    assert_equal FailoverRecord::STOPPED, record.state
  end

  def test_a_guest_that_ignores_the_shutdown_keeps_higher_tiers_running_unless_hard_is_set
    add_vm(10, priority: 9)
    add_vm(11)
    oned.find('vm', 11).plays['ignores'] = true
    assert_match(/vm11 \(11\): its guest didn't shut down/, step('stop')[:failures].join)
    assert_equal [[11], %w[active active]], [actions('poweroff'), states.values]
    hand_over(hard: true)
    assert_equal [11], actions('poweroff-hard')
  end

  def test_stops_nothing_while_a_vm_is_blocked_and_leaves_an_excluded_vm_alone
    add_vm(10)
    add_vm(11)
    oned.find('vm', 11).template['VROUTER_ID'] = 0
    assert_match(/virtual router/, step('stop')[:failures].join)
    assert_empty oned.calls
    hand_over(exclude: ['vm11'])
    assert_equal [{ 10 => 'poweroff 1', 11 => 'active' }, [11]], [states, record.excluded]
  end

  def test_the_nightly_backup_includes_a_vm_that_a_restore_has_left_on_hold
    [13, 14].each { |id| add_vm(id, state: MachineState::HOLD) }
    oned.find('vm', 13).notes.update(SiteRestore::Marker.encode(13, 'status' => 'held'))
    run_backups(nightly: true)
    assert_equal [[13], [], { 13 => 'poweroff', 14 => 'hold' }], [backed_up, oned.booted, states]
  end

  def test_deploys_a_vm_itself_if_the_scheduler_chooses_an_incompatible_datastore
    @site.add_datastore(102, 'local', 1)
    # The system datastore 0 has another transfer driver than the VM's images.
    oned.define_singleton_method(:schedule) { |id| find('vm', id).notes['ERROR'] = 'Image Datastore does not support transfer mode: shared' }
    oned.define_singleton_method(:vm_deploy) { |*given| given[3].zero? ? raise(Standin::Refusal.new(:state, 'incompatible')) : super(*given) }
    add_vm(13, state: MachineState::HOLD)
    add_vm(14, state: MachineState::HOLD, attributes: { 'SCHED_DS_REQUIREMENTS' => 'ID = 0' })
    assert_match(/\Avm14 .*transfer mode: shared\z/, step('stop')[:failures].join("\n"))
    assert_equal [[], { 13 => 'poweroff', 14 => 'hold' }], [oned.booted, states]
  end

  def test_a_notice_for_this_site_locks_all_vms_until_an_administrator_overrules_it
    add_vm(10, state: MachineState::POWEROFF)
    ['', 'time=1 forged', write_notice('1' * 16)].each { |text| step('notice', text) }
    assert_empty oned.calls
    step('notice', write_notice)
    assert_equal({ 10 => 'poweroff 1' }, states)
    %w[cancel plan].each { |command| assert_match(/second site has taken over/, assert_raises(Problem) { step(command) }.message) }
    step('cancel', force: true)
    step('notice', write_notice)
    assert_equal({ 10 => 'poweroff' }, states)
  end

  def test_vms_restart_after_an_outage_only_after_a_check_without_a_notice_or_a_timeout
    add_vm(10, state: MachineState::POWEROFF)
    allowed = [[nil, 0], [nil, 301], ['', 0], [write_notice, 301]].map do |text, seconds|
      takeover = Recovery::Takeover.new(Oned.new(port: 2633), expected: true)
      takeover.receive(text) if text
      results = takeover.instance_variable_get(:@results)
      capture_io { Thread.new { takeover.apply_notices }.tap { |thread| thread.join(0.01) until results.empty? && results.num_waiting == 1 }.kill }
      sleep seconds
      takeover.restarts_allowed?
    end
    assert_equal [false, true, true, false], allowed
  end
end
