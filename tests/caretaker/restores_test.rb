require 'cgi'
require_relative 'backup_cloud'

# Restores of virtual machines, with commands as people type them, and trials of backups.
class RestoresTest < Minitest::Test
  include BackupCloud

  def test_a_machine_that_is_gone_comes_back_with_its_name_owner_disk_and_addresses
    begin_with { |objects| objects[:vm][42] = machine(42, 'web', state: 6) }
    assert_match(/web was restored as VM 77.*the VM is running/m, type('restore', 'web'))
    refute_equal false, @answer
    assert_equal %w[web 2 3], own(77).fields.values_at('NAME', 'UID', 'STATE').map(&:to_s)
    assert_includes JSON.generate(own(77).to_h), '10.0.0.5'
    assert_equal({ 'web-disk-0' => 'first disk' }, fetched)
  end

  # OpenNebula's database was restored, or somebody has deleted the machine by force.
  def test_a_machine_that_still_runs_keeps_its_addresses
    begin_with { |objects| objects[:vm].delete(42) }
    host = { **EMPTY_HOST, processes: [{ machine: 42, uuid: '', arriving: false, files: [] }] }
    command('ssh', "[[ $* != *' ruby '* ]] || exec echo '#{JSON.generate(host)}'")
    assert_match(/note: vm-42 is already running on kvm1, unknown to OpenNebula/, type('restore', '42'))
    refute_match(/<(IP|MAC)>/, @oned.calls.select { |method,| method == 'vm.allocate' }.join)
  end

  # Else each later trial would wait for this one.
  def test_a_restore_ends_when_opennebula_was_restarted_while_it_stored_a_disk
    add('image', 300, fields: { NAME: 'web-disk-0', STATE: '4' }, template: {})
    cloud, asked = Cloud.new(Oned.new(port: 2633)), 0
    cloud.define_singleton_method(:interruptions) { asked += 1 }
    assert_match(/restarted while storing a disk/, assert_raises(Problem) { VmBackup::Restorer.new(cloud).await(300) }.message)
  end

  def test_a_restore_ends_when_the_leader_changes_while_it_stores_a_disk
    add('image', 300, fields: { NAME: 'web-disk-0', STATE: '4' }, template: {})
    cloud, term = Cloud.new(Oned.new(port: 2633)), 0
    cloud.define_singleton_method(:read_term) { term += 1 }
    assert_match(/leader changed while storing a disk/, assert_raises(Problem) { VmBackup::Restorer.new(cloud).await(300) }.message)
  end

  def test_it_works_again_and_again_beside_the_machine_and_with_other_addresses
    %w[web-restored web-restored-2 web-restored-3].each { |name| assert_match(/#{name} was restored as VM/, type('restore', '42')) }
    made = @oned.calls.select { |method, *| method == 'vm.allocate' }
    assert_equal 3, made.size
    refute_match(/<(IP|MAC)>/, made.join)
    # Disks stay when somebody deletes a restored machine.
    [77, 78, 79].each { |id| @oned.objects['vm'].delete(id) }
    assert_match(/web-restored was restored as VM/, type('restore', '42'))
    assert_equal 4, disks.size
    assert_includes disks, 'web-restored-disk-0-2'
  end

  def test_the_newest_backup_until_a_time_is_taken
    begin_with { |objects| objects[:image][201] = backup(42, MONDAY + DAY) }
    assert_match(/of 2023-11-14T22:13:20Z/, type('restore', 'web', '2023-11-15T12:00'))
    assert_match(/only from 2023-11-14T22:13:20Z, 2023-11-15T22:13:20Z/, type('restore', 'web', '2023-11-14'))
  end

  # Its database knows neither them nor machines that came later.
  def test_a_restored_front_end_has_the_backups_that_were_made_since
    made = lambda do |id, machine, time, *paths|
      { id: "#{id}ffff", tags: ["one-#{machine}"], time: Time.at(time).utc.iso8601, paths: paths.map { |path| "/var/lib/one/datastores/0/#{machine}/backup/#{path}" } }
    end
    night, next_week = MONDAY + DAY, MONDAY + (7 * DAY)
    restic(snapshots: [*SNAPSHOTS, made.('1a7e0001', 42, night, 'disk.0.0', 'vm.xml'), made.('1a7e0002', 43, night, 'disk.0.0'), made.('1a7e0003', 42, night + 60, 'disk.0.1'),
                       made.('1a7e0004', 42, next_week, 'disk.0.0')])
    begin_again = lambda do |gaps|
      begin_with do |objects|
        objects[:backupjob] = { 100 => { fields: { UID: 0, NAME: 'vm-backup' }, template: { MANAGED_BY: 'opennebula-kubernetes', DATASTORE_ID: '101' } } }
        objects[:cluster][0][:template] = { RESTORED_GAPS: gaps }
      end
    end
    begin_again.('')
    assert_equal 1, type('list', 'web').lines.size
    begin_again.("#{MONDAY + 60}-#{night + 3600}")
    assert_match(/\A2023-11-14T22:13:20Z .*\n2023-11-15T22:13:20Z .*\n\z/, type('list', 'web'))
    assert_match(/^ *43  vm-43 .* 2023-11-15T22:13:20Z .* unknown to OpenNebula$/, type('list'))
    assert_match(/from its backup of 2023-11-15T22:13:20Z.*the VM is running/m, type('restore', 'web'))
    assert_match(/vm-43 was restored as VM/, type('restore', '43'))
    # OpenNebula does that itself.
    assert_match(/from its backup of 2023-11-14T22:13:20Z/, type('restore', 'web', '--in-place'))
  end

  # Anybody may take the name of another machine.
  def test_it_says_whose_machine_it_is
    assert_match(/restoring web, which belongs to user2, from its backup/, type('restore', 'web'))
    begin_with { |objects| objects[:vm][43], objects[:image][201] = machine(43, 'web', owner: 5), backup(43, MONDAY) }
    assert_match(/43 \(user5's, active\) or 42 \(user2's, active\)/, type('restore', 'web'))
  end

  def test_nothing_stays_when_the_backup_cannot_be_read_or_opennebula_refuses
    restic(read: SPOILED)
    assert_match(/disk 0 of the backup can't be read: pack is damaged/, type('restore', 'web'))
    assert_empty disks
    restic
    refuse('vm.allocate', 'no room')
    assert_match(/^vm\.allocate: \[one\.vm\.allocate\] no room\Z/, type('restore', 'web'))
    assert_equal [false, []], [@answer, disks]
  end

  # Its guest could act as oneadmin.
  def test_a_machine_that_its_owner_cannot_have_stays_on_hold
    refuse('vm.chown', 'quota reached')
    said = type('restore', 'web')
    ['77 is restored but on hold', 'quota reached', '`onevm chown 77 2 2` and `onevm release 77`'].each { |text| assert_includes said, text }
    assert_equal [false, 2, 1], [@answer, own(77).state, disks.size]
  end

  def test_the_machine_itself_gets_the_disks_of_a_backup
    assert_match(/web now has the disks from its backup/, type('restore', 'web', '--in-place'))
    assert_equal ['vm.action poweroff 42', 'vm.restore 42 200 -1 -1', 'vm.action resume 42'], @oned.calls.map { |call| call.join(' ') }
    own(42).plays['fails'] = 'pack is damaged'
    assert_match(/web keeps its previous disks.*pack is damaged/m, type('restore', 'web', '--in-place'))
    assert_equal [false, ['vm.action', 'resume', 42]], [@answer, @oned.calls.last]
  end

  def test_one_disk_of_several_becomes_an_image
    restic('first disk', 'second disk')
    assert_match(/onevm disk-attach VM --image/, type('restore', 'web', '--disk', '1'))
    assert_equal({ 'web-disk-1' => 'second disk' }, fetched)
    assert_match(/this backup has no disk 2; it has 0, 1/, type('restore', 'web', '--disk', '2'))
  end

  def test_the_list_says_how_large_the_newest_backups_are_and_how_long_they_took
    begin_with do |objects|
      objects[:datastore].delete(101)
      objects[:vm] = { 41 => machine(41, 'db'), 42 => machine(42, 'web', state: 6), 43 => machine(43, 'old', state: 6) }
    end
    type('settings')
    saved = ['2023-11-14T22:13:20Z', '6 MB', 'in 3 minutes']
    cells = ->(text) { text.lines(chomp: true).reject(&:empty?).map { |line| line.strip.split(/ {2,}/) } }
    assert_equal [['41', 'db', 'no backup', 'active'], ['42', 'web', *saved, 'ended']], cells.(type('list'))
    assert_equal [saved], cells.(type('list', 'web'))
  end

  def test_one_machine_after_the_other_is_tried_and_nothing_stays
    tried = [1, 2].to_h { |id| [id, machine(id, "vm#{id}")] }
    begin_with { |objects| objects[:datastore].delete(101) && objects.update(vm: tried, image: { 200 => backup(1, MONDAY), 201 => backup(2, MONDAY) }) }
    command('ssh', "[[ $* != *' ruby '* ]] || exec echo '#{JSON.generate(EMPTY_HOST)}'\necho its guest agent")
    assert_match(/starting virtual machine 1.*its guest agent/m, type('trial', '60'))
    assert_match(/starting virtual machine 2/, type('trial', '60'))
    assert_equal [[1, 2], 2], [@oned.objects['vm'].reject { |_, one| one.state == 6 }.keys, @oned.objects['image'].size]
    assert_equal %w[2 -], @oned.objects['backupjob'][100].template.values_at('TRIAL_VM', 'TRIAL_ERROR')
  end

  def test_a_trial_finds_a_spoiled_backup_and_a_broken_repository
    begin_with { |objects| objects[:datastore].delete(101) && objects.update(vm: { 1 => machine(1, 'web') }, image: { 200 => backup(1, MONDAY) }) }
    restic(read: SPOILED)
    assert_match(/^failed: VM 1, backup of 2023-11-14T22:13:20Z: disk 0/, type('trial', '60'))
    assert_equal [false, [1]], [@answer, @oned.objects['vm'].reject { |_, one| one.state == 6 }.keys]
    command('restic', 'echo Fatal: a hole >&2; exit 1')
    assert_match(/^failed: repository job_100: a hole/, type('trial', '60'))
    type('status')
    assert_includes @answer[:trial][:error], 'a hole'
  end

  # Somebody may have written them into his own machine, and the user is gone, so oneadmin has the restored one.
  def test_a_restored_machine_is_not_taken_for_what_we_delete
    ours = '<USER_TEMPLATE><TEMPORARY>vm-backup-trial</TEMPORARY><MANAGED_BY>opennebula-kubernetes</MANAGED_BY><RESTORE>unfinished one-0 0a</RESTORE><A>b</A></USER_TEMPLATE>'
    restic(machine: MACHINE.sub('<USER_TEMPLATE/>', ours))
    begin_with { |objects| objects[:vm].delete(42) }
    assert_match(/the VM is running/, type('restore', '42'))
    assert_equal %w[b], own(77).notes.slice('A', 'TEMPORARY', 'MANAGED_BY').values
    capture_io { VmBackup::Remains.delete(Cloud.new(Oned.new(port: 2633)), 'vm-backup-trial') }
    assert_equal 3, own(77).state
  end

  # Two machines that write to one disk of their hypervisor destroy it.
  def test_a_copy_has_no_device_of_the_hypervisor_that_the_original_uses
    own = "<devices><disk type='block'><source dev='/dev/sdb'/></disk><filesystem/><interface/><watchdog model='i6300esb'/></devices><cputune/><qemu:commandline/>"
    raw = ->(text) { MACHINE.sub('</TEMPLATE>', "<RAW><TYPE>kvm</TYPE><DATA><![CDATA[#{text}]]></DATA></RAW></TEMPLATE>") }
    made = -> { Nokogiri::XML(@oned.calls.reverse.find { |method,| method == 'vm.allocate' }[1]).at_xpath('//RAW/DATA')&.text }
    restic(machine: raw.(own))
    assert_match(/the copy omits the host resources that web uses through RAW/, type('restore', 'web'))
    left = '<devices><watchdog model="i6300esb"/></devices><cputune/>'
    assert_equal left, made.()
    begin_with { |objects| objects[:datastore].delete(101) && objects.update(vm: { 42 => machine(42, 'web') }) }
    type('trial', '60')
    assert_equal left, made.()
    # One that can't be read isn't judged.
    restic(machine: raw.("<disk dev='/dev/sdb'"))
    type('restore', 'web')
    assert_nil made.()
    # Nobody else has them.
    begin_with { |objects| objects[:vm][42] = machine(42, 'web', state: 6) }
    restic(machine: raw.(own))
    type('restore', 'web')
    assert_equal own, made.()
  end

  # OpenNebula takes 128 bytes, and MySQL doesn't tell "ü" from "u".
  def test_machines_with_any_name_come_back
    ['ü' * 64, "web \n of Jörg's team", "#{'a' * 127} "].each do |name|
      begin_with { |objects| objects[:vm][42] = machine(42, name, state: 6) }
      assert_match(/the VM is running/, type('restore', '42'), name)
      type('restore', '42')
      names = %w[vm image].flat_map { |kind| @oned.objects[kind].values.map { |one| CGI.unescapeHTML(one.fields['NAME']) } }
      assert_equal [name], names.first(1)
      assert_empty(names.reject { |one| one.bytesize <= 128 && one.valid_encoding? })
    end
    begin_with { |objects| objects[:vm][42] = machine(42, 'Büro', state: 6) }
    @oned.to_h['refusals'] << { 'method' => 'image.allocate', 'values' => 'ro-disk-0<', 'text' => 'NAME is already taken by IMAGE 7.' }
    assert_match(/the VM is running/, type('restore', '42'))
    assert_equal ['Büro-disk-0-2'], disks.map { |name| CGI.unescapeHTML(name) }
  end

  def test_a_definition_has_a_name_that_libvirt_takes
    restic(machine: MACHINE.sub('<NAME>web<', "<NAME>web\nof Jörg/team<"))
    assert_equal 'web-of Jörg-team', JSON.parse(type('export', '42').lines.last)['name']
  end

  def test_a_disk_that_comes_in_part_is_none
    ['', 'printf first'].each do |read|
      restic(read: ": ; #{read}")
      assert_match(/disk 0 of the backup can't be read: only \d of its 10 bytes were received/, type('restore', 'web'))
      assert_empty disks
    end
    command('restic', 'exit 0')
    assert_match(/the backup can't be read: restic lists no files in it/, type('restore', 'web'))
    assert_equal false, @answer
  end

  # The volume has images too, and the disks of machines that run.
  def test_a_restore_does_not_fill_the_volume_of_images
    images = Image.path('/var/lib/one/datastores/1')
    # OpenNebula makes a copy, which may be on another volume.
    [[10, false], [11, true], [21, false], [22, true]].each do |free, fits|
      FileUtils.mkdir_p(images) if free == 21
      command('df', "echo Avail; echo #{free}")
      assert_includes type('restore', 'web'), fits ? 'the VM is running' : 'temporarily needs 1 MB, but only 1 MB are free'
    end
    assert_equal 2, disks.size
  ensure
    FileUtils.rm_rf(images)
  end
end
