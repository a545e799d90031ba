require_relative 'backup_cloud'

# A round of backups leaves out what OpenNebula refuses.
class QuotasTest < Minitest::Test
  include BackupRounds

  DISKS = '<TEMPLATE><DISK><TYPE>FILE</TYPE><SIZE>100</SIZE></DISK><DISK><TYPE>swap</TYPE><SIZE>9</SIZE></DISK></TEMPLATE>'.freeze
  CHAIN = '<BACKUPS><BACKUP_CONFIG><INCREMENTAL_BACKUP_ID>9</INCREMENTAL_BACKUP_ID></BACKUP_CONFIG></BACKUPS>'.freeze

  # Each limit with what is used of it.
  def quota(datastore = 101, **limits)
    texts = limits.map { |name, (limit, used)| "<#{name}>#{limit}</#{name}><#{name}_USED>#{used}</#{name}_USED>" }
    "<DATASTORE_QUOTA><DATASTORE><ID>#{datastore}</ID>#{texts.join}</DATASTORE></DATASTORE_QUOTA>"
  end

  def test_quotas_of_owners_and_groups_count_and_the_others_are_backed_up
    all = { 'none' => '', 'room for one' => quota(IMAGES: [8, 7], SIZE: [500, 400]), 'no limit of his own' => quota(IMAGES: [-1, 99], SIZE: [-1, 99]),
            'no limit' => quota(IMAGES: [-2, 99]), 'another datastore' => quota(1, IMAGES: [1, 1]),
            'eight of eight' => quota(IMAGES: [8, 8]), 'too little space' => quota(IMAGES: [-1, 1], SIZE: [500, 401]) }
    all.each.with_index(1) do |(name, limits), id|
      run_machine(id, name, owner: 50 + id, more: DISKS)
      @oned.objects[id.even? ? 'group' : 'user'][50 + id].more = limits
    end
    run_machine(8, 'orphan', owner: 60)
    @oned.objects['user'].delete(60)
    said = run_round
    assert_equal [true, '1,2,3,4,5'], [@answer, template('backupjob', 100)['RELEASED_VMS']], said
    ["eight of eight (6) can't be backed up: it would exceed the quota of group group56, which allows 8 IMAGES in datastore 101: raise it with `onegroup quota group56`",
     "too little space (7) can't be backed up: it would exceed the quota of user user57",
     "orphan (8) can't be backed up: it belongs to the deleted user 60"].each { |text| assert_includes said, text }
  end

  def test_the_quota_for_all_counts_each_new_image_and_no_increment
    use({ **state, quotas: { user: quota(IMAGES: [2, 0]) } })
    [1, 2, 3].each { |id| run_machine(id, "vm#{id}") }
    run_machine(4, 'increment', more: CHAIN)
    run_machine(5, 'ours', owner: 0)
    run_round
    assert_equal '2,3,4,5', template('backupjob', 100)['RELEASED_VMS']
  end
end
