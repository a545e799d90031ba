require_relative 'support'

# Disks with snapshots, and images on which others are based, as OpenNebula's drivers for qcow2 lay them out. No repair may cost one of them.
class ChainsTest < Minitest::Test
  include SimulatedCloud

  CLUSTER = 65_536

  # Somebody has deleted the newest file, and the snapshots below it are there.
  def test_a_deleted_disk_comes_back_above_its_snapshots
    in_cloud do |cloud|
      cloud.machines.values_at(1, 5).each do |machine|
        folder = take_snapshots(cloud, machine, 2)
        before, whole = ["#{folder}/disk.0.snap/1", "#{folder}/disk.0"].map { |file| contents(file) }
        must_run(cloud, machine, *[2, 1, 0].map { |number| "#{folder}/disk.0.snap/#{number}" })
        lose(cloud, machine, "#{folder}/disk.0.snap/2")
        assert_repaired cloud, "deleted-disk-#{machine.id}"
        assert_equal 'disk.0.snap/2', File.readlink("#{folder}/disk.0")
        assert_equal %w[0 1 2 disk.0.snap], Dir.children("#{folder}/disk.0.snap").sort
        assert_equal [before, whole], ["#{folder}/disk.0.snap/1", "#{folder}/disk.0"].map { |file| contents(file) }
      end
    end
  end

  # QEMU still has all of them.
  def test_deleted_snapshots_come_back_with_their_disk
    in_cloud do |cloud|
      machine = cloud.machines[1]
      folder = take_snapshots(cloud, machine, 2)
      whole = [0, 1, 2].map { |number| contents("#{folder}/disk.0.snap/#{number}") }
      must_run(cloud, machine, *[2, 1, 0].map { |number| "#{folder}/disk.0.snap/#{number}" })
      lose(cloud, machine, "#{folder}/disk.0.snap/2")
      links = "#{cloud.root(machine.host)}/proc/#{1000 + machine.id}/fd"
      [11, 12].each do |number|
        file = File.readlink("#{links}/#{number}")
        File.rename(file, "#{file} (deleted)")
        File.delete("#{links}/#{number}")
        File.symlink("#{file} (deleted)", "#{links}/#{number}")
      end
      assert_repaired cloud, 'deleted-disk-1'
      assert_equal whole, [0, 1, 2].map { |number| contents("#{folder}/disk.0.snap/#{number}") }
    end
  end

  # The copy has what is in its base, too. A full datastore would stop all machines there.
  def test_a_deleted_disk_comes_back_if_there_is_room_for_all_of_it
    in_cloud do |cloud|
      machine = cloud.machines[2]
      File.write(cloud.path(machine.host, "#{FolderCloud::IMAGES}/base"), "\0" * 3_000_000, mode: 'ab')
      disk = cloud.main_disk(machine)
      File.rename(disk, gone = "#{disk} (deleted)")
      cloud.start(machine, files: [gone])
      FileUtils.cp(gone, "#{FileUtils.mkdir_p("#{cloud.root(machine.host)}/deleted").first}/one-2")
      repair = -> { check(cloud, '--repair', 'deleted-disk-2')[:failed].map { |one| one[:reason] }.first }
      playing('df' => "printf 'Avail\\n2000000\\n' && exit") { assert_match(/doesn't have \d{7} bytes of free space/, repair.call) }
      assert_nil repair.call
    end
  end

  # Somebody took its file for an old snapshot. NFS gives it another name while QEMU has it open.
  def test_a_deleted_snapshot_comes_back_below_a_disk_that_is_there
    in_cloud do |cloud|
      ['0 (deleted)', '.nfs0001'].each do |name|
        machine = cloud.machines[name.start_with?('.') ? 5 : 1]
        folder = take_snapshots(cloud, machine, 1)
        before, whole = ["#{folder}/disk.0.snap/0", "#{folder}/disk.0"].map { |file| contents(file) }
        must_run(cloud, machine, "#{folder}/disk.0.snap/1", "#{folder}/disk.0.snap/0")
        File.rename("#{folder}/disk.0.snap/0", gone = "#{folder}/disk.0.snap/#{name}")
        link = "#{cloud.root(machine.host)}/proc/#{1000 + machine.id}/fd/11"
        File.delete(link)
        File.symlink(gone, link)
        assert_repaired cloud, "deleted-disk-#{machine.id}"
        assert_equal [before, whole], ["#{folder}/disk.0.snap/0", "#{folder}/disk.0"].map { |file| contents(file) }
        assert_equal %w[0 1 disk.0.snap], Dir.children("#{folder}/disk.0.snap").sort - [name]
      end
    end
  end

  def test_an_image_stays_on_which_another_image_is_based
    in_cloud do |cloud|
      below, above, alone = %w[a b c].map { |letter| cloud.path(FolderCloud::FRONT_END, "#{FolderCloud::FILES}/#{letter * 32}") }
      [below, alone].each { |file| cloud.disks.write(file, 'a base') }
      cloud.disks.write(above, 'an image', below)
      FileUtils.mkdir("#{alone}.snap")
      image("#{alone}.snap/1", alone)
      [below, above, alone].each { |file| File.utime(0, 1_700_000_000, file) }
      cloud.add('image', 900, fields: { 'UID' => 0, 'NAME' => 'above', 'TYPE' => 0, 'PERSISTENT' => 0, 'DATASTORE_ID' => 2, 'VMS' => { 'ID' => [] },
                                        'SOURCE' => "/var/lib/one//datastores/2/#{'b' * 32}" })
      assert_repaired cloud, 'unused-disks'
      assert_equal([true, true, false], [below, above, alone].map { |file| File.exist?(file) })
      # Its snapshots go with it.
      assert_equal ['c' * 32, "#{'c' * 32}.snap"], Dir.glob("#{File.dirname(alone)}/unused-*/*").map { |file| File.basename(file) }.sort
    end
  end

  # Each file that is based on a disk changes with it.
  def test_nothing_is_merged_into_a_disk_that_another_one_needs
    in_cloud do |cloud|
      machine = cloud.machines[3]
      folder = cloud.path(machine.host, machine.place)
      cloud.disks.write("#{folder}/tmp/overlay_0.qcow2", 'newer of 3', cloud.main_disk(machine), 1)
      other = cloud.path(machine.host, "#{FolderCloud::LOCAL}/77/disk.0")
      cloud.disks.write(other, 'another machine', cloud.main_disk(machine), 2)
      before = contents(other)
      assert_match(%r{0/77/disk\.0 has the backing file 0/3/disk}, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      assert_equal before, contents(other)
      assert_path_exists "#{folder}/tmp/overlay_0.qcow2"
    end
  end

  # OpenNebula bases the new file on the old one, though QEMU has the overlay between them.
  def test_an_overlay_goes_below_a_snapshot_that_was_taken_above_it
    in_cloud do |cloud|
      machine = cloud.machines[3]
      folder = cloud.path(machine.host, machine.place)
      cloud.disks.write("#{folder}/tmp/overlay_0.qcow2", 'newer of 3', cloud.main_disk(machine), 1)
      take_snapshots(cloud, machine, 1)
      assert_repaired cloud, 'unmerged-overlay-3'
      assert_includes contents("#{folder}/disk.0"), 'newer of 3'
      assert_includes contents("#{folder}/disk.0"), 'written after snapshot 0'
    end
  end

  # A person has taken one by virsh.
  def test_an_overlay_stays_on_which_the_disk_is_based
    in_cloud do |cloud|
      machine = cloud.machines[3]
      folder = cloud.path(machine.host, machine.place)
      overlay = "#{folder}/tmp/overlay_0.qcow2"
      cloud.disks.write(overlay, 'newer of 3', cloud.main_disk(machine), 1)
      image("#{folder}/disk.0.snap/1", overlay)
      File.delete("#{folder}/disk.0")
      File.symlink('disk.0.snap/1', "#{folder}/disk.0")
      check(cloud, '--repair', 'unmerged-overlay-3')
      assert_includes contents("#{folder}/disk.0"), 'newer of 3'
    end
  end

  # QEMU had the overlay below the first snapshot's new file, which OpenNebula has based on the disk. Libvirt names the disk's link in an overlay, or
  # its file if there were snapshots since the machine's start.
  def test_an_overlay_is_merged_below_a_later_snapshot
    { 'disk.0' => 1, 'disk.0.snap/0' => 2 }.each do |base, count|
      in_cloud do |cloud|
        folder = snapshots_after_overlay(cloud, base, count)
        assert_repaired cloud, 'unmerged-overlay-3'
        assert_empty Dir.glob("#{folder}/{unmerged-*,tmp}/*"), base
        assert_includes contents("#{folder}/disk.0.snap/0"), 'newer of 3'
        ['newer of 3', *(0...count).map { |number| "written after snapshot #{number}" }].each { |text| assert_includes contents("#{folder}/disk.0"), text }
      end
    end
  end

  # The link doesn't say which file it led to before them.
  def test_an_overlay_stays_if_nobody_knows_below_which_snapshot_it_belongs
    in_cloud do |cloud|
      folder = snapshots_after_overlay(cloud, 'disk.0', 2)
      before = contents("#{folder}/disk.0")
      assert_match(/several snapshots/, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      assert_equal before, contents("#{folder}/disk.0")
      # As the reason says.
      must('qemu-img', 'rebase', '-u', '-F', 'qcow2', '-b', "#{folder}/disk.0.snap/0", "#{folder}/tmp/overlay_0.qcow2")
      assert_repaired cloud, 'unmerged-overlay-3'
      assert_includes contents("#{folder}/disk.0.snap/0"), 'newer of 3'
    end
  end

  # It has gone on without the overlay, so what it wrote above the snapshot doesn't fit to it.
  def test_an_overlay_is_kept_if_its_machine_was_started_after_a_snapshot
    %w[disk.0 disk.0.snap/0].each do |base|
      in_cloud do |cloud|
        folder = snapshots_after_overlay(cloud, base, 1)
        File.write("#{folder}/deployment.1", 'a definition')
        File.utime(Time.now + 9, Time.now + 9, "#{folder}/deployment.1")
        before = contents("#{folder}/disk.0")
        assert_repaired cloud, 'unmerged-overlay-3'
        assert_equal before, contents("#{folder}/disk.0")
        assert_includes File.binread(Dir.glob("#{folder}/unmerged-*/overlay_0.qcow2").first), 'newer of 3'
      end
    end
  end

  # Somebody has detached and attached it again meanwhile, so QEMU doesn't have the second overlay.
  def test_an_overlay_stays_that_a_running_machine_has_left
    in_cloud do |cloud|
      machine = cloud.machines[1]
      folder = cloud.path(machine.host, machine.place)
      Disagreements.new(cloud, Random.new(1)).put(:unmerged, machine)
      image("#{folder}/disk.1", "#{folder}/disk.0")
      cloud.disks.write("#{folder}/tmp/overlay_1.qcow2", 'newer of 1', "#{folder}/disk.1", 1)
      check(cloud, '--repair', 'unmerged-overlay-1')
      assert_equal ['overlay_1.qcow2'], Dir.glob("#{folder}/{tmp,unmerged-*}/*.qcow2").map { |file| File.basename(file) }
    end
  end

  private

  # Of a machine that has written for long after them, and is off now.
  def snapshots_after_overlay(cloud, base, count)
    machine = cloud.machines[3]
    folder = cloud.path(machine.host, machine.place)
    cloud.disks.write("#{folder}/tmp/overlay_0.qcow2", 'newer of 3', "#{folder}/#{base}", 1)
    take_snapshots(cloud, machine, count)
    (1..count).each { |number| File.utime(Time.now + 500, Time.now + 500, "#{folder}/disk.0.snap/#{number}") }
    folder
  end

  # As snap_create does it: each new file is based on the former one, by a path that leads through a link.
  def take_snapshots(cloud, machine, count)
    folder = cloud.path(machine.host, machine.place)
    (1..count).each do |number|
      Dir.chdir("#{folder}/disk.0.snap") { image(number.to_s, File.readlink("#{folder}/disk.0")) }
      text = "#{folder}/text"
      File.write(text, "written after snapshot #{number - 1}".ljust(4096))
      must('qemu-io', '-c', "write -s #{text} #{number * CLUSTER} 4096", "#{folder}/disk.0.snap/#{number}")
      File.delete(text, "#{folder}/disk.0")
      File.symlink("disk.0.snap/#{number}", "#{folder}/disk.0")
    end
    machine.more = "<SNAPSHOTS><DISK_ID>0</DISK_ID>#{(0...count).map { |id| "<SNAPSHOT><ID>#{id}</ID></SNAPSHOT>" }.join}</SNAPSHOTS>"
    folder
  end

  def image(path, base)
    must('qemu-img', 'create', '-q', '-f', 'qcow2', '-o', 'backing_fmt=qcow2', '-b', base, path)
  end

  # QEMU writes only the first one.
  def must_run(cloud, machine, *files)
    cloud.start(machine, files: files)
    folder = "#{cloud.root(machine.host)}/proc/#{1000 + machine.id}/fdinfo"
    (11...(10 + files.size)).each { |number| File.write("#{folder}/#{number}", "flags:\t02100000\n") }
  end

  def lose(cloud, machine, file)
    FileUtils.mkdir_p("#{cloud.root(machine.host)}/deleted")
    must('qemu-img', 'convert', '-O', 'qcow2', file, "#{cloud.root(machine.host)}/deleted/one-#{machine.id}")
    File.delete(file)
    folder = "#{cloud.root(machine.host)}/proc/#{1000 + machine.id}/fd"
    former = Dir.children(folder).sort.to_h { |number| [number, File.readlink("#{folder}/#{number}")] }
    FileUtils.rm_r(folder)
    FileUtils.mkdir(folder)
    # In each order of the folder.
    former = former.to_a.rotate(@turn = @turn.to_i + 1)
    former.each { |number, target| File.symlink(target == file ? "#{file} (deleted)" : target, "#{folder}/#{number}") }
  end

  # What a machine would read.
  def contents(path)
    Dir.mktmpdir { |folder| must('qemu-img', 'convert', '-O', 'raw', path, "#{folder}/raw") && File.binread("#{folder}/raw") }
  end

  def must(*words)
    out, status = Open3.capture2e(*words)
    status.success? ? out : raise(out)
  end
end
