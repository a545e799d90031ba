require_relative 'support'

Image.load('admission/backups', 'identity/resigning')
require_relative '../fixtures/database_cloud'

# Which backups oned may delete after a backup. tests/long/engine/teams has the same with a real oned.
class RetentionTest < Minitest::Test
  def setup
    @cloud = DatabaseCloud.new
    @cloud.add('user', 2, GROUPS: { ID: 100 })
    @cloud.add('user', 3, GROUPS: { ID: 101 })
    @cloud.add('backupjob', 1, UID: 2, GID: 100, TEMPLATE: { KEEP_LAST: 4 })
    @cloud.add('backupjob', 2, UID: 3, GID: 101, TEMPLATE: { KEEP_LAST: 1 })
  end

  def configure(listed: 0, **configuration)
    @cloud.add('vm', 7, STATE: 3, UID: 2, GID: 100, BACKUPS: { BACKUP_CONFIG: configuration, BACKUP_IDS: { ID: listed } })
    load_backups
  end

  def load_backups = Admission::Backups.new(Admission::Machine.load(@cloud, 7))

  def find_refusal(**fields)
    configure(**fields).check
  rescue Admission::Refusal => e
    e.message
  end

  # Returns the setting with which oned gets the result of the backup.
  def finish(**configuration)
    configure(**configuration).restore_retention(&:itself)
    load_backups.keep_last
  end

  def test_refuses_a_list_with_any_other_image_than_the_vms_own_backups
    { 1 => [6, 7], 2 => [6, 8], 3 => [0, 7] }.each { |id, (type, vm)| @cloud.add('image', id, TYPE: type, VMS: { ID: vm }) }

    assert_nil find_refusal(listed: 1, INCREMENTAL_BACKUP_ID: 1)
    assert_nil find_refusal(listed: 9, INCREMENTAL_BACKUP_ID: -1)
    assert_match(/image 2 /, find_refusal(listed: 2))
    assert_match(/image 3 /, find_refusal(listed: 3))
    assert_match(/image 2 /, find_refusal(listed: 1, INCREMENTAL_BACKUP_ID: 2))
  end

  def test_refuses_a_strangers_job_but_not_the_owners
    assert_nil find_refusal(BACKUP_JOB_ID: 1)
    assert_match(/Remove the VM from backup job 2/, find_refusal(BACKUP_JOB_ID: 2))
  end

  def test_keeps_as_many_backups_as_the_owner_or_the_owners_job_has_asked_for
    assert_equal [0, 0], [finish(KEEP_LAST: 1), finish(KEEP_LAST: 1, BACKUP_JOB_ID: 2)]
    configure(KEEP_LAST: 3).record_retention

    assert_equal([3, 3, 5, 0], [1, 3, 5, 0].map { |count| finish(KEEP_LAST: count) })
    assert_equal [4, 4], [finish(KEEP_LAST: 4, BACKUP_JOB_ID: 1), finish(KEEP_LAST: 1, BACKUP_JOB_ID: 1)]
  end

  def test_trusts_the_setting_of_an_earlier_release_once
    configure(KEEP_LAST: 3)
    Identity::Resigning.new(@cloud).run
    configure(KEEP_LAST: 1)
    File.write("#{Key::HOME}/.ssh/id_rsa", 'rotated')
    capture_io { Identity::Resigning.new(@cloud).run }

    assert_equal 3, finish(KEEP_LAST: 1)
  end
end

# The validation that oned's preloaded library adds.
class DocumentValidationTest < Minitest::Test
  LIST = '<BACKUPS><BACKUP_IDS></BACKUP_IDS></BACKUPS>'.freeze

  def test_accepts_a_users_text_but_no_second_list
    program = "#{Image::ROOT}/tmp/validate"
    source = "#include \"#{ENV.fetch('LIBRARY')}/admission/documents.c\"\nint main(int count, char **words) { return is_ambiguous(words[count - 1]); }"
    assert_predicate Open3.capture2('cc', '-Wall', '-Werror', '-x', 'c', '-o', program, '-', stdin_data: source).last, :success?
    valid = ->(part) { system(program, "<VM><ID>7</ID><LOCK/>#{part}#{LIST}</VM>") }

    assert_equal [true, true], ['', "<USER_TEMPLATE><BACKUPS><![CDATA[#{LIST} <!-- a='b' -->]]></BACKUPS></USER_TEMPLATE>"].map(&valid)
    assert_equal [false] * 5, [LIST, '<BACKUPS />', '<!-- -->', '<?canary?>', '<A b="c"/>'].map(&valid)
  end
end
