require 'minitest/mock'
require_relative 'support'

# What `check` finds and repairs must never cost a disk.
class CheckTest < Minitest::Test
  include SimulatedCloud

  def test_backups_are_no_disks_of_machines
    in_cloud do |cloud|
      backups = cloud.path(FolderCloud::FRONT_END, '150')
      cloud.objects['datastore'][150] = Standin::Item.new(fields: { 'TYPE' => 3, 'TM_MAD' => '-' })
      [backups, cloud.path('kvm1', '150')].each do |folder|
        cloud.machines.each_key { |id| cloud.disks.write("#{folder}/#{id}/disk.0", "the backup of #{id}") }
      end
      told = check(cloud, '--lock')
      assert_empty told[:findings]
      assert_empty cloud.machines.values.select(&:lock)
    end
  end

  def test_an_image_stays_on_which_the_disk_of_an_unknown_machine_is_based
    in_cloud do |cloud|
      cloud.hosts.each { |host| File.symlink(cloud.path(FolderCloud::FRONT_END, FolderCloud::FILES), cloud.path(host, FolderCloud::FILES)) }
      machine = cloud.machines[1]
      image = cloud.image_file(machine)
      cloud.disks.write(image, 'an image')
      cloud.disks.write(cloud.main_disk(machine), 'the disk of 1', image)
      File.utime(0, 1_700_000_000, image)
      cloud.start(machine, files: [cloud.main_disk(machine)])
      cloud.remove(machine)
      check(cloud, '--repair', 'unused-disks')
      assert_path_exists image
      # Also when nobody can see any longer that it ran.
      cloud.stop(machine)
      check(cloud, '--repair', 'unused-disks')
      assert_path_exists image
    end
  end

  def test_only_disks_of_machines_that_opennebula_had_there_are_moved
    in_cloud do |cloud|
      ours, unknown, former, strange = [3, 6, 4, 1].map { |id| cloud.machines[id] }
      [former, strange].each { |machine| cloud.disks.write("#{cloud.path('kvm3', "#{FolderCloud::LOCAL}/#{machine.id}")}/disk.0", 'old') }
      former.records.unshift(former.records.last.merge('HOSTNAME' => 'kvm3', 'DS_ID' => FolderCloud::LOCAL))
      cloud.terminate(ours)
      cloud.remove(unknown)
      finding = check(cloud)[:findings].find { |one| one[:id] == 'unused-disks' }
      assert_match(/\A4 disks of .* moves 2 of them to .*/, finding.values_at(:sentence, :advice).join(' '))
      [/belong to another cloud: 0\/1 on kvm3\./, /belong to a purged VM or another cloud: 104\/6 on kvm\d\./].each { |reason| assert_match reason, finding[:advice] }
      assert_repaired cloud, 'unused-disks'
      moved = ->(host, place) { refute_path_exists cloud.path(host, place) }
      moved.(ours.host, ours.place)
      moved.('kvm3', '0/4')
      [[unknown.host, unknown.place], ['kvm3', '0/1']].each { |host, place| assert_path_exists cloud.path(host, place) }
    end
  end

  # It ran on where OpenNebula couldn't reach it, or another cloud has given its number to a machine of its own.
  def test_disks_stay_that_were_written_after_the_end_of_their_machine
    in_cloud do |cloud|
      machine = cloud.machines[3]
      cloud.terminate(machine)
      { 86_400 => false, 0 => true }.each do |seconds, moves|
        machine.records.last['ETIME'] = Time.now.to_i - seconds
        finding = check(cloud)[:findings].first
        assert_equal ['unused-disks', moves], [finding[:id], finding[:repair].any?], finding[:advice]
      end
    end
  end

  # Both front-ends have their images on one NFS.
  def test_images_of_another_cloud_stay_where_they_are
    in_cloud do |cloud|
      cloud.objects['datastore'][1].fields['DS_MAD'] = 'fs'
      places = [FolderCloud::FILES, FolderCloud::IMAGES].map { |store| "#{store}/#{'b' * 32}" }
      ours, theirs = places.map { |place| cloud.path(FolderCloud::FRONT_END, place).tap { |file| cloud.disks.write(file, 'an image') } }
      below = cloud.path(FolderCloud::FRONT_END, "#{FolderCloud::FILES}/#{'c' * 32}")
      cloud.disks.write(below, 'a base')
      [ours, theirs, below].each { |file| File.utime(0, 1_700_000_000, file) }
      # Its machine is off, in a datastore that we don't know.
      cloud.disks.write("#{cloud.path('kvm3', '155/9')}/disk.0", 'theirs', below)
      assert_repaired cloud, 'unused-disks'
      assert_equal([false, true, true], [ours, theirs, below].map { |file| File.exist?(file) })
    end
  end

  # The images of that time are only known to people.
  def test_what_a_restored_database_lacks_is_never_moved
    in_cloud do |cloud|
      day = 86_400
      files = [3, 5].map { |days| cloud.path(FolderCloud::FRONT_END, "#{FolderCloud::FILES}/#{days.to_s * 32}").tap { |file| File.write(file, 'an image') && File.utime(0, Time.now - (days * day), file) } }
      cloud.terminate(cloud.machines[3])
      api(cloud).update('cluster', 0, Reality::MARK => Time.now.to_i - (4 * day))
      finding = check(cloud)[:findings].first
      assert_equal ['unknown-disks', 'lost', []], finding.values_at(:id, :severity, :repair)
      assert_match(/\ALeave these disks in place, because the database was restored to its state of /, finding[:advice])
      Reality.compared(api(cloud))
      assert_empty check(cloud, '--repair', 'unused-disks')[:failed]
      assert_equal [true, false], files.map { |file| File.exist?(file) }
    end
  end

  # When its backup was made, it ran.
  def test_a_machine_that_stays_off_since_a_restore_is_named_until_somebody_starts_it
    in_cloud do |cloud|
      record = cloud.machines[3].records.last.merge!('STIME' => 5, 'RSTIME' => 5)
      api(cloud).update('cluster', 0, Agreement::LeftOff::LIST => '3', Agreement::LeftOff::ENDED => Time.now.to_i)
      finding = check(cloud)[:findings].first
      assert_equal ['left-off-3', 'lost', 'If the VM should be running, start it: `npx opennebula-kubernetes one onevm resume 3`.'], finding.values_at(:id, :severity, :advice)
      record['STIME'] = Time.now.to_i + 1
      assert_empty check(cloud)[:findings]
    end
  end

  def test_a_newer_disk_is_never_replaced_by_an_old_copy
    in_cloud do |cloud|
      machine, old = two_disks(cloud)
      cloud.disks.write(cloud.main_disk(machine), 'newer of 3')
      lose_second(cloud, machine)
      finding = check(cloud, '--lock')[:findings].first
      assert_equal ['missing-disk-3', []], finding.values_at(:id, :repair)
      assert_match(/copy only this file/, finding[:advice])
      check(cloud, '--repair', 'missing-disk-3')
      assert_includes File.binread(cloud.main_disk(machine)), 'newer of 3'
      assert_path_exists "#{old}/disk.1"
    end
  end

  def test_a_missing_disk_comes_back_with_others_that_are_the_same
    in_cloud do |cloud|
      machine, = two_disks(cloud)
      machine.records.last['RSTIME'] = 0
      lose_second(cloud, machine)
      assert_repaired cloud, 'disk-elsewhere-3'
      assert_includes File.binread("#{cloud.path(machine.host, machine.place)}/disk.1"), 'second of 3'
    end
  end

  # OpenNebula reads a disk while its machine writes into an overlay.
  def test_a_disk_that_a_backup_reads_is_not_merged
    in_cloud do |cloud|
      machine = cloud.machines[1]
      Disagreements.new(cloud, Random.new(1)).put(:unmerged, machine)
      reader = "#{cloud.root(machine.host)}/proc/77"
      %w[fd fdinfo].each { |name| FileUtils.mkdir_p("#{reader}/#{name}") }
      File.write("#{reader}/cmdline", "qemu-img\0convert")
      File.write("#{reader}/fdinfo/3", "flags:\t02100000\n")
      File.symlink(File.realpath(cloud.main_disk(machine)), "#{reader}/fd/3")
      repair = -> { check(cloud, '--repair', 'unmerged-overlay-1') }
      assert_match(/is reading its disks/, repair.()[:failed].first[:reason])
      FileUtils.rm_r(reader)
      assert_repaired cloud, 'unmerged-overlay-1'
    end
  end

  # With `hidepid`, a host shows oneadmin only his own processes.
  def test_a_disk_is_not_merged_beside_a_process_that_nobody_sees
    in_cloud do |cloud|
      machine = cloud.machines[1]
      Disagreements.new(cloud, Random.new(1)).put(:restarted, machine)
      FileUtils.rm_rf("#{cloud.root(machine.host)}/proc/#{1000 + machine.id}")
      before = File.binread(cloud.main_disk(machine))
      assert_match(/oneadmin can't see QEMU's open files/, check(cloud, '--repair', 'unmerged-overlay-1')[:failed].first[:reason])
      assert_equal before, File.binread(cloud.main_disk(machine))
      # The same where OpenNebula had lost it, and an old folder is to go.
      reason = Check::HostRepair.ask(machine.host, move: [[machine.place]])
      assert_match(/a process has its files open/, reason)
    end
  end

  # Its memory goes on with the files that it had.
  def test_the_overlay_of_a_suspended_machine_stays
    in_cloud do |cloud|
      machine = cloud.machines[3]
      Disagreements.new(cloud, Random.new(1)).put(:left_overlay, machine)
      machine.become(0, MachineState::SUSPENDED)
      assert_match(/`.* onevm resume 3`, and then/, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      assert_path_exists "#{cloud.path(machine.host, machine.place)}/tmp/overlay_0.qcow2"
    end
  end

  # A migration that OpenNebula takes for failed has brought it there.
  def test_a_disk_is_not_merged_while_a_host_that_was_not_compared_may_write_to_it
    in_cloud do |cloud|
      machine, own, other = cloud.machines[6], *cloud.hosts.partition { |name| name == cloud.machines[6].host }.map(&:first)
      Disagreements.new(cloud, Random.new(1)).put(:left_overlay, machine)
      cloud.silent << other
      before = File.binread(cloud.main_disk(machine))
      repair = -> { check(cloud, '--repair', 'unmerged-overlay-6')[:failed].map { |one| one[:reason] }.first }
      assert_match(/vm6 may be running on #{other}, which doesn't respond/, repair.())
      # Somebody has put that one offline, though it runs.
      cloud.silent.clear
      cloud.objects['host'][cloud.hosts.index(other)].fields['STATE'] = HostState::OFFLINE
      cloud.start(machine, host: other)
      Check::Hypervisors.stub(:on?, true) { assert_match(/it is already running on #{other}/, repair.()) }
      assert_equal before, File.binread(cloud.main_disk(machine, own))
      cloud.stop(machine, other)
      Check::Hypervisors.stub(:on?, false) { assert_nil repair.() }
    end
  end

  # OpenNebula starts none there, and those that are there go on.
  def test_machines_on_a_disabled_host_are_compared_and_it_stays_disabled
    in_cloud do |cloud|
      machine = cloud.machines[1]
      host = cloud.objects['host'][cloud.hosts.index(machine.host)]
      host.fields['STATE'] = HostState::DISABLED
      Disagreements.new(cloud, Random.new(1)).put(:not_running, machine)
      Check::Hypervisors.stub(:on?, true) do
        assert_match(/#{machine.host} is in maintenance mode/, check(cloud, '--repair', 'not-running-1')[:failed].first[:reason])
      end
      Check::Hypervisors.stub(:on?, false) { assert_equal [machine.host], check(cloud)[:notCompared].map { |one| one[:host] } }
    end
  end

  # A copy there still has it.
  def test_a_whole_copy_stays_while_the_disk_lacks_a_snapshot
    in_cloud do |cloud|
      machine = cloud.machines[1]
      folder = cloud.path(machine.host, machine.place)
      cloud.disks.write("#{folder}/disk.0.snap/1", 'later', cloud.main_disk(machine))
      File.delete("#{folder}/disk.0")
      File.symlink('disk.0.snap/1', "#{folder}/disk.0")
      cloud.start(machine, files: ["#{folder}/disk.0.snap/1"])
      Disagreements.new(cloud, Random.new(1)).put(:old_copy, machine)
      File.delete(cloud.main_disk(machine))
      assert_equal %w[missing-base-1], check(cloud)[:findings].map { |one| one[:id] }
    end
  end

  def test_a_deleted_disk_comes_back_as_opennebula_lays_it_out
    in_cloud do |cloud|
      machine = cloud.machines[1]
      folder = cloud.path(machine.host, machine.place)
      Disagreements.new(cloud, Random.new(1)).put(:deleted, machine)
      FileUtils.rm_rf(folder)
      assert_repaired cloud, 'deleted-disk-1'
      assert_equal ['disk.0.snap/0', '.'], %w[disk.0 disk.0.snap/disk.0.snap].map { |link| File.readlink("#{folder}/#{link}") }
      assert_includes File.binread("#{folder}/disk.0"), 'the disk of 1'
      assert_empty check(cloud)[:findings]
    end
  end

  # A lock of OpenNebula stops nobody who has a login to the host.
  def test_a_person_who_starts_a_machine_meanwhile_keeps_its_disks
    in_cloud do |cloud|
      machine, here = cloud.machines[3], 'kvm1'
      machine.host, machine.seq = 'kvm2', 1
      arriving = "#{cloud.path('kvm2', machine.place)}.copy"
      PlayedProbe.meanwhile = -> { cloud.start(machine, host: here) if File.exist?(arriving) }
      told = check(cloud, '--repair', 'disk-elsewhere-3')
      assert_match(/may now be running on kvm1/, told[:failed].first[:reason])
      assert_path_exists cloud.main_disk(machine, here)
      [arriving, cloud.path('kvm2', machine.place)].each { |path| refute_path_exists path }
    ensure
      PlayedProbe.meanwhile = nil
    end
  end

  def test_nothing_is_repaired_while_the_database_is_older_than_the_cloud
    in_cloud do |cloud|
      cloud.stop(cloud.machines[2])
      cloud.leases.delete(4)
      Disagreements.new(cloud, Random.new(1)).put(:deleted, cloud.machines[1])
      api(cloud).update('cluster', 0, Reality::MARK => 1_700_000_000)
      ids = check(cloud)[:findings].reject { |one| one[:repair].empty? }.map { |one| one[:id] }
      assert_equal %w[deleted-disk-1 free-address-5-10.0.0.4 not-running-2], ids.sort
      calls = cloud.calls.size
      check(cloud, '--repair', *ids)[:failed].each { |one| assert_match(/skipped because the database was restored to its state of 2023-11-14/, one[:reason]) }
      assert_equal calls, cloud.calls.size
    end
  end

  # It ran on kvm2 last, and kvm3 still has what it wrote before.
  def test_disks_come_from_the_host_where_their_machine_ran_last
    in_cloud do |cloud|
      machine = cloud.machines[3]
      home = cloud.path(machine.host, machine.place)
      %w[kvm3 kvm2].each do |host|
        cloud.disks.write("#{home}/disk.0.snap/0", "the disk of #{host}")
        FileUtils.cp_r(home, cloud.path(host, machine.place), preserve: true)
        machine.records.unshift({ **machine.records.last, 'HOSTNAME' => host, 'ACTION' => 1 })
      end
      machine.records.sort_by! { |one| %w[kvm3 kvm2 kvm1].index(one['HOSTNAME']) }
      machine.records.last['RSTIME'] = 0
      FileUtils.rm_rf(home)
      cloud.silent << 'kvm2'
      assert_equal ['missing-disk-3', []], check(cloud)[:findings].first.values_at(:id, :repair)
      cloud.silent.clear
      assert_repaired cloud, 'disk-elsewhere-3'
      assert_includes File.binread("#{home}/disk.0"), 'the disk of kvm2'
    end
  end

  # OpenNebula had merged disk 0, and AppArmor forbade disk 1.
  def test_each_overlay_is_judged_by_its_own_disk
    in_cloud do |cloud|
      machine, = two_disks(cloud)
      folder = cloud.path(machine.host, machine.place)
      [0, 1].each { |number| cloud.disks.write("#{folder}/tmp/overlay_#{number}.qcow2", "newer of 3#{number}", "#{folder}/disk.#{number}", 1) }
      go_on_with(cloud.main_disk(machine), 500)
      assert_repaired cloud, 'unmerged-overlay-3'
      assert_includes File.binread("#{folder}/disk.1"), 'newer of 31'
      assert_includes File.binread(Dir.glob("#{folder}/unmerged-*/overlay_0.qcow2").first), 'newer of 30'
    end
  end

  # The host went off while it was merged. QEMU would have gone on with the disk only after that had got every block.
  def test_a_merge_that_was_cut_goes_on
    { 'deployment.0' => 'newer of 3', 'discard' => nil }.each do |definition, merged|
      in_cloud do |cloud|
        machine = cloud.machines[3]
        folder = cloud.path(machine.host, machine.place)
        cloud.disks.write("#{folder}/tmp/overlay_0.qcow2", 'newer of 3', cloud.main_disk(machine), 1)
        # A guest that frees blocks may have freed this one since.
        File.write("#{folder}/deployment.0", "<driver discard='unmap'/>") if definition == 'discard'
        File.utime(1, 1, "#{folder}/deployment.0")
        File.utime(Time.now + 5, Time.now + 5, cloud.main_disk(machine))
        check(cloud, '--repair', 'unmerged-overlay-3')
        assert_equal !merged.nil?, File.binread(cloud.main_disk(machine)).include?('newer of 3'), definition
      end
    end
  end

  # The host went off while it was merged, or soon after that. A merge would be right only in the first case.
  def test_what_may_be_merged_in_part_is_left_to_people
    in_cloud do |cloud|
      machine = cloud.machines[3]
      overlay = "#{cloud.path(machine.host, machine.place)}/tmp/overlay_0.qcow2"
      cloud.disks.write(overlay, 'newer of 3', cloud.main_disk(machine), 1)
      go_on_with(cloud.main_disk(machine), 5)
      told = check(cloud, '--repair', 'unmerged-overlay-3')
      assert_match(/may contain only part of .*overlay_0\.qcow2/, told[:failed].first[:reason])
      assert_path_exists overlay
      assert machine.lock
    end
  end

  # The front-end's clock is an hour ahead.
  def test_a_wrong_clock_keeps_nobody_from_a_merge
    in_cloud do |cloud|
      machine = cloud.machines[3]
      folder = cloud.path(machine.host, machine.place)
      cloud.disks.write("#{folder}/tmp/overlay_0.qcow2", 'newer of 3', cloud.main_disk(machine), 1)
      machine.records.last['RSTIME'] = Time.now.to_i + 3600
      assert_repaired cloud, 'unmerged-overlay-3'
      assert_includes File.binread(cloud.main_disk(machine)), 'newer of 3'
    end
  end

  def test_one_repair_at_a_time_works_on_a_host
    in_cloud do |cloud|
      machine = cloud.machines[3]
      cloud.disks.write("#{cloud.path(machine.host, machine.place)}/tmp/overlay_0.qcow2", 'newer of 3', cloud.main_disk(machine), 1)
      File.open(cloud.path(machine.host, '.repair'), File::RDWR | File::CREAT) do |lock|
        lock.flock(File::LOCK_EX)
        assert_match(/another repair is in progress on the host/, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      end
      assert_repaired cloud, 'unmerged-overlay-3'
    end
  end

  def test_a_cut_migration_goes_back_to_the_whole_disks
    in_cloud do |cloud|
      machine = cloud.machines[3]
      whole, part = cloud.path(machine.host, machine.place), cloud.path('kvm2', machine.place)
      FileUtils.cp_r(whole, part, preserve: true)
      File.truncate("#{part}/disk.0.snap/0", 1000)
      machine.records << { **machine.records.last, 'SEQ' => 1, 'HOSTNAME' => 'kvm2', 'RSTIME' => 0 }
      machine.become(44)
      cloud.silent << 'kvm1'
      assert_match(/\ADon't start or delete the VM until .* has checked kvm1 again/, check(cloud)[:findings].first[:advice])
      cloud.silent.clear
      finding = check(cloud, '--lock')[:findings].first
      assert_match(/rolls it back to kvm1\. Never run `onevm recover --success 3`/, finding[:advice])
      assert_repaired cloud, 'disk-elsewhere-3'
      assert_includes cloud.calls, ['vm.recover', 3, 0]
      assert_includes File.binread("#{whole}/disk.0"), 'the disk of 3'
    end
  end

  # Only system datastores say that hosts share them.
  def test_two_hosts_that_write_one_image_are_found
    in_cloud do |cloud|
      image = "#{FolderCloud::IMAGES}/#{'a' * 32}"
      cloud.disks.write(cloud.path('kvm1', image), 'a persistent image')
      [2, 4].each { |id| cloud.start(cloud.machines[id], files: [cloud.path(cloud.machines[id].host, image)]) }
      assert_includes sentences(cloud), 'vm2 and vm4 write to the same disk and corrupt each other\'s data.'
    end
  end

  def test_a_machine_that_writes_elsewhere_than_opennebula_believes_is_found
    in_cloud do |cloud|
      machine = cloud.machines[4]
      real = cloud.path(machine.host, "#{FolderCloud::LOCAL}/4/disk.0")
      cloud.disks.write(real, 'newer of 4')
      cloud.start(machine, files: [real])
      finding = check(cloud, '--lock')[:findings].first
      assert_equal ['other-datastore-4', 'danger', []], finding.values_at(:id, :severity, :repair)
      assert machine.lock
      refute_includes check(cloud)[:findings].map { |one| one[:kind] }, 'unused-disks'
    end
  end

  def test_a_machine_is_found_that_stands_still_after_a_failure_of_its_disk
    in_cloud do |cloud|
      cloud.start(cloud.machines[2], state: 3, reason: 5)
      assert_equal ['vm2 is paused: kvm3 couldn\'t read or write its disk.'], sentences(cloud)
      # A person has paused it.
      cloud.start(cloud.machines[2], state: 3, reason: 1)
      assert_empty sentences(cloud)
    end
  end

  def test_a_host_is_found_on_which_shared_storage_is_not_mounted
    in_cloud do |cloud|
      place = cloud.path('kvm1', FolderCloud::SHARED)
      storage = File.readlink(place)
      hidden = 'The disks of vm6 are on shared storage that kvm2 can access but kvm1 can\'t.'
      File.delete(place)
      assert_equal [hidden, 'kvm1 doesn\'t mount shared datastore 104. A VM that moves to this host won\'t find its disks.'], sentences(cloud)
      # Those who look for a machine's next host read it there.
      assert_equal ['104', nil, nil], cloud.objects['host'].values.map { |host| host.template['OTHER_STORAGE'] }
      FileUtils.mkdir_p("#{place}/77")
      assert_equal [hidden, 'kvm1 mounts different storage for shared datastore 104 than kvm2 and kvm3. A VM that moves to this host won\'t find its disks.'], sentences(cloud)
      FileUtils.rm_r(place)
      File.symlink(storage, place)
      assert_empty sentences(cloud)
      assert_equal '', cloud.objects['host'][0].template['OTHER_STORAGE'].to_s
    end
  end

  def test_machines_may_share_an_image_that_is_made_for_it
    in_cloud do |cloud|
      image = "#{FolderCloud::IMAGES}/#{'a' * 32}"
      cloud.disks.write(cloud.path('kvm1', image), 'a disk of a cluster')
      cloud.add('image', 900, fields: { 'NAME' => 'quorum', 'PERSISTENT' => 1, 'DATASTORE_ID' => 1, 'SOURCE' => "/var/lib/one//datastores/#{image}", 'VMS' => { 'ID' => [2, 4] } },
                              template: { 'PERSISTENT_TYPE' => 'SHAREABLE' })
      [2, 4].each do |id|
        machine = cloud.machines[id]
        machine.template['DISK'] = [machine.template['DISK'], { 'DISK_ID' => 1, 'TYPE' => 'FILE', 'FORMAT' => 'raw', 'IMAGE_ID' => 900, 'CLONE' => 'NO' }]
        File.symlink(cloud.path(machine.host, image), "#{cloud.path(machine.host, machine.place)}/disk.1")
        cloud.start(machine, files: [cloud.main_disk(machine), cloud.path(machine.host, image)])
      end
      assert_empty sentences(cloud)
      cloud.objects['image'][900].template.clear
      assert_equal ['vm2 and vm4 write to the same disk and corrupt each other\'s data.', 'vm2 and vm4 use the same disk, image quorum.'], sentences(cloud).sort.reverse
    end
  end

  private

  # The machine has written into the disk what its overlay had in the first block, so many seconds later.
  def go_on_with(disk, seconds)
    assert system('qemu-io', '-c', 'write -q -P 66 4096 4096', disk, out: File::NULL)
    File.utime(Time.now + seconds, Time.now + seconds, disk)
  end

  def sentences(cloud)
    check(cloud)[:findings].map { |finding| finding[:sentence] }
  end

  # Machine 3 is off, has two disks, and copies of both on a former host.
  def two_disks(cloud)
    machine = cloud.machines[3]
    machine.template['DISK'] = [machine.template['DISK'], { 'DISK_ID' => 1, 'TYPE' => 'FILE', 'FORMAT' => 'qcow2' }]
    home, old = cloud.path(machine.host, machine.place), cloud.path('kvm2', machine.place)
    cloud.disks.write("#{home}/disk.1.snap/0", 'second of 3')
    File.symlink('disk.1.snap/0', "#{home}/disk.1")
    FileUtils.cp_r(home, old, preserve: true)
    [machine, old]
  end

  def lose_second(cloud, machine)
    FileUtils.rm_rf(Dir.glob("#{cloud.path(machine.host, machine.place)}/disk.1*"))
  end
end
