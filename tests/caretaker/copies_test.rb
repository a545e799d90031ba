require_relative 'support'
Image.load('copies/machine_copies', 'copies/front_end_copies')

# The second copy of backups, while the first place or the copy answers with a part of what it has.
class CopiesTest < Minitest::Test
  DAY, DAYS = 86_400, 30
  Answer = Struct.new(:missing?, :json) do
    def success? = !missing?
    alias_method :opened?, :success?
    def locked? = false
    def other_password? = false
  end
  Store = Struct.new(:variables)

  # One of restic, by its snapshots, of which some can't be seen. All of them are old enough to go.
  class Repository
    attr_reader :forgotten
    attr_accessor :hidden, :there

    def initialize(*ids, there: true)
      @all, @hidden, @forgotten, @there = ids.map { |id| snapshot(id) }, [], [], there
    end

    def snapshot(id, tags = []) = { 'id' => id * 8, 'time' => Time.at(0).utc.iso8601, 'tags' => tags }
    def snapshots(**) = @all.reject { |one| hidden.include?(one['id'][0, 8]) }
    def ids = @all.map { |one| one['id'][0, 8] }
    def open(*) = Answer.new(!there, [{ 'current' => true, 'id' => '0' }])
    def must_open(_) = nil
    def store = Store.new({})
    def address = 'first'
    def password = 'a'
    def to_s = 'copies'

    def must(_failure, word, *words, input: nil, **)
      case word
      when 'init' then @there = true
      when 'copy' then words.drop(2).each { |id| @all << snapshot(id[0, 8]) }
      when 'forget' then words.each { |id| @forgotten << id[0, 8] } && @all.reject! { |one| words.include?(one['id']) }
      when 'backup' then keep(input, words[words.index('--tag') + 1].split(','))
      when 'dump' then Answer.new(false, JSON.parse(@texts.fetch(words.first)))
      end
    end

    private

    def keep(text, tags)
      id = format('%08x', (@texts ||= {}).size)
      @all << snapshot(id, tags)
      @texts[id * 8] = text
    end
  end

  def setup
    @newest, @all = Time.now.to_i - 1000, %w[aaaaaaaa bbbbbbbb cccccccc]
    @first, @copy = Repository.new(*@all), Repository.new
  end

  def opened(cloud = 'one', last = nil) = Copies::Copy.new(@copy, nil, DAYS, cloud).tap { |copy| copy.open(nil, last) }

  # A run, of which the backups with these IDs are known to OpenNebula, the oldest first. The others were deleted, unless they are LEFT.
  def copy(*known, cloud: 'one', left: known)
    @first.hidden = @all - left
    backups = known.map { |id| { 'machine' => 7, 'time' => @newest + id.ord, 'repository' => 'job_100', 'snapshots' => [id], 'name' => 'web', 'here' => true } }
    Copies::MachineCopies.new(opened(cloud), backups, DAYS, cloud).run(->(_) { @first })
  end

  # Backups that were deleted in the first place, with the days since then, in the list of a cloud.
  def gone(cloud = 'one') = opened(cloud).catalogs.fetch(cloud).select { |backup| backup['gone'] }.to_h { |one| [one['snapshots'].first[0, 8], (Time.now.to_i - one['gone']) / DAY] }

  def let_pass(days, cloud = 'one')
    copy = opened(cloud)
    copy.catalog = copy.catalogs.fetch(cloud).each { |backup| backup['gone'] &&= backup['gone'] - (days * DAY) }
  end

  def lost = @copy.forgotten & @all

  def test_copies_stay_for_the_promised_days_after_their_backups
    assert_empty copy('aaaaaaaa', 'bbbbbbbb', 'cccccccc')
    assert_empty copy('bbbbbbbb', 'cccccccc')
    assert_empty lost
    let_pass(DAYS + 1)
    assert_empty copy('bbbbbbbb', 'cccccccc')
    assert_equal ['aaaaaaaa'], lost
  end

  def test_the_days_also_begin_for_a_backup_at_the_end_of_the_list
    copy('aaaaaaaa', 'bbbbbbbb')
    copy('aaaaaaaa')
    assert_equal({ 'bbbbbbbb' => 0 }, gone)
  end

  def test_no_copy_goes_before_its_time_because_of_a_wrong_clock
    copy('aaaaaaaa', 'bbbbbbbb', 'cccccccc')
    # The clock is a year behind: a note of now would end too soon.
    @newest += 365 * DAY
    _, said = capture_io { copy('bbbbbbbb', 'cccccccc') }
    assert_match(/old backups are kept in the secondary repository because the newest backup is from .* correct the clock/, said)
    assert_empty gone
    @newest -= 365 * DAY
    copy('bbbbbbbb', 'cccccccc')
    # It is a year ahead.
    @newest -= 365 * DAY
    let_pass(365)
    capture_io { copy('bbbbbbbb', 'cccccccc') }
    assert_empty lost
  end

  def test_a_backup_that_a_restored_database_lacks_is_not_gone
    copy(*@all)
    copy('aaaaaaaa', 'bbbbbbbb', left: @all)
    assert_empty gone
  end

  # Both have a machine 7, and neither knows the backups of the other one.
  def test_two_clouds_in_one_place_keep_what_the_other_has
    copy('aaaaaaaa')
    copy('bbbbbbbb', cloud: 'two')
    assert_equal([%w[aaaaaaaa], %w[bbbbbbbb]], %w[one two].map { |cloud| opened.catalogs[cloud].flat_map { |backup| backup['snapshots'].map { |id| id[0, 8] } } })
    copy('aaaaaaaa', 'cccccccc')
    assert_empty gone
    assert_empty lost
  end

  def test_the_list_of_an_earlier_release_goes_on
    copy('aaaaaaaa', 'bbbbbbbb', cloud: nil)
    copy('bbbbbbbb')
    assert_equal({ 'aaaaaaaa' => 0 }, gone)
    assert_empty lost
  end

  # Such as a folder that isn't mounted.
  def test_a_repository_that_has_disappeared_is_not_made_anew
    @copy.there = false
    refused = assert_raises(Problem) { opened('one', '2026-01-01T00:00:00Z') }
    assert_match(/copies has disappeared, although backups were replicated to it at 2026-01-01T00:00:00Z: restore it/, refused.message)
    refute @copy.there
    opened
    assert @copy.there
  end

  # restic says so, and ends well all the same.
  def test_nothing_goes_while_some_snapshots_cannot_be_read
    repository = Restic::Repository.new(Restic::Folder.new({ 'path' => '/copies' }, Image::ROOT, ''), 'a')
    answer = Restic::Answer.new('[]', "could not load snapshot 44d29468: invalid data returned\n", Struct.new(:success?).new(true))
    repository.define_singleton_method(:ask) { |*| answer }
    assert_empty repository.snapshots
    refused = assert_raises(Problem) { repository.snapshots(all: true) }
    assert_match(/can't be read completely: could not load snapshot 44d29468/, refused.message)
  end

  def test_no_lock_goes_by_a_clock_that_is_ahead
    [false, true].each do |ahead|
      repository, asked = Restic::Repository.new(Restic::Folder.new({ 'path' => '/copies' }, Image::ROOT, ''), 'a', patience: 1), []
      repository.define_singleton_method(:sleep) { |_| nil }
      repository.define_singleton_method(:ahead?) { ahead }
      repository.define_singleton_method(:ask) do |words, *|
        asked << words.last
        Restic::Answer.new('', asked.size < 3 ? 'repository is already locked' : '', Struct.new(:success?).new(asked.size > 2))
      end
      capture_io { repository.run('prune') }
      assert_equal ahead ? %w[prune prune prune] : %w[prune unlock prune], asked
    end
  end

  # A bucket with two versions of a file, and their content.
  Bucket = Struct.new(:versions, :texts) do
    def name = 'copies'
    def root = 'one/'
    def client = self
    def get_object(version_id:, **) = Struct.new(:body).new(StringIO.new(texts.fetch(version_id)))
  end

  # Else a night would delete the good version for good, once its lock has ended.
  def test_a_file_that_somebody_has_written_over_is_noticed
    Image.load('copies/object_lock')
    { 'data/0a/' => true, 'index/' => true, 'locks/' => false }.each do |folder, lasts|
      path, times = "one/#{folder}#{'0a' * 32}", [Time.now - (9 * DAY), Time.now - 60]
      written = lambda do |*texts|
        versions = texts.each_with_index.map { |text, index| Restic::Bucket::Version.new(path, index.to_s, text.size, times[index], index.to_s, index == 1, false) }
        Copies::ObjectLock.new(Bucket.new(versions, texts.each_with_index.to_h { |text, index| [index.to_s, text] }), DAYS).written
      end
      assert_empty written.('pack', 'pack')
      next assert_empty(written.('pack', 'junk')) unless lasts

      %w[junk rubbish].each { |text| assert_match(/1 files of the secondary repository in .* were deleted or modified/, assert_raises(Problem) { written.('pack', text) }.message) }
    end
  end

  def test_a_list_from_the_future_hides_no_newer_one
    snapshots = { 'right' => Time.now, 'future' => Time.now + DAY }.map { |id, time| { 'id' => id, 'time' => time.utc.iso8601, 'tags' => ['catalog'] } }
    @copy.define_singleton_method(:snapshots) { |**| snapshots }
    assert_equal 'right', opened.snapshots('catalog').keys.last
  end

  # Both are called "one" in a namespace "one", and who restores would get the newest.
  def test_two_clouds_of_one_name_have_no_copies_in_one_place
    backup = ->(id, cloud, days) { { 'id' => id, 'time' => (Time.now - (days * DAY)).utc.iso8601, 'hostname' => 'one', 'tags' => ['front-end', cloud] } }
    @first.define_singleton_method(:snapshots) { |**| [backup.('new', 'cloud-b', 0)] }
    run = lambda do |days|
      @copy.define_singleton_method(:snapshots) { |**| [backup.('old', 'cloud-a', days)] }
      Copies::FrontEndCopies.new(opened, 'one').run(-> { @first })
    end
    assert_match(/another front-end replicates to the same repository under the name one/, assert_raises(Problem) { run.(1) }.message)
    # That one has been given up.
    assert_empty run.(9)
  end

  # After a lost cluster has come back, both make backups under one name.
  def test_both_clusters_of_a_front_end_have_copies
    made = { 'good' => 'by-new', 'stale' => 'by-old' }.each_with_index.map do |(id, tag), minutes|
      { 'id' => id, 'time' => (Time.now - 3600 + (60 * minutes)).utc.iso8601, 'hostname' => 'one', 'tags' => ['front-end', tag] }
    end
    @first.define_singleton_method(:snapshots) { |**| made }
    Copies::FrontEndCopies.new(opened, 'one').run(-> { @first })
    assert_equal %w[goodgood stalesta], @copy.ids.sort
  end

  def test_no_copy_goes_where_a_part_of_the_answer_is_missing
    copy('aaaaaaaa', 'bbbbbbbb', 'cccccccc')
    copy('bbbbbbbb', 'cccccccc')
    assert_match(/is missing the newest backups of 1 VMs, web/, copy('bbbbbbbb', 'cccccccc', left: ['bbbbbbbb']).join)
    @copy.hidden = ['bbbbbbbb']
    copy('bbbbbbbb', 'cccccccc')
    assert_empty lost
  end
end
