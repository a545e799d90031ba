require_relative 'backup_cloud'

# Mounting datastores with NFS_AUTO_ENABLE on all hosts. tests/long/cluster/storage/nfs.spec.ts runs OpenNebula's real mount script.
class NfsMountsTest < Minitest::Test
  include BackupCloud

  NFS = { NFS_AUTO_ENABLE: 'yes', NFS_AUTO_HOST: 'nfs.example.net', NFS_AUTO_PATH: '/export/disks', NFS_AUTO_OPTS: 'nfsvers=4.2,_netdev' }.freeze
  MOUNT = '101 yes nfs.example.net /export/disks nfsvers=4.2,_netdev'.freeze

  def setup
    super
    Image.load('mounts/task')
    FileUtils.rm_rf([Mounts::Task::ATTEMPTS, directory])
    FileUtils.mkdir_p(File.dirname(Mounts::NfsDatastore::DRIVER_LIBRARY))
    File.write(Mounts::NfsDatastore::DRIVER_LIBRARY, 'autonfs_mount_command() { echo "mount $*"; }')
    command('ssh', "export HOST=${*: -3:1}; echo $HOST >>#{@bin}/logins; exec bash -s")
    command('mount', "echo \"$HOST $*\" >>#{@bin}/mounts")
    command('findmnt', "grep -qs ^$HOST #{@bin}/mounts")
    use_datastore(NFS)
  end

  def test_only_enabled_hosts_of_the_datastores_clusters_mount_it
    add_host(1, cluster: 100)
    add_host(2, state: 4)
    assert_equal "kvm1: mounted NFS datastore 101\n", run_task
    assert_equal ["kvm1 #{MOUNT}"], read_lines('mounts')
  end

  def test_a_new_host_mounts_it_without_a_login_to_the_others
    run_task
    File.delete("#{@bin}/logins")
    add_host(1)
    assert_equal "kvm2: mounted NFS datastore 101\n", run_task
    assert_equal %w[kvm2], read_lines('logins').uniq
  end

  def test_a_lost_mount_is_restored_after_an_hour_and_an_existing_mount_is_left_alone
    run_task
    assert_empty(Time.stub(:now, Time.now + 3700) { run_task })
    File.delete("#{@bin}/mounts")
    assert_match(/mounted/, Time.stub(:now, Time.now + 7400) { run_task })
  end

  def test_local_files_are_not_hidden_and_the_reason_is_logged_once
    FileUtils.mkdir_p(["#{directory}/7", "#{directory}/.automounted"])
    assert_match(/\Akvm1: NFS datastore 101 can't be mounted: .*101 contains local files/, run_task)
    assert_empty run_task
    assert_empty read_lines('mounts')
    Dir.rmdir("#{directory}/7")
    assert_match(/: mounted/, run_task)
  end

  def test_the_mount_script_knows_all_automounted_datastores_without_the_cli
    add('datastore', 102, fields: { NAME: 'other', TYPE: '0', CLUSTERS: '<ID>100</ID>' }, template: NFS)
    File.write(Mounts::NfsDatastore::DRIVER_LIBRARY, "autonfs_mount_command() { onedatastore list --json >#{@bin}/pool; }")
    run_task
    assert_equal(%w[101 102], JSON.parse(File.read("#{@bin}/pool")).dig('DATASTORE_POOL', 'DATASTORE').map { |datastore| datastore['ID'] }.sort)
  end

  def test_a_failed_mount_is_reported
    command('mount', 'echo "mount.nfs: access denied by server while mounting nfs.example.net:/export/disks" >&2; exit 32')
    assert_match(/can't be mounted: .*access denied by server/, run_task)
  end

  def test_attributes_that_a_shell_would_interpret_are_rejected
    use_datastore(NFS.merge(NFS_AUTO_PATH: '/export/my disks'))
    assert_match(/NFS_AUTO_PATH is missing or contains unsupported characters/, run_task)
    assert_empty read_lines('mounts')
  end

  def test_other_datastores_are_ignored
    use_datastore(NFS.merge(NFS_AUTO_ENABLE: 'no'))
    assert_empty run_task
    assert_empty read_lines('logins')
  end

  def test_nothing_is_mounted_before_a_restored_database_is_checked
    @oned.find('cluster', 0).template['RESTORED_BACKUP'] = MONDAY
    assert_empty run_task
    assert_empty read_lines('logins')
  end

  def test_the_lease_file_is_not_created_in_the_unmounted_directory
    FileUtils.mkdir_p(directory)
    result = Command.run('sh', "#{ENV.fetch('LIBRARY')}/recovery/hypervisor-lease", 'make', "#{directory}/hypervisor-leases", 'mount')
    assert_match(/isn't mounted yet/, result.reason)
    assert_empty Dir.children(directory)
  end

  private

  def directory = Image.path('/var/lib/one/datastores/101')

  def use_datastore(template)
    add('datastore', 101, fields: { NAME: 'nfs', TYPE: '1', CLUSTERS: '<ID>0</ID>' }, template: template)
    add_host(0)
  end

  def add_host(id, cluster: 0, state: 2)
    add('host', id, fields: { NAME: "kvm#{id + 1}", STATE: state.to_s, CLUSTER_ID: cluster.to_s, VM_MAD: 'kvm' }, template: {})
  end

  def run_task = capture_io { Mounts::Task.new.call('mount') }.join

  def read_lines(name) = File.exist?("#{@bin}/#{name}") ? File.readlines("#{@bin}/#{name}", chomp: true) : []
end
