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
    @site.cloud.call('vm.lock', 10, 2, false)
    oned.add('backupjob', 7, fields: { 'UID' => 2, 'GID' => 2 }, template: { 'BACKUP_VMS' => '12' })
  end

  def backed_up = VmBackup::Backups.of(@site.cloud).newest.keys.sort
  def write_notice(site = SecondSite::NO_ID) = SiteRestore::Marker.encode("notice #{site}", 'time' => 1).values.first

  def test_stops_backs_up_and_locks_every_vm_and_records_which_were_running
    add_mixed_vms
    hand_over
    assert_equal [[11, 14], 10], [actions('poweroff').first(2).sort, actions('poweroff').last]
    assert_equal [(10..14).to_a, ['poweroff 4']], [backed_up, states.values.uniq]
    assert_equal({ 10 => [true, 2], 11 => [true, nil], 12 => [false, nil], 13 => [false, nil], 14 => [false, nil] },
                 record.vms.transform_values { |vm| vm.values_at('running', 'lock') })
    assert_equal [['vm14'], { 'MACHINE' => '' }], [oned.booted, oned.find('vm', 13).template['OS']]
    assert_equal 'one-13', oned.find('vm', 13).fields['DEPLOY_ID']
  end

  def test_cancel_brings_back_the_power_states_locks_and_backup_jobs
    add_mixed_vms
    hand_over
    assert_equal({ canceled: true, failures: [] }, step('cancel'))
    assert_equal({ 10 => 'active 2', 11 => 'active', 12 => 'poweroff', 13 => 'poweroff', 14 => 'poweroff' }, states)
    assert_equal [%w[vm14 vm10 vm11], '12', nil], [oned.booted, oned.find('backupjob', 7).template['BACKUP_VMS'], record.state]
  end

  def test_the_last_backup_includes_volatile_disks_and_later_backups_do_not
    add_vm(10)
    oned.find('vm', 10).template['DISK'] << { 'DISK_ID' => 1, 'TYPE' => 'fs', 'SIZE' => 1 }
    job = oned.find('backupjob', 100)
    step('stop')
    assert_equal 'YES', job.template['BACKUP_VOLATILE']
    step('cancel')
    assert_equal 'NO', job.template['BACKUP_VOLATILE']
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
      assert_equal [[], [true, false], ['poweroff 4']], [oned.booted, record.vms.values_at(10, 13).map { |vm| vm['running'] }, states.values.uniq]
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
    assert_equal [{ 10 => 'poweroff 4', 11 => 'active' }, [11]], [states, record.excluded]
  end

  def test_the_nightly_backup_includes_a_vm_that_a_restore_has_left_on_hold
    [13, 14].each { |id| add_vm(id, state: MachineState::HOLD) }
    oned.find('vm', 13).notes.update(SiteRestore::Marker.encode(13, 'status' => 'held'))
    run_backups(VmBackup::Round)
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
    assert_equal({ 10 => 'poweroff 4' }, states)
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
