require_relative 'support'

# What a machine wrote during its backup is in an overlay until somebody merges that into its disk. None of it may be lost.
class OverlaysTest < Minitest::Test
  include SimulatedCloud

  # QEMU notes in an overlay with a checkpoint that somebody has opened it, and so changes its time.
  def test_a_merge_that_was_killed_goes_on_whatever_times_the_files_have
    with_overlay do |cloud, overlay, disk|
      must('qemu-img', 'bitmap', '--add', overlay, 'one-3-0')
      playing('qemu-img' => '[[ $1 != commit ]] || { qemu-io -c quit "${@: -1}" && kill -KILL $$; }') { check(cloud, '--repair', 'unmerged-overlay-3') }
      later(disk, 500)
      assert_repaired cloud, 'unmerged-overlay-3'
      assert_includes File.binread(disk), 'newer of 3'
    end
  end

  # OpenNebula was merging it when the host lost its power. The machine had nothing to write meanwhile.
  def test_a_long_merge_that_ended_with_its_host_is_left_to_people
    with_overlay do |cloud, overlay, disk|
      time = File.mtime(overlay)
      File.truncate(overlay, 4 << 30)
      File.utime(time, time, overlay)
      # It can free blocks, so those that its disk lacks prove nothing.
      definition = "#{File.dirname(overlay, 2)}/deployment.0"
      File.write(definition, "<driver discard='unmap'/>")
      later(definition, -600)
      later(disk, 600)
      assert_match(/may contain only part of .*overlay_0\.qcow2/, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      assert_path_exists overlay
    end
  end

  # It came there while it ran, so its host has no definition of it, and the front-end's clock is ahead.
  def test_what_a_machine_wrote_after_a_live_migration_is_merged
    with_overlay do |cloud, overlay, disk|
      File.delete("#{File.dirname(overlay, 2)}/deployment.0")
      cloud.machines[3].records.last['RSTIME'] = Time.now.to_i + 3600
      assert_repaired cloud, 'unmerged-overlay-3'
      assert_includes File.binread(disk), 'newer of 3'
    end
  end

  # The machine was started twice without it, and its disk still lacks what the overlay has.
  def test_an_overlay_from_before_the_last_start_is_put_aside
    with_overlay do |cloud, overlay, disk|
      folder, day = File.dirname(overlay, 2), 86_400
      assert system('qemu-io', '-c', 'write -q -P 66 8192 4096', disk, out: File::NULL)
      [1, 2].each { |number| File.write("#{folder}/deployment.#{number}", 'a definition') }
      { 'deployment.0' => 5, 'tmp/overlay_0.qcow2' => 4, 'deployment.1' => 3, 'deployment.2' => 2 }.each { |name, days| later("#{folder}/#{name}", -days * day) }
      before = File.binread(disk)
      assert_repaired cloud, 'unmerged-overlay-3'
      assert before == File.binread(disk), 'the overlay was written into the disk'
      assert_equal 1, Dir.glob("#{folder}/unmerged-*/overlay_0.qcow2").size
    end
  end

  # Its disk is an image in another datastore.
  def test_nothing_is_merged_into_a_datastore_that_is_full
    with_overlay do |cloud, overlay, disk|
      image = cloud.path('kvm1', "#{FolderCloud::IMAGES}/#{'a' * 32}")
      FileUtils.cp(disk, image)
      link = "#{File.dirname(overlay, 2)}/disk.0"
      File.delete(link)
      File.symlink(image, link)
      must('qemu-img', 'rebase', '-u', '-F', 'qcow2', '-b', link, overlay)
      playing('df' => "[[ ${@: -1} != */#{FolderCloud::IMAGES} ]] || { printf 'Avail\\n0\\n' && exit; }") do
        assert_match(/bytes of free space/, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      end
      assert_path_exists overlay
    end
  end

  # It would start again without it.
  def test_the_overlay_of_a_machine_without_a_host_is_found_and_merged
    in_cloud do |cloud|
      { 3 => FolderCloud::FRONT_END, 6 => 'kvm1' }.each do |id, host|
        machine = cloud.machines[id]
        folder = cloud.path(host, machine.place)
        FileUtils.mv(cloud.path(machine.host, machine.place), folder) unless id == 6
        cloud.disks.write("#{folder}/tmp/overlay_0.qcow2", "newer of #{id}", "#{folder}/disk.0", 1)
        machine.become(0, MachineState::UNDEPLOYED)
        assert_repaired cloud, "unmerged-overlay-#{id}"
        assert_includes File.binread("#{folder}/disk.0"), "newer of #{id}"
      end
    end
  end

  # Libvirt hangs, and oneadmin sees only his own processes.
  def test_nothing_is_merged_where_nobody_knows_what_runs
    with_overlay do |cloud, overlay, disk|
      before = File.binread(disk)
      File.delete("#{cloud.root('kvm1')}/domstats")
      FileUtils.mkdir_p("#{cloud.root('kvm1')}/proc/self")
      reason = Check::HostRepair.ask('kvm1', merge: [[cloud.machines[3].place]])
      assert_equal [before, true], [File.binread(disk), File.exist?(overlay)], reason
    end
  end

  private

  # Machine 3 is off, on kvm1.
  def with_overlay
    in_cloud do |cloud|
      machine = cloud.machines[3]
      overlay = "#{cloud.path(machine.host, machine.place)}/tmp/overlay_0.qcow2"
      cloud.disks.write(overlay, 'newer of 3', cloud.main_disk(machine), 1)
      yield cloud, overlay, cloud.main_disk(machine)
    end
  end

  def later(file, seconds)
    File.utime(Time.now + seconds, Time.now + seconds, file)
  end

  def must(*words)
    out, status = Open3.capture2e(*words)
    raise out unless status.success?
  end
end
