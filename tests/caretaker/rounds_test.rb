require_relative 'backup_cloud'

# Rounds of backups of virtual machines, and what they need in OpenNebula.
class RoundsTest < Minitest::Test
  include BackupRounds

  # What a machine has that is in somebody's own job.
  IN_JOB = '<BACKUPS><BACKUP_CONFIG><BACKUP_JOB_ID>7</BACKUP_JOB_ID></BACKUP_CONFIG></BACKUPS>'.freeze

  # From the manual's `openssl kdf`. Stored repositories need exactly this password.
  DERIVED = '8DA350607CEE7E5B27705EF111040069DFDD7417'.freeze

  def in_s3(**changes) = { **SETTINGS, s3: { **SETTINGS[:s3], **changes } }

  def test_datastore_and_job_are_made_once_and_then_left_alone
    type('settings')
    assert_equal %w[datastore.allocate backupjob.allocate], changes
    assert_equal ['restic', 'S3', 'vms', DERIVED], datastore(101).values_at('DS_MAD', 'RESTIC_BACKEND', 'RESTIC_S3_BUCKET', 'RESTIC_PASSWORD')
    assert_equal %w[0 101], template('backupjob', 100).values_at('KEEP_LAST', 'DATASTORE_ID')
    type('settings')
    assert_equal 2, changes.size
  end

  def test_a_job_without_volatile_disks_gets_them_and_begins_new_chains
    type('settings')
    template('backupjob', 100)['BACKUP_VOLATILE'] = 'NO'
    type('settings')
    assert_equal %w[YES YES], template('backupjob', 100).values_at('BACKUP_VOLATILE', 'RESET')
  end

  def test_nobody_elses_job_datastore_or_network_is_taken_whatever_is_written_there
    theirs = { 'MANAGED_BY' => 'opennebula-kubernetes', 'BACKUP_PLACE' => 's3 vms', 'BACKUP_VMS' => '' }
    kinds = %w[backupjob datastore vn]
    kinds.each { |kind| add(kind, 7, fields: { NAME: 'vm-backup', UID: '2', GID: '1', LAST_BACKUP_TIME: '0', TYPE: '3' }, template: theirs) }
    run_machine(1, 'web')
    run_round
    assert_equal true, @answer
    @oned.objects['image'].each_value { |image| image.fields['DATASTORE_ID'] = '101' }
    command('ssh', "[[ $* != *' ruby '* ]] || exec echo '#{JSON.generate(EMPTY_HOST)}'\necho its guest agent")
    type('trial', '60')
    kinds.each do |kind|
      assert_equal theirs, template(kind, 7), kind
      assert_operator @oned.objects[kind].size, :>, 1, kind
    end
    assert_match(/<NETWORK_ID>9</, @oned.calls.find { |method, *| method == 'vm.allocate' }[1])
    assert_equal %w[1 1], template('backupjob', 100).values_at('RELEASED_VMS', 'TRIAL_VM')
  end

  def test_the_secrets_that_an_earlier_release_has_stored_are_sealed
    type('settings')
    template('datastore', 101).update('RESTIC_PASSWORD' => SETTINGS[:password], 'RESTIC_S3_SECRET_ACCESS_KEY' => 'key')
    command('restic', %([[ $* != *' key list '* ]] || echo '[{"id": "0", "current": true}]'))
    assert_match(/RESTIC_PASSWORD.* of datastore 101 changed/, type('settings'))
    assert(template('datastore', 101).values_at(*Seal::ATTRIBUTES).all?(/\Asealed:/))
    assert_equal [DERIVED, 'key'], datastore(101).values_at(*Seal::ATTRIBUTES)
    refute_match(/changed/, type('settings'))
  end

  def test_machines_leave_the_job_after_a_round_unless_it_makes_increments
    run_machine(1, 'web')
    run_round
    assert_equal ['', '1'], template('backupjob', 100).values_at('BACKUP_VMS', 'RELEASED_VMS')
    @oned.objects['backupjob'][100].template['MODE'] = 'INCREMENT'
    run_round(Time.now.to_i + 86_400)
    assert_equal '1', template('backupjob', 100)['BACKUP_VMS']
  end

  def test_a_job_that_reconnects_after_the_end_of_a_round_learns_of_its_failures
    run_machine(1, 'web')
    run_round
    @oned.objects['backupjob'][100].template['FAILED_TWICE_VMS'] = '1'
    assert_match(/failed: web \(1\)/, run_round)
    assert_equal [false, 1], [@answer, changes.count('backupjob.backup')]
  end

  def test_backups_of_the_last_place_stay_when_another_one_is_declared
    type('settings')
    type('settings', settings: in_s3(bucket: 'others', prefix: 'one'))
    assert_equal(%w[vms others/one], [101, 102].map { |id| template('datastore', id)['RESTIC_S3_BUCKET'] })
    assert_equal '102', template('backupjob', 100)['DATASTORE_ID'].to_s
  end

  def test_a_bucket_is_followed_to_another_address_with_other_keys
    type('settings')
    type('settings', settings: in_s3(endpoint: 'https://new.example.net', secretAccessKey: 'new'))
    assert_equal %w[https://new.example.net new], datastore(101).values_at('RESTIC_S3_ENDPOINT', 'RESTIC_S3_SECRET_ACCESS_KEY')
    assert_equal [1, 101], @oned.objects['datastore'].keys
  end

  def test_the_datastore_of_a_volume_leads_to_that_volume
    FileUtils.mkdir_p(Image.path('/var/lib/one/datastores'))
    type('settings', settings: VOLUME)
    assert_match(%r{/vm-backup/repositories\z}, File.readlink(Image.path('/var/lib/one/datastores/101')))
    assert_equal %w[SFTP one.example.net], template('datastore', 101).values_at('RESTIC_BACKEND', 'RESTIC_SFTP_SERVER')
  end

  def test_machines_that_came_later_are_backed_up_and_none_that_says_no_has_another_job_or_cannot_be
    type('settings')
    run_machine(1, 'web')
    run_machine(2, 'db', state: 8)
    run_machine(3, 'scratch', wish: 'no')
    run_machine(4, 'asleep', state: 5)
    run_machine(5, 'other', more: IN_JOB)
    run_machine(6, 'held', more: '<LOCK><LOCKED>1</LOCKED><OWNER>2</OWNER></LOCK>')
    run_machine(7, 'novel', more: "<USER_TEMPLATE><NOTE>#{'a' * (2**20)}</NOTE></USER_TEMPLATE>")
    said = run_round
    assert_equal [true, '1,2'], [@answer, template('backupjob', 100)['RELEASED_VMS']]
    ['novel (7) can\'t be backed up: it has more than 1 MiB of attributes', 'asleep (4) can\'t be backed up: it is suspended',
     'held (6) can\'t be backed up: it is locked by user 2'].each { |text| assert_includes said, text }
  end

  # OpenNebula's driver would write into its disks, and delete files.
  def test_a_machine_that_may_run_is_not_backed_up_as_if_it_were_off
    run_machine(1, 'web')
    run_machine(2, 'db', state: 8)
    host = { **EMPTY_HOST, processes: [{ machine: 2, uuid: '', arriving: false, files: [] }] }
    command('ssh', "[[ $* != *' ruby '* ]] || exec echo '#{JSON.generate(host)}'")
    assert_match(/^failed: db \(2\): it is already running on kvm1, unknown to OpenNebula/, run_round)
    assert_equal '1', template('backupjob', 100)['RELEASED_VMS']
    command('ssh', "[[ $* != *' ruby '* ]] || exec echo '#{JSON.generate(EMPTY_HOST)}'")
    template('cluster', 0)[Reality::MARK] = MONDAY.to_s
    assert_match(/^db \(2\) can't be backed up: it may be running on another host, because the database was restored to its state of/, run_round(Time.now.to_i + 100))
    assert_equal '1', template('backupjob', 100)['RELEASED_VMS']
  end

  def test_jobs_without_machines_get_no_repository_however_many_a_user_has
    (1...40).each { |id| add('backupjob', id, fields: { NAME: "job#{id}", UID: '5', GID: '5', LAST_BACKUP_TIME: '0' }, template: { BACKUP_VMS: '99999', DATASTORE_ID: '101' }) }
    command('restic', "echo \"$*\" >>#{@bin}/calls; echo 'unable to open config file: no such file' >&2; case \"$*\" in *init*) ;; *) exit 1 ;; esac")
    type('settings')
    assert_nil @answer
    assert_equal ['job_100'], File.read("#{@bin}/calls").scan(/job_\d+/).uniq
  end

  def test_machines_come_back_that_somebody_has_put_into_his_own_job
    add('backupjob', 7, fields: { NAME: 'steal', UID: '5', GID: '2', LAST_BACKUP_TIME: '0' }, template: { BACKUP_VMS: '1,2,3' })
    run_machine(1, 'web', more: IN_JOB)
    run_machine(2, 'own', more: IN_JOB, owner: 5)
    run_machine(3, 'team', more: "#{IN_JOB}<PERMISSIONS><GROUP_M>1</GROUP_M></PERMISSIONS>")
    run_machine(4, 'db')
    assert_match(/web \(1\) was removed from backup job 7 of user 5, who isn't authorized to manage the VM/, run_round)
    assert_equal '2,3', template('backupjob', 7)['BACKUP_VMS']
  end

  def test_the_others_are_backed_up_if_somebody_takes_a_machine_at_the_last_moment
    [1, 2].each { |id| run_machine(id, "vm#{id}") }
    text = "Unable to add VM 2 to Backup Job 100. It's already in Backup Job 7"
    @oned.to_h['refusals'] << { 'method' => 'backupjob.update', 'values' => '<BACKUP_VMS>[^<]*2', 'text' => text }
    assert_match(/already in Backup Job 7/, run_round)
    assert_equal '1', template('backupjob', 100)['RELEASED_VMS']
  end

  def test_a_machine_is_named_once_that_somebody_has_taken_out_of_the_backups
    run_machine(1, 'web')
    run_machine(2, 'db')
    run_round
    run_machine(2, 'db', wish: 'NO')
    assert_includes run_round(9_999_999_999), "db (2) is no longer backed up: its template has BACKUP = \"NO\""
    refute_match(/no longer/, run_round(9_999_999_999))
  end

  def test_only_marked_machines_are_backed_up_if_that_is_declared
    run_machine(1, 'web')
    run_machine(2, 'db', wish: 'YES')
    run_round(machines: 'marked')
    assert_equal '2', template('backupjob', 100)['RELEASED_VMS']
  end

  # An error of the machine that is older than its backup says nothing.
  def test_failed_backups_are_tried_once_more_and_those_that_fail_again_are_named
    run_machine(1, 'web')
    run_machine(2, 'db', more: '<USER_TEMPLATE><ERROR>Sun Dec 20 04:05:06 2026: no disk</ERROR></USER_TEMPLATE>')
    @oned.objects['vm'][2].plays['fails'] = 'the datastore is full'
    assert_match(/^failed: db \(2\): the datastore is full/, run_round)
    assert_equal false, @answer
    assert_includes changes, 'backupjob.retry'
  end

  # Its owner has begun one before our job had the machine.
  def test_the_snapshot_that_somebodys_backup_reads_stays
    [1, 2].each do |id|
      run_machine(id, "vm#{id}")
      template('vm', id)['DISK'] = "<TYPE>RBD</TYPE><SOURCE>one/one-#{id}</SOURCE><DISK_ID>0</DISK_ID>"
    end
    machines = VmBackup::Machine.living(Cloud.new(Oned.new(port: 2633)))
    @oned.objects['vm'][2].become(69)
    command('ssh', "cat >>#{@bin}/removed")
    VmBackup::CephSnapshots.remove(machines)
    assert_equal "snap rm one/one-1@one_backup\n", File.read("#{@bin}/removed")
  end

  # The Job reads these lines.
  def test_a_name_with_line_breaks_is_one_line
    run_machine(1, "a web\nfailed: Jörg's")
    run_machine(2, "a\n\tdb", state: 5)
    @oned.objects['vm'][1].plays['fails'] = 'no room'
    said = run_round
    assert_match(/^failed: a web failed: Jörg's \(1\): no room$/, said)
    assert_match(/^a db \(2\) can't be backed up: it is suspended$/, said)
    assert_match(/^     1  a web failed: Jörg's +no backup +active$/, type('list'))
  end

  def test_nothing_is_backed_up_to_a_datastore_that_opennebula_cannot_measure
    use({ **state, room: 0 })
    run_machine(1, 'web')
    assert_match(/OpenNebula can't monitor backup datastore 101/, run_round)
    assert_equal false, @answer
  end

  def test_a_round_does_not_begin_again_when_only_its_connection_broke
    run_machine(1, 'web')
    began = Time.now.to_i - 1
    2.times { run_round(began) }
    assert_equal 1, changes.count('backupjob.backup')
  end

  def test_a_backup_is_repeated_after_a_leader_change_instead_of_waiting_for_its_timeout
    run_machine(1, 'web')
    members = Image.path('/run/one/members')
    FileUtils.mkdir_p(File.dirname(members))
    FileUtils.touch(members)
    lose_first_backup_in_election
    output = run_round
    assert_includes output, 'VM 1: the front-end restarted or changed its leader during this backup'
    assert_equal [true, 1], [@answer, @oned.objects['image'].size], output
  ensure
    FileUtils.rm_f(members)
  end

  # Else no machine would be backed up until that year comes.
  def test_a_round_begins_though_the_last_one_says_that_it_was_in_the_future
    run_machine(1, 'web')
    run_round(Time.now.to_i)
    @oned.objects['backupjob'][100].fields['LAST_BACKUP_TIME'] = (Time.now.to_i + 31_536_000).to_s
    run_round(Time.now.to_i)
    assert_equal 2, changes.count('backupjob.backup')
  end

  def test_what_cannot_be_done_is_refused_with_a_sentence
    { ['settings', { password: 'x' }] => "failed to read the settings from stdin: key not found",
      ['list', SETTINGS] => 'VM backups are not configured' }.each do |(word, settings), text|
      assert_includes type(word, settings: settings), text
      assert_equal false, @answer
    end
  end

  private

  # The first backup stays active until it is canceled, and the Raft term rises 30 seconds after its start.
  def lose_first_backup_in_election
    term = 1
    @oned.define_singleton_method(:zone_raftstatus) { "<RAFT><TERM>#{term}</TERM></RAFT>" }
    @oned.define_singleton_method(:save) do |number, id, job|
      next super(number, id, job) if term > 1

      job.fields['BACKING_UP_VMS']['ID'] << job.fields['OUTDATED_VMS']['ID'].delete(number)
      find('vm', number.to_i).become(69)
      after(30) { term += 1 }
    end
    @oned.define_singleton_method(:vm_backupcancel) do |id|
      lists = find('backupjob', 100).fields
      lists['ERROR_VMS']['ID'] << lists['BACKING_UP_VMS']['ID'].pop
      super(id)
    end
  end
end
