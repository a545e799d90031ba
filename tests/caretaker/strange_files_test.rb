require 'minitest/mock'
require_relative 'support'
Image.load('check/probe')

# Users write the beginning of raw disks, and the images that they upload, so these may claim anything. Storage may fail, too.
class StrangeFilesTest < Minitest::Test
  include SimulatedCloud

  LONG, STRANGE = 'a' * 300, ["\xFF\xFE", "a\0b", '~nobody/x', '/etc/hostname/x', '/proc/self/mem', ''].freeze

  # What QEMU has at the beginning of a file that is based on another one.
  def based_on(name, offset = 20)
    ["QFI\xFB".b, 3, offset, name.bytesize].pack('a4L>Q>L>') + name.b
  end

  def test_no_user_can_keep_a_host_or_the_front_end_from_an_answer
    in_cloud do |cloud|
      machine = cloud.machines[1]
      machine.template['DISK']['FORMAT'] = 'raw'
      image = cloud.path(FolderCloud::FRONT_END, "#{FolderCloud::FILES}/#{'b' * 32}")
      former = cloud.path(machine.host, "#{FolderCloud::LOCAL}/unused-2026-01-01/77/disk.0")
      FileUtils.mkdir_p(File.dirname(former))
      [*[*STRANGE, LONG].map { |name| based_on(name) }, based_on('x', (1 << 64) - 1)].each do |text|
        [cloud.main_disk(machine), image, former].each { |file| File.binwrite(file, text) }
        told = check(cloud, '--lock')
        assert_equal [[], []], [told[:notCompared], told[:findings].map { |one| one[:sentence] }], text.inspect
      end
    end
  end

  # Who follows the reason would give that user what is on the other disk.
  def test_no_user_can_keep_others_from_a_merge
    in_cloud do |cloud|
      machine, folder = cloud.machines[3], cloud.path('kvm1', "#{FolderCloud::LOCAL}/77")
      cloud.disks.write("#{cloud.path(machine.host, machine.place)}/tmp/overlay_0.qcow2", 'newer of 3', cloud.main_disk(machine), 1)
      FileUtils.mkdir_p(folder)
      File.binwrite("#{folder}/disk.0", based_on(File.realpath(cloud.main_disk(machine))))
      definition = "<disk type='file'><source file='/var/lib/one//datastores/0/77/disk.0'/><driver name='qemu' type='%s'/></disk>"
      File.write("#{folder}/deployment.0", format(definition, 'qcow2'))
      assert_match(/0\/77\/disk\.0 has the backing file/, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      File.write("#{folder}/deployment.0", format(definition, 'raw'))
      assert_repaired cloud, 'unmerged-overlay-3'
    end
  end

  # What is below it needs room too when it is copied back.
  def test_a_disk_that_only_its_machine_still_has_open_says_on_which_file_it_is_based
    Tempfile.create('disk', binmode: true) do |file|
      file.write(based_on('/below'))
      file.flush
      File.delete(file.path)
      assert_equal '/below', Check::Probe.new({}).send(:base, "/proc/#{Process.pid}/fd/#{file.fileno}")
    end
  end

  # NFS that is mounted with "soft" gives an error while its server is down. Locked machines don't start elsewhere, either.
  def test_no_disk_is_missed_while_storage_fails
    in_cloud do |cloud|
      children = Dir.method(:children)
      failing = lambda do |folder, *more|
        folder.include?("/datastores/#{FolderCloud::SHARED}") ? raise(Errno::EIO, folder) : children.call(folder, *more)
      end
      Dir.stub(:children, failing) { assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] } }
      assert_empty cloud.machines.values.select(&:lock)
    end
  end
end
