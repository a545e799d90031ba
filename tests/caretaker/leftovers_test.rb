require_relative 'support'

# What people and killed programs leave behind on hypervisors, beside machines that run.
class LeftoversTest < Minitest::Test
  include SimulatedCloud

  # Any host sees them there, and not only the one where the machine ran.
  def test_disks_of_ended_machines_on_nfs_are_moved_too
    in_cloud do |cloud|
      machine = cloud.machines[4]
      refute_equal 'kvm1', machine.host
      cloud.stop(machine)
      cloud.terminate(machine)
      assert_repaired cloud, 'unused-disks'
      refute_path_exists cloud.path('kvm1', machine.place)
      assert_equal 1, Dir.glob(cloud.path('kvm1', "#{FolderCloud::SHARED}/unused-*/4")).size
    end
  end

  # By `virsh snapshot-create-as`, or by a backup in the mode SNAPSHOT that was killed.
  def test_a_machine_is_found_whose_next_start_takes_an_older_disk
    in_cloud do |cloud|
      { 'disk.s1' => 1, 'disk.0.snap/1' => 5 }.each do |name, id|
        machine = cloud.machines[id]
        machine.template['DISK']['TARGET'] = 'vda'
        file = "#{cloud.path(machine.host, machine.place)}/#{name}"
        cloud.disks.write(file, "newer of #{id}", cloud.main_disk(machine), 1)
        cloud.start(machine, files: [file])
        finding = check(cloud, '--lock')[:findings].first
        assert_equal ["older-next-time-#{id}", 'danger', []], finding.values_at(:id, :severity, :repair)
        assert_match(%r{writes to \S+/0/#{id}/#{name} on .* will use the older /\S+/disk\.0\.snap/0\. }, finding[:sentence])
        assert_match(/blockcommit one-#{id} vda --shallow --active --pivot/, finding[:advice])
        refute_nil machine.lock
        # The same while OpenNebula copies it to a replica, or merges it.
        File.rename(file, passing = "#{cloud.path(machine.host, machine.place)}/disk.0.snap/rs_tmp")
        [[passing], [file, cloud.main_disk(machine)]].each do |files|
          cloud.start(machine, files: files)
          assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
        end
        assert_nil machine.lock
      end
    end
  end

  # Somebody has left a check that copies disks for hours, and looks how it goes.
  def test_a_repair_that_goes_on_keeps_nobody_waiting
    in_cloud do |cloud|
      cloud.start(cloud.machines[2], host: 'kvm1')
      task = Check::Task.new(api(cloud), pause: 0, patience: 0)
      File.open(Check::Task::LOCK, File::RDWR | File::CREAT) do |lock|
        lock.flock(File::LOCK_EX)
        assert_equal ['running-twice-2'], task.call('check', '--lock')[:findings].map { |one| one[:id] }
        assert_nil cloud.machines[2].lock
        assert_match(/another repair is in progress/, assert_raises(Problem) { task.call('check', '--repair', 'running-twice-2') }.message)
      end
      task.call('check', '--lock')
      refute_nil cloud.machines[2].lock
    end
  end

  # Its owner could start it again after the first repair.
  def test_a_machine_stays_locked_while_another_danger_is_left
    in_cloud do |cloud|
      machine, other = cloud.machines.values_at(3, 1)
      Disagreements.new(cloud, Random.new(1)).put(:left_overlay, machine)
      other.template['DISK']['IMAGE_ID'] = 3
      cloud.images[3] << 1
      check(cloud, '--lock')
      assert_repaired cloud, 'unmerged-overlay-3'
      refute_nil machine.lock
      other.template['DISK']['IMAGE_ID'] = 1
      cloud.images[3].delete(1)
      check(cloud, '--lock')
      assert_nil machine.lock
    end
  end
end
