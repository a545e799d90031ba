require_relative 'support'
Image.load('migration/volume')

# Which files a rollback returns to a server, with real directories on both sides.
class MigrationFilesTest < Minitest::Test
  SOURCE = { 'fence' => 'migration-1', 'member' => -1 }.freeze
  NAMES = ['abc', '#x', "line\nbreak", 'größe', '7/disk.0.snap/0'].freeze

  def setup
    @root = Dir.mktmpdir('migration', Image::MEMORY)
    @pod = "#{@root}/datastores/1"
    @server = "#{@root}/server"
    @clock = 1000
    NAMES.each { |name| write(@server, name, 'cutover') && copy(@server, @pod, name) }
    volume.seal(describe_server)
    write(@root, '.opennebula-kubernetes/restored', 'latest of migration-1')
  end

  def teardown = FileUtils.rm_rf(@root)

  def test_no_sequence_of_writes_and_interrupted_copies_loses_a_change
    (1..Integer(ENV.fetch('SEEDS', 60))).each do |seed|
      teardown && setup
      # A cutover of an earlier release has no baseline.
      File.delete("#{@root}/.migration/baseline") if seed.even?
      random = Random.new(seed)
      changes = { @pod => {}, @server => {} }
      6.times do |round|
        side, name = [changes.keys, [*NAMES, 'new']].map { |list| list.sample(random: random) }
        write(side, name, changes[side][name] = "write #{round}")
        assert_equal changes.values.map(&:keys).reduce(:&).size, push { random.rand < 0.5 }.size, "seed #{seed}"
      end
      expected = push { true }.empty? ? changes.values.reduce(:merge) : changes[@server]
      expected.each { |name, text| assert_equal text, File.read("#{@server}/#{name}"), "seed #{seed}" }
    end
  end

  def test_a_conflict_names_its_file_until_one_copy_is_moved_away
    [@pod, @server].product(%w[größe .monitor]) { |side, name| write(side, name, side) }
    assert_equal(['größe'], compare[:problems].map { |problem| problem[%r{/1/(\S+)}, 1] })
    File.delete("#{@server}/größe")
    assert_empty(push { true })
    assert_equal @pod, File.read("#{@server}/größe")
  end

  def test_an_unmounted_datastore_blocks_until_it_is_declared_lost
    FileUtils.rm_r(Dir.glob("#{@server}/*"))
    assert_includes compare[:problems].first, '.replaced'
    write(@server, '.replaced', '')
    assert_equal({ problems: [], datastores: ['1'] }, compare)
  end

  def test_only_changed_files_need_free_space
    free = Migration::Volume::RESERVE + 100
    assert_empty compare(free: free)[:problems]
    write(@pod, 'new', Random.new(1).bytes(100_000))
    assert_includes compare(free: free)[:problems].first, 'MiB free'
  end

  def test_a_dedicated_volume_must_be_shared_with_the_server
    @mounts = [@pod]
    write(@pod, 'new', 'disk')
    assert_includes compare[:problems].first, '/1/new'
    write(@pod, '.migration-2', '')
    assert_equal({ problems: [], datastores: [] }, compare)
  end

  def test_the_receiver_holds_until_the_front_end_starts_again
    volume.assign('location' => 'a')
    capture_io { assert_raises(SystemExit) { volume.assign('location' => 'b') } }
    assert_equal({ 'location' => 'a' }, volume.state[:receiver])
    FileUtils.touch("#{@root}/.opennebula-kubernetes/database", mtime: Time.now + 1)
    assert_nil volume.state[:receiver]
  end

  private

  def volume = Migration::Volume.new(@root, "#{@root}/datastores", @mounts || [])
  def compare(**options) = volume.compare(describe_server(**options).merge('marker' => 'migration-2', 'isFinal' => true))

  def describe_server(free: 2**40)
    JSON.parse(JSON.generate(SOURCE.merge(datastores: { 1 => { mount: '/', free: free, files: Migration::Listing.read(@server) } })))
  end

  # All writes fall into one second.
  def write(side, name, text, time = Time.at(@clock += 0.001r))
    FileUtils.mkdir_p(File.dirname("#{side}/#{name}"))
    File.binwrite("#{side}/#{name}", text)
    File.utime(time, time, "#{side}/#{name}")
  end

  def copy(from, to, name) = write(to, name, File.binread("#{from}/#{name}"), File.mtime("#{from}/#{name}"))

  # Copies the selected files for which the block is true, and returns the problems.
  def push
    problems, datastores = compare.values_at(:problems, :datastores)
    names = problems.empty? && datastores.any? ? File.read("#{@root}/.migration/push-1", encoding: 'UTF-8').split("\0") : []
    names.each { |name| copy(@pod, @server, name) if yield }
    problems
  end
end
