require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('vm-backup/in_place')

# A virtual machine that gets the disks of its backup, in which disk 0 had image 7, disk 1 image 8, and disk 2 none.
class InPlaceTest < Minitest::Test
  SAVED = { 0 => '7', 1 => '8', 2 => '' }.freeze

  def setup
    $oned = @oned = PlayedOned.new
    Kernel.define_method(:sleep) { |seconds = 0| $oned.pass(seconds) }
    @oned.add_host('kvm1')
    @free, @asked = 99, []
    test = self
    Check::Hypervisors.define_singleton_method(:run) { |*| test.room }
    Command.define_singleton_method(:ssh) { |*words, **| (test.asked << words.join(' ')) && Struct.new(:success?).new(true) }
    @oned.add('image', 200, fields: { 'UID' => 0, 'NAME' => 'saved', 'TYPE' => 6 })
    saved = Struct.new(:disks, :images) { def disk(number) = disks[number] }
    disks = SAVED.keys.map { |number| Struct.new(:number, :size, :verify).new(number, 1) }
    VmBackup::SavedMachine.define_singleton_method(:of) { |*| saved.new(disks, SAVED) }
  end

  attr_reader :asked

  def room = JSON.generate(room: [['0/42', 3, '/dev/sda1', @free]])

  def own(images)
    { 'DISK' => images.map { |number, image| { 'DISK_ID' => number, 'IMAGE_ID' => image }.reject { |_, value| value == '' } } }
  end

  # The calls that a restore makes, and why it ends. The block runs while the machine is switched off. PAST is what was done to the machine, and when.
  def restore(images = SAVED, disk = nil, state: 3, past: nil, &meanwhile)
    @oned.add_machine(42, 'web', host: 0, state: state, template: own(images))
    @oned.objects['vm'][42].records.unshift('SEQ' => -1, 'ACTION' => past.first, 'ETIME' => past.last) if past
    @oned.calls.clear
    @oned.after(1, &meanwhile) if meanwhile
    backup = VmBackup::Backup.new(200, nil, 42, 200)
    capture_io { VmBackup::InPlace.new(Cloud.new(@oned)).run(42, backup, disk) }
    [words, nil]
  rescue Problem => e
    [words, e.message]
  end

  def words = @oned.calls.map { |call| call.join(' ') }

  def test_the_machine_gets_the_disks_of_its_backup
    assert_equal [['vm.action poweroff 42', 'vm.restore 42 200 -1 -1', 'vm.action resume 42'], nil], restore
    assert_equal [['vm.restore 42 200 -1 1'], nil], restore(SAVED, 1, state: 8)
  end

  def test_another_disk_that_has_got_the_number_stays_and_the_machine_runs_on
    { 1 => '9', 2 => '9', 0 => '' }.each do |number, image|
      [nil, number].each do |disk|
        calls, reason = restore(SAVED.merge(number => image), disk)
        assert_empty calls
        assert_match(/skipped because disk #{number} doesn't match the backup/, reason)
      end
      # The others can still be replaced.
      assert_nil restore(SAVED.merge(number => image), (number + 1) % 3).last
    end
  end

  # It has no image by which anybody could tell it from another one.
  def test_a_volatile_disk_stays_if_it_may_be_another_one
    detached, attached = 22, 21
    assert_match(/disk 2 has no image and may be a different disk: a disk was detached since the backup/, restore(past: [detached, 201]).last)
    assert_empty words
    [restore(SAVED, 1, past: [detached, 201]), restore(past: [detached, 199]), restore(past: [attached, 201])].each { |_, reason| assert_nil reason }
  end

  def test_a_disk_that_comes_while_the_machine_is_switched_off_stays
    calls, reason = restore { @oned.objects['vm'][42].template.merge!(own(SAVED.merge(1 => '9'))) }
    assert_equal ['vm.action poweroff 42', 'vm.action resume 42'], calls
    assert_match(/it now has image 9, but had image 8/, reason)
  end

  # Libvirt was restarted, or a migration has ended well though OpenNebula takes it for failed.
  def test_the_disks_of_a_machine_stay_that_runs_though_opennebula_says_it_is_off
    asked = Check::Hypervisors.method(:run)
    Check::Hypervisors.define_singleton_method(:run) do |name, script, request, **more|
      next asked.call(name, script, request, **more) if request[:room]

      JSON.generate(version: 1, domains: [], processes: [{ machine: 42, uuid: '', arriving: false, files: nil }], folders: [], images: [], files: [])
    end
    calls, reason = restore(state: 8)
    assert_empty calls
    assert_match(/skipped because it is already running on kvm1/, reason)
  end

  # Else its neighbours would pause.
  def test_a_host_is_not_filled
    @free = 3
    calls, reason = restore
    assert_empty calls
    assert_match(/web is left unchanged because the backup needs 1 MB, but only 1 MB are free on kvm1/, reason)
    assert_nil restore(SAVED, 1).last
  end

  def test_a_ceph_disk_needs_no_space_on_the_host_but_a_second_copy_on_the_front_end
    @free, needed = 0, []
    @oned.add_machine(43, 'db', host: 0, state: 8, template: own(SAVED))
    @oned.objects['vm'][43].records.last['TM_MAD'] = 'ceph'
    VmBackup::SavedDisk.stub(:refuse_full, ->(_folder, _number, bytes) { needed << bytes }) do
      capture_io { VmBackup::InPlace.new(Cloud.new(@oned)).run(43, VmBackup::Backup.new(200, nil, 43), 1) }
    end
    assert_equal [['vm.restore 43 200 -1 1'], [2]], [words, needed]
  end

  def test_what_has_come_of_a_backup_that_cannot_be_read_goes
    image = { 'DISK_ID' => 1, 'IMAGE_ID' => '8', 'PERSISTENT' => 'YES', 'SOURCE' => '/var/lib/one/datastores/1/0a' }
    @oned.add_machine(43, 'db', host: 0, state: 8, template: { 'DISK' => [image] }, plays: { 'fails' => 'no room' })
    assert_raises(Problem) { capture_io { VmBackup::InPlace.new(Cloud.new(@oned)).run(43, VmBackup::Backup.new(200, nil, 43), 1) } }
    folder = VmBackup::Datastore::FOLDERS
    # Unless the former disk has gone meanwhile.
    files = ['/var/lib/one/datastores/1/0a', "#{folder}/0/43/disk.1"]
    assert_equal ["kvm1 #{files.map { |file| "[ ! -e #{file} ] || rm -f #{file}.backup #{file}.backup.raw" }.join('; ')}"], asked
  end

  # It is on the volume of images.
  def test_what_opennebula_has_read_of_it_goes_when_nobody_else_reads_a_backup
    left = "#{VmBackup::Plan::SCRATCH}/0a6e3f0e-8f0b-4c5e-9a55-2f9d0c3b7e11"
    clean = lambda do
      FileUtils.mkdir_p(left)
      VmBackup::Attempt.clean(Cloud.new(@oned))
      File.exist?(left)
    end
    @oned.add_machine(43, 'db', host: 0, lcm: 71)
    assert clean.()
    @oned.objects['vm'][43].become(3)
    refute clean.()
  end

  # OpenNebula then waits for a driver that has ended with it.
  def test_the_machine_runs_again_after_opennebula_was_restarted
    @oned.add_machine(42, 'web', host: 0, template: own(SAVED))
    machine, cloud, asked = @oned.objects['vm'][42], Cloud.new(@oned), 0
    @oned.define_singleton_method(:vm_restore) { |*| machine.become(71) }
    @oned.define_singleton_method(:vm_recover) { |*| machine.become(0, 8) }
    cloud.define_singleton_method(:interruptions) { asked += 1 }
    refused = assert_raises(Problem) { capture_io { VmBackup::InPlace.new(cloud).run(42, VmBackup::Backup.new(200, nil, 42)) } }
    assert_match(/web keeps its previous disks because .* OpenNebula was restarted during the restore/, refused.message)
    assert_equal ['vm.recover 42 0', 'vm.action resume 42'], words.last(2)
  end

  def test_a_leader_change_leaves_the_vm_off_because_the_former_leader_may_still_replace_its_disks
    error = assert_raises(Problem) { restore_with_replicas { |cloud| @oned.after(30) { cloud.term += 1 } } }
    assert_match(/leader changed during the restore of web, which stays powered off.*`onevm recover --failure 42`/, error.message)
    assert_match(/\Avm.restore 42/, words.last)
    assert_empty asked.grep(/rm -f/)
  end

  def test_a_restart_of_a_follower_does_not_cancel_the_restore_that_the_leader_runs
    restore_with_replicas do |cloud|
      cloud.define_singleton_method(:interruptions) { @interruptions += 1 }
      @oned.after(30) { @oned.objects['vm'][42].become(0, 8) }
    end
    assert_equal ['vm.restore 42 200 -1 -1', 'vm.action resume 42'], words.last(2)
  end

  # Restores a running VM. The block gets the cloud once the VM is in the RESTORE state.
  def restore_with_replicas
    @oned.add_machine(42, 'web', host: 0, template: own(SAVED))
    machine, cloud = @oned.objects['vm'][42], Cloud.new(@oned)
    cloud.singleton_class.attr_accessor :term
    cloud.singleton_class.alias_method :read_term, :term
    cloud.term = 1
    @oned.define_singleton_method(:vm_restore) { |*| machine.become(71).tap { yield cloud } }
    capture_io { VmBackup::InPlace.new(cloud).run(42, VmBackup::Backup.new(200, nil, 42)) }
  end

  def test_the_next_restore_names_a_machine_that_a_killed_one_has_left_off
    # What a killed process leaves: its folder, and nobody who has locked it.
    restore { Dir["#{VmBackup::Plan::SCRATCH}/restore-*"].each { |folder| FileUtils.cp_r(folder, "#{folder}0") } }
    _, said = capture_io { VmBackup::Attempt.clean(Cloud.new(@oned)) }
    assert_match(/^web \(42\) was powered off for an in-place restore that was killed.*`onevm resume 42`$/, said)
    assert_empty Dir["#{VmBackup::Plan::SCRATCH}/restore-*"]
  end

  def test_a_restored_database_replaces_no_disk
    Cloud.new(@oned).update('cluster', 0, Reality::MARK => 1_700_000_000)
    calls, reason = restore
    assert_empty calls
    assert_match(/because the database was restored to its state of/, reason)
  end
end
