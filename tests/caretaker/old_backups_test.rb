require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('vm-backup/old_backups', 'vm-backup/repositories')

# Which backups of a virtual machine a night deletes.
class OldBackupsTest < Minitest::Test
  DAY, YEAR, KEEP = 86_400, 31_536_000, 3
  Answer = Struct.new(:out)

  # One of restic, as far as old backups are deleted.
  class Repository
    attr_reader :snapshots, :asked

    def initialize
      @snapshots, @asked = [], []
    end

    def add(number, time, host = 'kvm1')
      @snapshots << { 'id' => format('%08x', number) * 8, 'time' => Time.at(time).utc.iso8601, 'tags' => %w[one-7], 'hostname' => host }
    end

    # On a full volume, it can't write the lock that it needs.
    def must(failure, word, *ids)
      raise Problem, "#{failure}: no space left on device" if @full&.call

      @asked << [word, *ids]
      @snapshots.reject! { |one| ids.include?(one['id']) } if word == 'forget'
      Answer.new('')
    end

    def fill(&full) = @full = full
    def locks = []
    def to_s = 'job_100'
  end

  def setup
    @oned, @repository, @place = PlayedOned.new, Repository.new, 101
    @cloud = Cloud.new(@oned)
    @oned.add('datastore', 101, fields: { 'UID' => 0, 'NAME' => 'saved' }, template: { 'MANAGED_BY' => Cloud::MARK })
    @oned.add_machine(7, 'web', host: nil, state: 8)
    repository = @repository
    VmBackup::Datastore.define_singleton_method(:repository) { |*| repository }
  end

  # A backup that is made when the clock says this, with a night's end. The block may lose something before that.
  def night(number, clock)
    @repository.add(number, clock)
    @oned.add('image', number, fields: { 'UID' => 0, 'NAME' => "7 #{number}", 'TYPE' => 6, 'STATE' => 1, 'DATASTORE_ID' => 101, 'REGTIME' => clock, 'VMS' => { 'ID' => [7] },
                                         'SOURCE' => format('%08x', number) }, template: { 'BACKUP_JOB_ID' => 100 })
    yield if block_given?
    reasons = nil
    @said, = capture_io { reasons = VmBackup::OldBackups.new(@cloud, keep: KEEP, jobs: [100], datastore: @place).delete([[101, 'job_100']]) }
    reasons
  end

  def left
    assert_equal @oned.objects['image'].keys.sort, @repository.snapshots.map { |one| one['id'][0, 8].to_i(16) }.sort
    @oned.objects['image'].keys.sort
  end

  def test_the_newest_stay_whatever_the_clock_has_said
    random = Random.new(3)
    now = Time.now.to_i
    20.times do
      setup
      1.upto(9) do |number|
        night(number, now + (number * DAY) + [0, 0, YEAR, -YEAR, -now].sample(random: random))
        assert_equal [*1..number].last(KEEP), left
        assert_equal number, VmBackup::Backups.of(@cloud).newest[7].image
      end
    end
  end

  def test_the_last_good_one_stays_while_newer_ones_are_missing
    now = Time.now.to_i
    1.upto(KEEP) { |number| night(number, now + number) }
    reasons = night(4, now + 4) { @repository.snapshots.reject! { |one| one['id'].start_with?('00000003') } }
    assert_match(/skipped because the newer backups of VM 7 are missing from their repository/, reasons.values.join)
    assert_equal [1, 2, 3, 4], @oned.objects['image'].keys.sort
    assert_equal 3, @repository.snapshots.size
  end

  # Their machine 7 is another one.
  def test_what_another_front_end_has_in_the_repository_stays
    now = Time.now.to_i
    @oned.objects['vm'][7].fields['STIME'] = now - 3600
    others, cut = [[90, now - 7200, 'kvm1'], [91, now - 60, 'kvm9'], [93, now - 50, 'kvm1']], 92
    [[cut, now - 60], *others].each { |one| @repository.add(*one) }
    # Both clouds have a kvm1.
    VmBackup::SavedMachine.define_singleton_method(:new) do |_, (id)|
      Struct.new(:description).new(Nokogiri::XML("<VM><STIME>#{id.start_with?('0000005d') ? now - 90 : now - 3600}</STIME></VM>").root)
    end
    1.upto(KEEP + 1) { |number| night(number, now + number) }
    assert_equal [2, 3, 4, 90, 91, 93], @repository.snapshots.map { |one| one['id'][0, 8].to_i(16) }.sort
    # They may belong to another front-end, now that the machine is deleted.
    @oned.objects['vm'].delete(7)
    assert_empty night(KEEP + 2, now + 9)
    assert_equal [3, 4, 5, 90, 91, 93], @repository.snapshots.map { |one| one['id'][0, 8].to_i(16) }.sort
  end

  def test_a_full_volume_gets_room_again
    volume, reserve = VmBackup::Plan::VOLUME, VmBackup::Reserve::FILE
    FileUtils.mkdir_p(volume)
    1.upto(KEEP) { |number| night(number, Time.now.to_i + number) }
    assert_equal VmBackup::Reserve::BYTES, File.size(reserve)
    @repository.fill { File.exist?(reserve) }
    assert_empty night(4, Time.now.to_i + 4)
    assert_equal [[2, 3, 4], ['prune', '--max-repack-size', '0']], [left, @repository.asked.last]
  ensure
    FileUtils.rm_rf(volume)
  end

  # The manual promises that, and somebody may have moved on to keep them.
  def test_backups_in_a_former_place_stay
    1.upto(KEEP) { |number| night(number, Time.now.to_i + number) }
    @oned.add('datastore', 102, fields: { 'UID' => 0, 'NAME' => 'new' }, template: { 'MANAGED_BY' => Cloud::MARK })
    @place = 102
    4.upto(8) { |number| night(number, Time.now.to_i + number) { @oned.objects['image'][number].fields['DATASTORE_ID'] = 102 } }
    assert_equal [1, 2, 3, 6, 7, 8], left
  end

  # Who restores the oldest one may need just that, and it takes hours.
  def test_a_backup_stays_while_somebody_restores_it
    now = Time.now.to_i
    1.upto(KEEP) { |number| night(number, now + number) }
    VmBackup::Attempt.run(@cloud) do |attempt|
      attempt.read(VmBackup::Backups.of(@cloud).first)
      night(4, now + 4)
      night(5, now + 5)
      assert_match(/being restored: images 1$/, @said)
      assert_equal [1, 3, 4, 5], left
    end
    night(6, now + 6)
    assert_equal [4, 5, 6], left
  end

  def terminate(days_ago)
    @oned.objects['vm'][7].fields.update('STATE' => 6, 'ETIME' => Time.now.to_i - (days_ago * DAY))
  end

  def expire(days)
    capture_io { assert_empty VmBackup::OldBackups.new(@cloud, keep: KEEP, jobs: [100], datastore: @place, terminated_days: days).delete }
    left
  end

  def test_backups_of_a_terminated_vm_expire_only_after_the_period
    1.upto(2) { |number| night(number, Time.now.to_i - YEAR) }
    assert_equal [1, 2], expire(1)
    terminate(30)
    assert_equal [[1, 2], [1, 2]], [expire(nil), expire(31)]
    @oned.objects['image'][1].fields['LOCK'] = { 'LOCKED' => 1 }
    assert_equal [1], expire(29)
  end

  def test_the_time_of_the_termination_outlasts_a_purge
    night(1, Time.now.to_i - YEAR)
    terminate(30)
    expire(90)
    @oned.objects['vm'].delete(7)
    assert_equal [[1], []], [expire(31), expire(29)]
  end

  def test_the_period_starts_when_a_vm_is_first_found_purged
    night(1, Time.now.to_i - YEAR)
    @oned.objects['vm'].delete(7)
    assert_equal [[1], [1]], [expire(1), expire(1)]
  end

  def test_a_recreated_vm_keeps_its_backups
    night(1, Time.now.to_i - YEAR)
    terminate(30)
    expire(90)
    @oned.objects['vm'][7].fields['STATE'] = 8
    assert_equal [1], expire(1)
  end

  def test_a_restored_database_deletes_nothing
    @cloud.update('cluster', 0, Reality::MARK => 1_700_000_000)
    1.upto(5) { |number| night(number, Time.now.to_i) }
    assert_equal [*1..5], left
    assert_match(/old backups are kept because the database was restored to its state of/, @said)
  end
end
