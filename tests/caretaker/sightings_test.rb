require 'minitest/mock'
require 'json'
require 'timeout'
require_relative 'support'
Image.load('recovery/sightings')

# What hypervisors say before a machine starts elsewhere.
class SightingsTest < Minitest::Test
  Host = Struct.new(:id, :name) do
    def offline? = false
  end
  Machine = Struct.new(:id, :place, :driver) do
    def shared? = true
  end

  # A rack may lose its power. Each question would wait for seconds.
  def test_a_host_that_has_just_died_too_holds_nobody_back
    answer = lambda do |name, *, **|
      Queue.new.pop if name == 'dies'
      JSON.generate(version: 1, domains: [[7, 1]], processes: [], images: [], files: [])
    end
    Check::Hypervisors.stub(:run, answer) do
      silent = []
      sightings = Recovery::Sightings.new([Host.new(0, 'whole'), Host.new(1, 'dies')], silent: -> { silent })
      assert_raises(Timeout::Error) { Timeout.timeout(0.5) { sightings.obstacle(Machine.new(7, '0/7')) } }
      silent << 1
      Timeout.timeout(5) { assert_match(/is already running on whole/, sightings.obstacle(Machine.new(7, '0/7'))) }
    end
  end

  def test_storage_that_hangs_on_one_host_holds_nobody_back
    hosts, seven, eight = [Host.new(0, 'whole'), Host.new(1, 'hangs')], Machine.new(7, '0/7'), Machine.new(8, '0/8')
    answer = lambda do |name, _script, _request, **, &news|
      if name == 'hangs'
        news.call(told(domains: [[7, 1]]))
        Queue.new.pop
      end
      told(overlays: %w[0/7], there: %w[0/7 0/8])
    end
    Check::Hypervisors.stub(:run, answer) do
      sightings = Recovery::Sightings.new(hosts, machines: [7, 8])
      Timeout.timeout(5) do
        assert_match(/is already running on hangs/, sightings.obstacle(seven))
        assert_nil sightings.obstacle(eight)
        # Also where they are to start on the host that hangs.
        %w[whole hangs].each { |host| assert_equal([true, false], [seven, eight].map { |machine| sightings.overlays?(machine, host) }) }
        assert_equal [true, false], %w[whole hangs].map { |host| sightings.ready?(host) }
      end
    end
  end

  # Else the machine would start without what it wrote during its backup.
  def test_where_one_host_gives_no_answer_another_one_names_the_overlays
    assert_equal true, overlays { |name| name == 'busy' ? raise(Problem, 'it is busy') : told(overlays: %w[0/7], there: %w[0/7]) }
  end

  # The machine doesn't start there, and is tried on another one.
  def test_a_host_without_the_storage_doesnt_know_of_overlays
    assert_equal true, overlays { |name| name == 'busy' ? told : told(overlays: %w[0/7], there: %w[0/7]) }
    assert_equal false, overlays { told }
  end

  def test_no_answer_at_all_says_nothing_of_overlays
    assert_nil overlays { raise Problem, 'storage hangs' }
  end

  private

  # Whether machine 7 has some, if it is to start on the host "busy". The block gives the answer of a host.
  def overlays
    Check::Hypervisors.stub(:run, ->(name, *, **) { yield name }) do
      sightings = Recovery::Sightings.new([Host.new(0, 'busy'), Host.new(1, 'whole')], machines: [7])
      Timeout.timeout(5) { sightings.overlays?(Machine.new(7, '0/7'), 'busy') }
    end
  end

  def told(**more)
    JSON.generate(version: 1, domains: [], processes: [], images: [], files: [], **more)
  end
end
