require_relative 'backup_cloud'

# Repositories of virtual machines' backups, and what is deleted there.
class RepositoriesTest < Minitest::Test
  include BackupRounds

  MISSING = 'Fatal: unable to open config file: no such file or directory'.freeze

  # restic writes down what it is asked for. It knows the snapshots with these IDs.
  def know(*ids, missing: false)
    list = JSON.generate(ids.map { |id| { id: id, time: '2026-01-01T00:00:00Z' } })
    command('restic', "echo \"$*\" | sed -E 's/.*--repo [^ ]+ //' >>#{@bin}/asked\ncase \" $* \" in\n" \
                      "*' cat config '*) #{missing ? "echo '#{MISSING}' >&2; exit 1" : ':'} ;;\n*' snapshots '*) echo '#{list}' ;;\nesac")
  end

  def asked = File.read("#{@bin}/asked")

  def keep(id, machine, source: nil, time: 1, more: '')
    add('image', id, fields: { TYPE: '6', STATE: '1', DATASTORE_ID: '101', SIZE: '1', REGTIME: time.to_s, VMS: "<ID>#{machine}</ID>", SOURCE: source },
                     template: { BACKUP_JOB_ID: '100' }, more: more)
  end

  # A chain of increments, one a night.
  def chain(id, name, size, first)
    increments = Array.new(size) { |number| "<INCREMENT><ID>#{number}</ID><DATE>#{MONDAY + ((first + number) * DAY)}</DATE><SIZE>1</SIZE><SOURCE>#{name}#{number}</SOURCE></INCREMENT>" }
    keep(id, 1, more: "<BACKUP_INCREMENTS>#{increments.join}</BACKUP_INCREMENTS>")
  end

  def round(last = 7) = type('run', '1', settings: { **VOLUME, keepLast: last })

  def test_a_repository_is_made_before_the_first_backup_and_never_where_backups_should_be
    know(missing: true)
    type('settings', settings: VOLUME)
    assert_match(/^cat config --no-lock\ninit\n/, asked)
    File.delete("#{@bin}/asked")
    keep(200, 1, source: '5eed0000')
    assert_match(/job_100 of datastore 101 can't be opened: unable to open config file/, round)
    refute_match(/init/, asked)
  end

  # After a break-in, the former key no longer works.
  def test_the_key_of_a_bucket_and_the_password_change_together
    type('settings')
    keep(200, 1, source: '5eed0000')
    keys = '[{"id": "0", "current": true}]'
    command('restic', "[[ $AWS_ACCESS_KEY_ID == new ]] || { echo 'Fatal: denied' >&2; exit 1; }\n[[ $* != *' key list '* ]] || echo '#{keys}'")
    said = type('settings', settings: { **SETTINGS, password: 'another-password', s3: { **SETTINGS[:s3], accessKeyId: 'new' } })
    assert_match(/RESTIC_PASSWORD.*of datastore 101 changed/, said)
    assert_equal VmBackup::Plan.derive_password('another-password'), datastore(101)['RESTIC_PASSWORD']
  end

  def test_a_chain_of_increments_goes_once_the_next_one_has_enough_backups
    type('settings', settings: VOLUME)
    chain(301, 'aaaaaaa', 7, 0)
    chain(302, 'bbbbbbb', 6, 7)
    know('aaaaaaa000', 'aaaaaaa600', *Array.new(7) { |number| "bbbbbbb#{number}00" })
    round
    refute_match(/forget/, asked)
    chain(302, 'bbbbbbb', 7, 7)
    round
    assert_includes asked, "forget aaaaaaa000 aaaaaaa600\nprune\n"
    assert_equal [302], @oned.objects['image'].keys
  end

  # OpenNebula adds increments where a chain began, whatever place is declared.
  def test_all_begin_new_chains_in_another_place_and_not_for_a_machine_that_is_gone
    type('settings', settings: VOLUME)
    know
    template('backupjob', 100)['MODE'] = 'INCREMENT'
    run_machine(2, 'db')
    chain(301, 'aaaaaaa', 7, 0)
    reset = [VOLUME, VOLUME, SETTINGS, SETTINGS].map do |settings|
      type('run', (Time.now.to_i + 100).to_s, settings: settings)
      template('backupjob', 100)['RESET']
    end
    assert_equal %w[NO NO YES NO], reset
  end

  def test_the_data_of_a_locked_backup_stays_and_the_others_go_though_one_cannot_be_deleted
    type('settings', settings: VOLUME)
    [1, 2, 3].each do |machine|
      [1, 2].each do |time|
        id = (machine * 100) + time
        keep(id, machine, source: "aaaaa#{id}", time: time, more: id == 101 ? '<LOCK><LOCKED>1</LOCKED></LOCK>' : '')
      end
    end
    know(*@oned.objects['image'].keys.map { |id| "aaaaa#{id}ff" })
    @oned.to_h['refusals'] << { 'method' => 'image.delete', 'values' => '^201', 'text' => 'IMAGE is in use' }
    said = round(1)
    assert_match(/kept because they are locked or being restored: images 101.*in use/m, said)
    assert_includes asked, "forget aaaaa201ff aaaaa301ff\nprune\n"
    assert_equal [101, 102, 201, 202, 302], @oned.objects['image'].keys
  end

  def test_machines_with_a_shared_file_system_are_left_out
    { 1 => 'FS', 2 => 'FILESYSTEM' }.each do |id, type|
      run_machine(id, type.downcase)
      @oned.objects['vm'][id].template['DISK'] = "<TYPE>#{type}</TYPE>"
    end
    assert_match(/filesystem \(2\) can't be backed up: it has a disk of type FILESYSTEM/, round)
    assert_equal '1', template('backupjob', 100)['RELEASED_VMS']
  end
end
