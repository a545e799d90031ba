require_relative 'support'

# Hypervisors of which some have no room for the copies that backups make of disks.
class RoomTest < Minitest::Test
  include SimulatedCloud

  MB = 1 << 20

  # Reasons for machines whose disks take these megabytes each. A host has so many free.
  def reasons(disks, free:, source: '/dev/sda1', hosts: 1)
    in_cloud(machines: disks.size, hosts: hosts) do |cloud|
      Image.load('vm-backup/round')
      disks.each_with_index do |size, index|
        machine = cloud.machines[index + 1]
        machine.become(3)
        File.open(cloud.main_disk(machine), 'r+b') { |file| file.seek(0, IO::SEEK_END) && file.write('x' * (size * MB)) }
      end
      programs = Dir.mktmpdir('programs-', Image::ROOT)
      File.write("#{programs}/df", "#!/bin/sh\necho Filesystem Avail\ncase $* in */copies) echo '/dev/sdb1 99000000000' ;; *) echo '#{source} #{free * MB}' ;; esac\n", perm: 0o755)
      ENV['PATH'] = "#{programs}:#{ENV.fetch('PATH')}"
      VmBackup::Room.reasons(VmBackup::Machine.living(api(cloud)))
    end
  end

  def test_a_backup_begins_only_where_its_copy_fits
    assert_empty reasons([5, 5], free: 20)
    found = reasons([5, 30], free: 20)
    assert_equal [2], found.keys
    assert_match(/copies its disks on kvm1 and needs 3\d MB, but only 21 MB are free; all VMs on the host would pause/, found[2])
  end

  # OpenNebula makes two at once on a host, and five in all.
  def test_copies_that_are_made_at_the_same_time_fit_together
    assert_empty reasons([6] * 6, free: 20)
    found = reasons([6, 6, 6, 6, 15], free: 20)
    assert_equal [5], found.keys
    assert_match(/alongside another backup: free up space, or set `MAX_BACKUPS_HOST = 1`/, found[5])
    assert_equal 4, reasons([6] * 6, free: 16, hosts: 3, source: 'nas:/machines').size
  end

  # The `rbd diff` output has the format of Ceph 16.
  def test_the_exports_of_ceph_disks_count
    extents = [{ offset: 0, length: 12 * MB, exists: 'true' }, { offset: 12 * MB, length: 40 * MB, exists: 'false' }]
    in_cloud(machines: 1, hosts: 1) do |cloud|
      Image.load('vm-backup/round')
      cloud.machines[1].template['DISK'].update('TYPE' => 'RBD', 'SOURCE' => 'one/one-3', 'CLONE' => 'YES', 'CEPH_USER' => 'libvirt')
      rbd = "[[ $* == '--id libvirt diff '*' one/one-3-1-0' ]] && echo '#{JSON.generate(extents)}'; exit"
      playing('rbd' => rbd, 'df' => "echo '/dev/sda1 #{20 * MB}'; exit") do
        machines = VmBackup::Machine.living(api(cloud))
        assert_match(/needs 2\d MB, but only 21 MB are free/, VmBackup::Room.reasons(machines)[1])
        assert_empty VmBackup::Room.reasons(machines, increments: true)
      end
    end
  end

  def test_copies_may_go_to_another_disk
    file = Image.path('/var/lib/one/remotes/etc/datastore/datastore.conf')
    FileUtils.mkdir_p(File.dirname(file))
    File.write(file, "#BACKUP_BASE_PATH=\"/no\"\nBACKUP_BASE_PATH=\"/mnt/copies\"\n")
    assert_empty reasons([30], free: 20)
  ensure
    File.delete(file)
  end

  def test_a_host_that_says_nothing_of_it_keeps_nobody_from_a_backup
    assert_empty reasons([5], free: 20, source: '')
  end
end
