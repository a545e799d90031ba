require_relative 'support'

# Kinds of storage, as OpenNebula's drivers lay them out on hypervisors.
class StorageTest < Minitest::Test
  include SimulatedCloud

  CEPH, LVM = '200', '201'

  # OpenNebula calls their datastores shared, and copies the machine's folder from host to host.
  def test_hosts_with_ceph_or_lvm_lack_no_storage
    in_cloud do |cloud|
      { 1 => [CEPH, 'ceph'], 2 => [LVM, 'fs_lvm_ssh'] }.each { |id, (store, driver)| put(cloud, cloud.machines[id], store, driver) }
      assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
      assert_empty(cloud.objects['host'].values.map { |host| host.template['OTHER_STORAGE'].to_s }.reject(&:empty?))
    end
  end

  # Recovery would start no machine on those that seem to lack it.
  def test_hosts_with_a_storage_array_lack_no_storage
    in_cloud do |cloud|
      { 202 => 'netapp', 203 => 'purefa', 204 => 'a-vendor' }.each do |store, driver|
        cloud.objects['datastore'][store] = Standin::Item.new(fields: { 'TYPE' => 1, 'TM_MAD' => driver }, template: { 'SHARED' => 'YES' })
        put(cloud, cloud.machines[store - 201], store.to_s, driver)
      end
      assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
      assert_empty(cloud.objects['host'].values.map { |host| host.template['OTHER_STORAGE'].to_s }.reject(&:empty?))
    end
  end

  # OpenNebula's NFS automount leaves a datastore unmounted on every host that has deployed no VM there yet.
  def test_the_only_host_with_a_mount_is_not_the_faulty_one
    in_cloud do |cloud|
      %w[kvm1 kvm2].each { |host| File.delete(cloud.path(host, FolderCloud::SHARED)) }
      assert_equal([%w[kvm1], %w[kvm2]], check(cloud)[:findings].select { |one| one[:kind] == 'other-storage' }.map { |one| one[:hosts] })
    end
  end

  # A folder of the host, or a device.
  def test_a_disk_beside_those_on_lvm_is_not_missed
    in_cloud do |cloud|
      machine = put(cloud, cloud.machines[1], LVM, 'fs_lvm_ssh')
      cloud.volumes = " vg-one-201 lv-one-1-0 1024\n"
      machine.template['DISK'] = [machine.template['DISK'], { 'DISK_ID' => 2, 'TYPE' => 'FILESYSTEM', 'TM_MAD' => 'virtiofs' }]
      assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
      cloud.volumes = " vg-one-201 other 1024\n"
      assert_equal ['Disk 0 of vm1 is missing: vg-one-201/lv-one-1-0 doesn\'t exist.'], check(cloud)[:findings].map { |one| one[:sentence] }
    end
  end

  # Its owner could neither try again nor delete it.
  def test_a_machine_without_disks_yet_or_any_more_is_in_no_danger
    in_cloud do |cloud|
      machine = cloud.machines[1]
      cloud.stop(machine)
      FileUtils.rm_rf(cloud.path(machine.host, machine.place))
      [39, 40].each do |state|
        machine.become(state)
        assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
        assert_nil machine.lock
      end
    end
  end

  # OpenNebula knows its file before that is there.
  def test_an_image_that_is_being_made_is_not_missed
    in_cloud do |cloud|
      File.delete(cloud.image_file(cloud.machines[1]))
      cloud.objects['image'][1].fields['STATE'] = ImageState::LOCKED
      assert_empty check(cloud)[:findings].map { |one| one[:sentence] }
    end
  end

  # Such as a link from the number of a former datastore.
  def test_two_datastores_may_be_one_folder
    in_cloud do |cloud|
      cloud.hosts.each do |host|
        FileUtils.mv(cloud.path(host, FolderCloud::LOCAL), cloud.path(host, '9'))
        File.symlink('9', cloud.path(host, FolderCloud::LOCAL))
      end
      cloud.machines.values_at(1, 5).each { |machine| cloud.start(machine) }
      assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
    end
  end

  # Ceph has it like the others, and not its host.
  def test_a_machine_with_a_swap_disk_on_ceph_is_in_no_danger
    in_cloud do |cloud|
      machine = put(cloud, cloud.machines[1], CEPH, 'ceph')
      machine.template['DISK'] = [machine.template['DISK'], '<DISK_ID>2</DISK_ID><TYPE>swap</TYPE><DISK_TYPE>RBD</DISK_TYPE><POOL_NAME>one</POOL_NAME>']
      cloud.ceph = %w[one-sys-1-2]
      assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
      assert_nil machine.lock
      cloud.ceph = %w[other]
      assert_equal ['Disk 2 of vm1 is missing: one/one-sys-1-2 doesn\'t exist.'], check(cloud)[:findings].map { |one| one[:sentence] }
    end
  end

  # What a dead host has kept is hardly more than a CD of OpenNebula's.
  def test_an_old_folder_without_disks_locks_nobody
    in_cloud do |cloud|
      machine = put(cloud, cloud.machines[3], CEPH, 'ceph')
      File.write("#{FileUtils.mkdir_p(cloud.path('kvm3', machine.place)).first}/disk.1", 'an older CD')
      assert_empty check(cloud, '--lock')[:findings].map { |one| one[:sentence] }
      assert_nil machine.lock
    end
  end

  # Who believes that they are gone deletes them.
  def test_images_that_other_hosts_keep_are_not_missed
    in_cloud do |cloud|
      machine = cloud.machines[1]
      File.delete(cloud.image_file(machine))
      finding = check(cloud)[:findings].first
      assert_equal 'missing-image-1', finding[:id]
      refute_match(/delete/, finding[:advice])
      [{ 'BRIDGE_LIST' => 'kvm1 kvm2' }, { 'NFS_AUTO_ENABLE' => 'yes' }].each do |settings|
        cloud.objects['datastore'][2].template.replace(settings)
        assert_empty check(cloud)[:findings].map { |one| one[:sentence] }
      end
    end
  end

  # Its file is whole on the storage.
  def test_a_disk_whose_image_isnt_mounted_is_not_called_lost
    in_cloud do |cloud|
      machine = cloud.machines[3]
      disk = "#{cloud.path(machine.host, machine.place)}/disk.0"
      File.delete(disk)
      File.symlink("#{File.realpath(cloud.path(machine.host, FolderCloud::IMAGES))}/#{'a' * 32}.snap/0", disk)
      assert_match(%r{\ADisk 0 of vm3 is missing on kvm1\. The disk is the image /\S+/1/a{32}\. First check that its datastore is mounted on the host\.\z}, check(cloud)[:findings].first[:sentence])
    end
  end

  # Somebody has taken its storage away. The host still knows what runs there.
  def test_a_host_answers_though_a_datastore_leads_nowhere
    in_cloud do |cloud|
      File.symlink('/nowhere', cloud.path('kvm1', '150'))
      assert_empty check(cloud)[:notCompared]
      assert Check::Hypervisors.answer('kvm1').runs?(cloud.machines[6].id) == false
    end
  end

  # Storage that hangs does so for all who look at it.
  def test_a_host_says_what_runs_there_without_a_look_at_its_storage
    in_cloud do |cloud|
      looked = []
      probe = PlayedProbe.new({ 'only' => [] }, cloud.root('kvm2'))
      probe.define_singleton_method(:open_file) { |*| looked << true && nil }
      answer = Check::Answer.new(JSON.generate(probe.to_h))
      assert_equal [true, false, []], [answer.runs?(1), answer.runs?(3), looked]
    end
  end

  private

  # Its disks are on storage that is no folder.
  def put(cloud, machine, store, driver)
    former = cloud.path(machine.host, machine.place)
    machine.records.last.merge!('DS_ID' => store, 'TM_MAD' => driver)
    type = driver == 'ceph' ? 'RBD' : 'BLOCK'
    machine.template['DISK'] = { **machine.template['DISK'], 'TYPE' => type }
    home = cloud.path(machine.host, machine.place)
    FileUtils.rm_rf(former)
    FileUtils.mkdir_p(home)
    File.write("#{home}/disk.1", 'a CD of OpenNebula')
    cloud.start(machine, files: ["#{home}/disk.1"]) unless machine.state == FolderCloud::POWEROFF
    machine
  end
end
