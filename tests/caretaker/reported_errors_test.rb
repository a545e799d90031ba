require_relative 'backup_cloud'

# An error must not read as "there is nothing".
class ReportedErrorsTest < Minitest::Test
  include BackupCloud

  DENIED = 'echo "Fatal: unable to open config file: Stat: Access Denied." >&2; exit 1'.freeze
  NO_LEADER = 'Cannot process request, no leader found'.freeze

  def test_list_and_restore_name_a_repository_that_cannot_be_read
    start_restored
    command('restic', DENIED)
    assert_match(/^warning: backups made since .* may be missing: .*the object store denied access/, type('list'))
    %w[43 db].each { |vm| assert_match(/^no matching backup of .* may be missing: .*the object store denied access/, type('restore', vm)) }
  end

  def test_list_names_snapshots_that_restic_skips
    start_restored
    command('restic', %(echo 'Ignoring "5eed": failed to load snapshot 5eed: invalid data returned' >&2; echo '[]'))
    assert_match(/^warning: .*job_100 has unreadable snapshots: Ignoring/, type('list'))
  end

  def test_only_a_missing_object_does_not_exist
    refute cloud.exists?('image', 999)
    refuse('image.info', NO_LEADER)
    assert_raises(Cloud::Refusal) { cloud.exists?('image', 200) }
  end

  def test_the_history_of_a_vm_is_empty_only_if_the_vm_is_gone
    Image.load('check/stores')
    assert_empty Check::Stores.history(cloud, 999)
    refuse('vm.info', NO_LEADER)
    assert_raises(Cloud::Refusal) { Check::Stores.history(cloud, 42) }
  end

  def test_held_vms_are_not_forgotten_if_their_release_finds_no_leader
    @oned.find('cluster', 0).template.merge!('RESTORED_BACKUP' => MONDAY, 'RESTORED_MACHINES_HELD' => '42')
    refuse('vm.action', NO_LEADER)
    assert_raises(Cloud::Refusal) { Agreement::Restored.new(cloud).finish('notCompared' => [], 'findings' => []) }
    assert_equal '42', @oned.find('cluster', 0).template['RESTORED_MACHINES_HELD']
  end

  def test_a_failed_removal_of_a_ceph_snapshot_is_reported_unless_there_is_none
    vm = Struct.new(:host, :ceph_disks, :backed_up?) { def again = self }.new('kvm1', [{ image: 'one/one-7' }], false)
    command('ssh', 'while [[ $1 != kvm1 ]]; do shift; done; shift; eval "$*"')
    output = [2, 13].map do |code|
      command('rbd', "echo 'rbd: error #{code}' >&2; exit #{code}")
      capture_io { VmBackup::CephSnapshots.remove([vm]) }.join
    end
    assert_equal ['', "Ceph snapshots of failed backups can't be removed on kvm1: rbd: error 13\n"], output
  end

  private

  def cloud = Cloud.new(Oned.new(port: 2633))

  def start_restored
    begin_with do |objects|
      objects[:backupjob] = { 100 => { fields: { UID: 0, NAME: 'vm-backup' }, template: { MANAGED_BY: 'opennebula-kubernetes', DATASTORE_ID: '101' } } }
      objects[:cluster][0][:template] = { RESTORED_GAPS: "#{MONDAY + 60}-#{MONDAY + (2 * DAY)}" }
    end
  end
end
