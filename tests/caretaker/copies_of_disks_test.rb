require_relative 'support'

# A machine's disks on several hosts. Only one copy is right, and a repair must never put that one aside.
class CopiesOfDisksTest < Minitest::Test
  include SimulatedCloud

  # OpenNebula deletes them where they came from, and lost its connection meanwhile.
  def test_a_machine_never_goes_back_to_disks_that_were_being_deleted
    in_cloud do |cloud|
      machine = cloud.machines[3]
      home = cloud.path(machine.host, machine.place)
      snapshot(home)
      move(cloud, machine, 'kvm2')
      File.delete("#{home}/disk.0.snap/0")
      machine.become(44)
      assert_equal %w[unused-disks], check(cloud)[:findings].map { |one| one[:id] }
      check(cloud, '--repair', 'disk-elsewhere-3')
      assert_empty(cloud.calls.select { |call| call.first == 'vm.recover' })
    end
  end

  # Somebody typed `onevm recover --success` after a cut migration, and the machine runs with a part of its disk.
  def test_the_whole_disk_of_a_machine_that_runs_with_a_part_of_it_stays
    in_cloud do |cloud|
      machine = cloud.machines[1]
      former = machine.host
      File.write(cloud.main_disk(machine), "\0" * 50_000, mode: 'ab')
      whole = File.size(cloud.main_disk(machine))
      move(cloud, machine, 'kvm1')
      File.truncate(cloud.main_disk(machine), whole - 40_000)
      cloud.stop(machine, former)
      cloud.start(machine)
      finding = check(cloud)[:findings].first
      assert_equal ['unused-disks', []], finding.values_at(:id, :repair)
      assert_match(/the disks in use are smaller, so they may be incomplete copies of these: 0.1 on #{former}/, finding[:advice])
      check(cloud, '--repair', 'unused-disks')
      assert_equal whole, File.size(cloud.main_disk(machine, former))
    end
  end

  # OpenNebula knows a migration there that failed, and not the later one that didn't.
  def test_disks_that_were_written_after_the_restored_backup_are_not_put_aside
    in_cloud do |cloud|
      machine = cloud.machines[3]
      place = cloud.path('kvm2', machine.place)
      FileUtils.cp_r(cloud.path(machine.host, machine.place), place, preserve: true)
      cloud.disks.write("#{place}/disk.0.snap/0", 'newest of 3')
      api(cloud).update('cluster', 0, Reality::MARK => Time.now.to_i - 3000)
      Reality.compared(api(cloud))
      machine.records.unshift({ **machine.records.last, 'HOSTNAME' => 'kvm2', 'RSTIME' => 0, 'RETIME' => 0, 'ETIME' => Time.now.to_i - 3100 })
      assert_equal %w[two-copies-3], check(cloud, '--repair', 'unused-disks')[:findings].map { |one| one[:id] }
      # Somebody has started it with the older ones all the same.
      machine.become(FolderCloud::RUNNING)
      cloud.start(machine)
      assert_match(/from a period that the restored database doesn't cover: 0.3 on kvm2/, check(cloud, '--repair', 'unused-disks')[:findings].first[:advice])
      assert_includes File.binread("#{place}/disk.0.snap/0"), 'newest of 3'
    end
  end

  # It has made a CD for its start there.
  def test_disks_come_to_where_opennebula_has_tried_to_start_their_machine
    in_cloud do |cloud|
      machine = cloud.machines[3]
      File.write("#{cloud.path(machine.host, machine.place)}/disk.1", 'a CD')
      machine.records << { **machine.records.last, 'SEQ' => 1, 'HOSTNAME' => 'kvm2', 'RSTIME' => Time.now.to_i + 5 }
      machine.become(37)
      home = FileUtils.mkdir_p(cloud.path('kvm2', machine.place)).first
      File.write("#{home}/disk.1", 'a newer CD')
      assert_repaired cloud, 'disk-elsewhere-3'
      assert_includes File.binread("#{home}/disk.0"), 'the disk of 3'
    end
  end

  # It is still in danger.
  def test_a_machine_stays_locked_if_opennebula_refuses_to_recover_it
    in_cloud do |cloud|
      machine = cloud.machines[3]
      move(cloud, machine, 'kvm2')
      FileUtils.rm_rf(cloud.path('kvm2', machine.place))
      machine.become(44)
      check(cloud, '--lock')
      cloud.define_singleton_method(:vm_recover) { |*| raise Standin::Refusal.new(:state, 'it is busy') }
      assert_match(/it is busy/, check(cloud, '--repair', 'disk-elsewhere-3')[:failed].first[:reason])
      refute_nil machine.lock
    end
  end

  private

  # As OpenNebula's driver copies the folder, before it deletes the old one.
  def move(cloud, machine, host)
    FileUtils.cp_r(cloud.path(machine.host, machine.place), cloud.path(host, machine.place), preserve: true)
    machine.records << { **machine.records.last, 'SEQ' => 1, 'HOSTNAME' => host, 'RSTIME' => machine.lcm.zero? ? 0 : Time.now.to_i - 1 }
  end

  def snapshot(folder)
    Dir.chdir("#{folder}/disk.0.snap") { system('qemu-img', 'create', '-q', '-f', 'qcow2', '-o', 'backing_fmt=qcow2', '-b', 'disk.0.snap/0', '1', exception: true) }
    File.delete("#{folder}/disk.0")
    File.symlink('disk.0.snap/1', "#{folder}/disk.0")
  end
end
