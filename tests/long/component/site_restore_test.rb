require_relative '../../fixtures/lost_site'

# Failures and special cases of `vm-backup restore --all`, with real restic and qemu-img, a fake oned and fake hosts.
class SiteRestoreCasesTest < Minitest::Test
  include LostSiteHelpers

  def test_copies_later_tiers_while_a_silent_guest_delays_them_until_the_timeout
    add(10, priority: 9)
    add(11)
    @site.fake_ssh("[[ $* != *' bash '* ]] || exit 1")
    events = @site.restore(tierTimeoutSeconds: 100)
    order = events.map { |event| event.values_at('id', 'phase') }
    assert_equal [[11, 'copied'], [10, 'unresponsive'], [11, 'starting']], order & [[11, 'copied'], [10, 'unresponsive'], [11, 'starting']]
    assert events.last['ok']
  end

  def test_resumes_without_duplicates_after_losing_oned_at_any_change
    add(10, disks: 2)
    initial = Marshal.dump(oned.objects)
    (1..).each do |changes|
      oned.objects.replace(Marshal.load(initial)) # rubocop:disable Security/MarshalLoad
      FileUtils.rm_rf("#{LostSite::DATASTORES}/1")
      oned.changes_left = changes
      begin
        @site.restore
        break assert_operator(changes, :>, 10)
      rescue Cloud::Silence
        oned.changes_left = nil
      end
      events = @site.restore
      assert_equal({ 10 => 'responding' }, statuses(events), "after #{changes} changes: #{events.last}")
      assert_equal ['disk 0 of VM 10', 'disk 1 of VM 10'], read_disks(restored(events, 10))
      assert_equal [[2], [2, 2], 2], [oned.active_vms.values.map(&:uid), disk_images.map(&:uid), Dir["#{LostSite::DATASTORES}/1/*"].size]
    end
  end

  def test_a_failed_vm_keeps_its_record_and_does_not_stop_the_others
    add_planned(10, priority: 9)
    @site.add_vm(11)
    @site.back_up(11) { |path| system('qemu-img', 'create', '-q', '-f', 'qcow2', '-u', '-b', '/etc/hostname', '-F', 'raw', path, '1M') }
    add(12)
    events = nil
    capture_io { events = @site.restore }
    assert_equal({ 10 => 'failed', 11 => 'failed', 12 => 'responding' }, statuses(events))
    assert_match(/isn't a standalone/, events.last['vms'][1]['reason'])
    refute events.last['ok']
    assert_equal({ 10 => 'restore', 11 => 'restore', 12 => 'none' }, reasons)
    assert_equal [10, 11], oned.active_vms.keys & [10, 11, 12]
  end

  def test_rejects_a_datastore_that_depends_on_the_first_site
    add(10)
    @site.add_datastore(1, 'default', 0, 'DS_MAD' => 'ceph', 'BRIDGE_LIST' => 'old1')
    @site.add_datastore(102, 'second', 0, 'DS_MAD' => 'ceph', 'BRIDGE_LIST' => 'new1')
    assert_match(/blocked: .*BRIDGE_LIST/, reasons[10])
    assert_equal({ 10 => 'responding' }, statuses(@site.restore(datastores: { default: 'second' })))
    assert_equal ['disk 0 of VM 10'], oned.to_h['fetched'].values.map(&:strip)
  end

  def test_merges_the_increments_of_a_backup
    @site.add_vm(10)
    snapshots = [['1M', 'write -P 1 0 1M'], ['2M', 'write -P 2 64k 64k'], ['2M', 'write -P 3 1M 64k']].each_with_index.map do |(size, write), index|
      @site.take_snapshot(10, index) do |path|
        Command.must('qemu-img', 'create', '-f', 'qcow2', path, size)
        Command.must('qemu-io', '-c', write, path)
      end
    end
    @site.add_increments(10, snapshots)
    assert_equal([3 << 20, 2 << 20], [nil, '2023-11-14T22:13:21Z'].map { |before| plan(before: before)[:bytes] })
    assert_equal({ 10 => 'responding' }, statuses(@site.restore))
    reads = ['1 0 64k', '2 64k 64k', '1 128k 896k', '3 1M 64k'].flat_map { |range| ['-c', "read -P #{range}"] }
    assert_predicate Command.run('qemu-io', *reads, disk_images.first.fields['SOURCE']), :success?
  end

  def test_ejects_a_cd_rom_whose_file_is_lost
    @site.add_vm(10)
    oned.add('image', 20, fields: { 'NAME' => 'installer', 'UID' => 0, 'TYPE' => 1, 'STATE' => 1, 'SOURCE' => "#{LostSite::DATASTORES}/1/lost" })
    oned.find('vm', 10).template['DISK'] << { 'DISK_ID' => 1, 'IMAGE_ID' => 20, 'TYPE' => 'CDROM' }
    @site.back_up(10) { |path| File.write(path, 'system'.ljust(512)) if path.end_with?('disk.0.0') }
    events = @site.restore
    assert_equal ['system'], read_disks(restored(events, 10))
    assert_equal(["disk 1 isn't in this backup"], events.select { |event| event['phase'] == 'note' }.map { |event| event['message'] })
  end

  def terminate(events, id)
    @site.cloud.call('vm.recover', events.last['vms'].find { |vm| vm['id'] == id }['newId'], RecoverOperation::DELETE)
  end

  def test_restores_one_vm_again_from_an_earlier_backup_after_its_first_restore_was_terminated
    add(10, state: 8)
    add(11)
    @site.add_backup(10, @site.take_snapshot(10) { |path| File.write(path, 'encrypted'.ljust(512)) }, time: LostSite::BACKUP_TIME + 86_400)
    source = write_catalog(SiteRestore::Marker.cloud_id)
    first = @site.restore(source: source)
    earlier = { source: source, before: '2023-11-15T12:00', vms: ['vm10'] }
    assert_match(/blocked: it was restored as VM \d+ from a later backup/, reasons(**earlier).fetch(10))
    terminate(first, 10)
    second = @site.restore(**earlier)
    assert_equal [{ 10 => 'held' }, ['disk 0 of VM 10'], true], [statuses(second), read_disks(restored(second, 10)), second.last['ok']]
    assert_match(/--vm vm12 matches no/, assert_raises(Problem) { plan(source: source, vms: ['vm12']) }.message)
  end

  def test_waits_a_limited_time_for_a_restored_vm_that_is_being_terminated
    add(10)
    source = write_catalog(SiteRestore::Marker.cloud_id)
    vm = restored(@site.restore(source: source), 10)
    vm.become(ActiveState::TERMINATING.first)
    done_at = oned.now + (SiteRestore::Inventory::TERMINATION_SECONDS * 1.5)
    oned.define_singleton_method(:pass) { |seconds| super(seconds).tap { vm.become(0, MachineState::DONE) if now > done_at } }
    assert_match(/\Ablocked: .* still being terminated/, reasons(source: source).fetch(10))
    assert_equal({ 10 => 'restore' }, reasons(source: source))
  end

  def test_waits_only_for_the_termination_of_a_vm_that_is_named
    [10, 11].each { |id| add(id) }
    source = write_catalog(SiteRestore::Marker.cloud_id)
    vm = restored(@site.restore(source: source), 10)
    vm.become(ActiveState::TERMINATING.first)
    oned.define_singleton_method(:pass) { |seconds| super(seconds).tap { vm.become(0, MachineState::DONE) } }
    assert_equal({ 11 => 'none' }, reasons(source: source, vms: ['vm11']))
    assert_equal ActiveState::TERMINATING.first, vm.lcm
    assert_equal({ 10 => 'restore' }, reasons(source: source, vms: ['vm10']))
  end

  def test_does_not_bring_back_a_vm_that_lives_on_or_that_an_earlier_site_has_replaced
    @site.add_vm(10)
    oned.find('vm', 10).template['OS'] = { 'UUID' => 'aaaaaaaa-10' }
    @site.back_up(10)
    events = @site.restore
    id = events.last['vms'][0]['newId']
    restored(events, 10).notes.clear
    @site.fake_ssh(host: { **LostSite::EMPTY_HOST, domains: [[id, 1]] })
    assert_equal({ id => 'skip: it is running on new1' }, reasons)
    assert_match(/blocked: VM #{id} has its UUID/, reasons(vms: ['10'])[10])
    terminate(events, 10)
    @site.fake_ssh
    assert_equal({ 10 => 'restore' }, reasons)
    @site.as_second_site { assert_equal [{}, { 10 => 'restore' }], [reasons, reasons(vms: ['10'])] }
  end

  def test_restores_a_shared_disk_once_as_raw_from_the_newest_backup
    [10, 11, 12].each do |id|
      @site.add_vm(id, disks: 2)
      oned.find('vm', id).template['DISK'][1].update('IMAGE_ID' => 50, 'SHAREABLE' => 'YES')
      snapshot = @site.take_snapshot(id) do |path|
        Command.must('qemu-img', 'create', '-f', 'qcow2', path, '64k')
        Command.must('qemu-io', '-c', "write -P #{id} 0 64k", path)
      end
      @site.add_backup(id, snapshot, time: LostSite::BACKUP_TIME + (id == 11 ? 60 : 0))
    end
    runs = [@site.restore(vms: %w[10 11]), @site.restore]
    ids = [10, 11, 12].map { |id| restored(runs.last, id).template['DISK'][1][/<IMAGE_ID>(\d+)/, 1].to_i }
    image = oned.find('image', ids.first)
    assert_equal [1, 'SHAREABLE', [11]], [ids.uniq.size, image.template['PERSISTENT_TYPE'], File.binread(image.fields['SOURCE']).bytes.uniq]
  end

  def test_names_a_disk_that_took_the_number_of_a_disk_in_the_backup
    add(10, disks: 2)
    oned.find('vm', 10).template['DISK'][1]['IMAGE_ID'] = 77
    result = @site.restore.last
    assert_equal [false, ["the disk that replaced disk 1 isn't in this backup"]], [result['ok'], result['vms'][0]['missing']]
  end

  def test_names_a_newest_backup_that_is_incomplete_in_the_copy
    add(10)
    source = write_catalog(SiteRestore::Marker.cloud_id) { |all| all + [{ **all[0], 'time' => LostSite::BACKUP_TIME + 60, 'snapshots' => ['lost'] }] }
    assert_match(/newest backup, of 2023-11-14T22:14:20Z, is incomplete/, plan(source: source)[:vms][0][:missing].join)
  end

  def test_uses_no_datastore_of_the_first_site
    add_planned(10)
    @site.add_datastore(1, 'default', 0, 'FIRST_SITE' => 'YES')
    @site.add_datastore(102, 'second', 0)
    assert_match(/blocked: datastore default is on another site's storage/, reasons[10])
    assert_equal 'restore', reasons(datastores: { default: 'second' })[10]
    @site.add_datastore(0, 'system', 1, 'FIRST_SITE' => 'YES')
    assert_match(/blocked: .*compatible system datastore/, reasons(datastores: { default: 'second' })[10])
  end

  def test_restores_locks_and_the_power_state_from_before_a_planned_failover_and_needs_its_last_backups
    [10, 11, 12].each { |id| add(id, state: 8) }
    vms = { 10 => { running: true, lock: 2, backup: LostSite::BACKUP_TIME }, 11 => { running: true, backup: LostSite::BACKUP_TIME + 1 } }
    oned.find('cluster', 0).template[FailoverRecord::HANDED_OVER] = JSON.generate(vms: vms, excluded: [12])
    events = @site.restore
    assert_equal({ 10 => 'responding', 11 => 'blocked', 12 => 'skipped' }, statuses(events))
    assert_includes oned.calls, ['vm.lock', events.last['vms'][0]['newId'], 2, false]
  end

  def test_a_single_restore_creates_a_clone_while_an_earlier_restore_exists
    @site.add_vm(10)
    oned.find('vm', 10).template['OS'] = { 'ARCH' => 'x86_64', 'UUID' => 'aaaaaaaa-10' }
    @site.back_up(10)
    source = write_catalog(SiteRestore::Marker.cloud_id)
    @site.restore(source: source)
    stdin = $stdin
    $stdin = StringIO.new(JSON.generate({ **source, ownOnly: true }))
    capture_io { VmBackup::Task.new(@site.cloud).call('restore', '10', '--from-copy') }
    clone = oned.active_vms.values.last
    assert_equal 'vm10-restored', clone.fields['NAME']
    refute_match(/aaaaaaaa|10\.0\.0\.10/, clone.template.to_s)
  ensure
    $stdin = stdin
  end

  def test_the_cleanup_of_a_drill_runs_no_driver_for_a_domain_with_another_uuid
    add(10, host: 1)
    events = @site.restore(isolated: 'drill')
    id = events.last['vms'][0]['newId']
    restored(events, 10).template['OS'] = { 'UUID' => 'aaaaaaaa-10' }
    @site.fake_ssh(host: { **LostSite::EMPTY_HOST, domains: [[id, 1]], processes: [{ machine: id, uuid: 'bbbbbbbb-10' }] })
    SiteRestore::Isolation.new(@site.cloud, 'drill').clean_up
    assert_equal([['vm.recover', id, RecoverOperation::DELETE_FROM_DATABASE]], oned.calls.select { |call| call.first == 'vm.recover' })
  end

  def test_ignores_a_marker_that_a_user_copied_to_another_vm
    add(10)
    events = @site.restore
    @site.add_vm(50, host: 1, attributes: restored(events, 10).notes.slice('SITE_RESTORE'))
    assert_equal [events.last['vms'][0]['newId']], SiteRestore::Inventory.new(@site.cloud, nil).restored_vms.map(&:id)
  end

  def test_restores_into_an_unrelated_cloud_by_name
    add(10)
    add(11, state: 6)
    source = write_catalog('0123456789abcdef')
    @site.start_oned(network: 'lan', network_id: 8, user_id: 30)
    oned.add_machine(10, 'unrelated', host: 1)
    @site.add_network(5, 'prod', owner: 31)
    @site.add_network(6, 'other-macs', mac: '02:11:00:00:00:00')
    assert_match(/\Ablocked: no network named prod/, reasons(source: source).values.join)
    assert_match(/MAC address .* would change/, reasons(source: source, networks: { prod: 'other-macs' })[10])
    events = @site.restore(source: source, networks: { prod: 'lan' })
    assert_equal({ 10 => 'responding' }, statuses(events))
    vm = restored(events, 10)
    assert_equal [30, ['disk 0 of VM 10']], [vm.uid, read_disks(vm)]
    assert_match(%r{<NETWORK_ID>8</NETWORK_ID>.*<IP>10.0.0.10</IP>.*<SECURITY_GROUPS>7<}m, vm.template['NIC'])
    assert_equal MachineState::ACTIVE, oned.find('vm', 10).state
    assert_equal({ 10 => 'none' }, reasons(source: source))
  end

  def test_reads_vms_from_their_backups_if_the_catalog_is_of_an_earlier_release
    add(10, priority: 4)
    source = write_catalog('0123456789abcdef') { |entries| entries.map { |entry| entry.except('vm') } }
    @site.start_oned
    assert_equal [10, 'vm10', 4, 'restore'], plan(source: source)[:vms][0].values_at(:id, :name, :priority, :action)
    assert_match(/different password/, assert_raises(Problem) { plan(source: { **source, password: 'wrong' }) }.message)
  end

  def test_an_isolated_restore_changes_no_existing_object_and_is_cleaned_up
    add(10, host: 1)
    before = JSON.generate(oned.objects.transform_values(&:dup))
    events = @site.restore(isolated: 'drill')
    vm = restored(events, 10)
    assert_equal ['drill-vm10', 0, 'NO'], [vm.fields['NAME'], vm.uid, vm.notes['BACKUP']]
    assert_match(%r{<NETWORK_ID>6</NETWORK_ID>.*<IP>10.0.0.10</IP>}m, vm.template['NIC'])
    refute_includes vm.template['CONTEXT'].to_s, 'TOKEN'
    assert_equal({ vms: 0, images: 0, networks: 0 }, SiteRestore::Isolation.new(@site.cloud, 'other').clean_up)
    assert_equal({ vms: 1, images: 1, networks: 1 }, SiteRestore::Isolation.new(@site.cloud, 'drill').clean_up)
    assert_equal before, JSON.generate({ **oned.objects, 'vm' => oned.active_vms })
  end
end
