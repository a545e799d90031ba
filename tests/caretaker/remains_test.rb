require_relative 'support'
require_relative '../fixtures/in_place'

# What `check --all`, trials and restores delete, in a cloud where people use the same names.
class RemainsTest < Minitest::Test
  NAMES = %w[cloud-proof cloud-proof-0 cloud-proof-of-concept vm-backup-trial-7 vm-backup-trial-7-disk-0].freeze
  KINDS = %w[vm image template vn].freeze

  def setup
    require 'aws-sdk-s3'
    File.write(Image.path('/etc/one/oned.conf'), '')
    Image.load('proof/course', 'vm-backup/trial')
    $oned = @oned = PlayedOned.new
    Kernel.define_method(:sleep) { |seconds = 0| $oned.pass(seconds) }
    @cloud = Cloud.new(@oned)
    2.times { |number| @oned.add_host("kvm#{number}") }
  end

  # Somebody's objects with these names, and attributes that may be ours. Each third machine has ended, and has a backup.
  def look_alikes(template = {})
    NAMES.each_with_index do |name, number|
      fields = { 'UID' => 0, 'GID' => 0, 'NAME' => name, 'STATE' => 1, 'TYPE' => 0, 'VMS' => '' }
      %w[image template vn].each { |kind| @oned.add(kind, 100 + number, fields: fields.dup, template: template.dup) }
      @oned.add_machine(100 + number, name, host: 0, state: number % 3 == 2 ? 6 : 3, notes: template.dup)
      @oned.add('image', 200 + number, fields: { **fields, 'TYPE' => 6, 'DATASTORE_ID' => 1, 'VMS' => { 'ID' => [100 + number] } })
    end
  end

  def there
    KINDS.to_h { |kind| [kind, @oned.objects[kind].reject { |_, one| kind == 'vm' && one.state == 6 }.keys.sort] }
  end

  def prove
    capture_io { Proof::Course.new(@cloud, simulated: true).run }
  end

  def try
    job = Struct.new(:id) { def update(*) = nil }.new(@cloud.call('backupjob.allocate', Cloud.template('NAME' => 'vm-backup')))
    store = @cloud.call('datastore.allocate', Cloud.template('NAME' => 'saved', 'TYPE' => 'BACKUP_DS', 'DS_MAD' => 'restic', 'RESTIC_PASSWORD' => 'a'), Cloud::ALL)
    capture_io { VmBackup::Trial.new(@cloud, job, { 'ID' => store }, 1).run }.first
  end

  def test_what_only_has_such_a_name_stays
    look_alikes
    before = there
    prove
    try
    assert_equal before, there
  end

  # A copy of a machine or image has its attributes, but another number.
  def test_a_copy_of_what_was_ours_stays
    %w[cloud-proof cloud-proof-saved vm-backup-trial].each do |purpose|
      setup
      look_alikes('MANAGED_BY' => Cloud::MARK, **VmBackup::Remains.mark(purpose, 57))
      before = there
      prove
      try
      assert_equal before, there, purpose
    end
  end

  # What a killed run has made: its machine, image and network, also if somebody gave them other names.
  def leave(purpose)
    machine = Proof::TinyMachine.make(@cloud, purpose).id
    image = VmBackup::Remains.make(@cloud, 'image', purpose) { |mark| @cloud.call('image.allocate', Cloud.template('NAME' => purpose, **mark), 1) }
    network = VmBackup::Remains.make(@cloud, 'vn', purpose) { |mark| @cloud.call('vn.allocate', Cloud.template('NAME' => purpose, 'VN_MAD' => 'vxlan', **mark), Cloud::ALL) }
    { 'vm' => machine, 'image' => image, 'vn' => network }.each { |kind, id| @oned.objects[kind][id].fields['NAME'] = 'web' }
  end

  def test_what_a_killed_run_has_left_goes
    leave('cloud-proof')
    prove
    assert_empty there.values.flatten
    leave('vm-backup-trial')
    try
    assert_equal [0, 0], there.values_at('vm', 'image').map(&:size)
  end

  # A former machine may have had the same number. restic says "[]" where it sees only a part of the repository.
  def test_a_repository_with_backups_stays
    bin, path = Dir.mktmpdir('bin-', Image::ROOT), ENV.fetch('PATH')
    File.write("#{bin}/restic", "#!/bin/sh\necho '[]'\n", perm: 0o755)
    ENV['PATH'] = "#{bin}:#{path}"
    store = @oned.add('datastore', 101, fields: { 'UID' => 0, 'NAME' => 'saved', 'TYPE' => 3 }, template: { 'RESTIC_PASSWORD' => 'a' })
    repository = "#{VmBackup::Datastore::FOLDERS}/#{store}/42"
    FileUtils.mkdir_p("#{repository}/snapshots")
    forget = -> { Proof::SavedMachine.new(@cloud).send(:forget, store, '42') }
    File.write("#{repository}/snapshots/0a", '')
    forget.call
    assert_path_exists repository
    File.delete("#{repository}/snapshots/0a")
    forget.call
    refute_path_exists repository
  ensure
    ENV['PATH'] = path
  end

  def test_nothing_goes_while_a_restored_database_is_not_compared
    leave('cloud-proof')
    leave('vm-backup-trial')
    before = there
    @cloud.update('cluster', 0, Reality::MARK => 1_700_000_000)
    assert_match(/skipped because the database was restored to its state of 2023-11-14/, assert_raises(FinalStep::Refused) { prove }.message)
    assert_match(/restore test is skipped because the database was restored to its state of/, try)
    assert_equal before, there
  end

  # A restore that was killed, as its mark and its folder say.
  def abandon(folder: true, owner: 0, host: Socket.gethostname, token: '0a')
    FileUtils.mkdir_p("#{VmBackup::Plan::SCRATCH}/restore-#{host}-#{token}") if folder
    template = { 'RESTORE' => "unfinished #{host} #{token}" }
    @oned.add('image', fields: { 'UID' => owner, 'NAME' => 'db-disk-0', 'TYPE' => 0, 'STATE' => 1, 'VMS' => '' }, template: template)
  end

  def clean
    _, said = capture_io { VmBackup::Attempt.clean(@cloud) }
    said
  end

  def test_only_what_a_killed_restore_has_left_goes
    left = abandon
    # Any user can write that into an image, and another restore may go on elsewhere.
    others = [abandon(owner: 2), abandon(host: 'one-1'), abandon(folder: false, token: '0b')]
    clean
    assert_equal others, there['image'], "image #{left}"
    assert_equal ['one-1'], Dir["#{VmBackup::Plan::SCRATCH}/*"].map { |folder| folder[/restore-(.+)-0a/, 1] }
  ensure
    FileUtils.rm_rf(VmBackup::Plan::SCRATCH)
  end

  # Somebody who needs the disk at once takes a copy of what is there.
  def test_a_copy_of_an_unfinished_disk_stays
    FileUtils.mkdir_p("#{VmBackup::Plan::SCRATCH}/restore-#{Socket.gethostname}-0a")
    attempt = VmBackup::Attempt.new(@cloud)
    attempt.instance_variable_set(:@token, '0a')
    fields = { 'UID' => 0, 'NAME' => 'db-disk-0', 'TYPE' => 0, 'STATE' => 1, 'VMS' => '' }
    made = attempt.image(@oned.add('image', fields: fields, template: attempt.mark))
    copy = @oned.add('image', fields: fields, template: @oned.objects['image'][made].template.dup)
    clean
    assert_equal [copy], there['image']
  ensure
    FileUtils.rm_rf(VmBackup::Plan::SCRATCH)
  end

  def test_a_restored_database_keeps_them
    left = abandon
    @cloud.update('cluster', 0, Reality::MARK => 1_700_000_000)
    assert_match(/skipped because the database was restored to its state of/, clean)
    assert_equal [left], there['image']
    Reality.compared(@cloud)
    clean
    assert_empty there['image']
  ensure
    FileUtils.rm_rf(VmBackup::Plan::SCRATCH)
  end

  def test_what_a_failed_restore_cannot_delete_goes_with_the_next
    made = nil
    assert_raises(Problem) do
      capture_io do
        VmBackup::Attempt.run(@cloud) do |attempt|
          made = attempt.image(@oned.add('image', fields: { 'UID' => 0, 'NAME' => 'web', 'TYPE' => 0, 'STATE' => 1, 'VMS' => '', 'LOCK' => { 'LOCKED' => 1 } }, template: attempt.mark))
          raise Problem, 'no room'
        end
      end
    end
    assert_equal [made], there['image']
    @cloud.call('image.unlock', made)
    clean
    assert_empty there['image']
  end
end
