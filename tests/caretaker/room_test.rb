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
