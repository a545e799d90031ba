require 'fileutils'
require 'json'
require 'minitest/autorun'
require 'tmpdir'

# The scripts of the image, as tests/support/scripts/scriptSandbox.ts has them: what they read and write as "/run/one" and the like is in a folder of its own.
module Image
  PROJECT = File.expand_path('../..', __dir__)
  SCRIPTS = 'usr/local/lib/opennebula-kubernetes'.freeze
  WRITTEN = %w[var/lib/one run/one etc/one etc/opennebula usr/lib/one tmp usr/share/opennebula-kubernetes].freeze
  PLACES = %r{(?<![\w.\}/-])/(?=(?:#{[SCRIPTS, *WRITTEN].join('|')})\b)}.freeze
  # The spec has one for all files: it takes long to install the scripts.
  SHARED = ENV.fetch('IMAGE_ROOT', nil)
  ROOT = SHARED || Dir.mktmpdir('caretaker-')

  # SQLite and restic wait for a real disk each time.
  MEMORY = File.writable?('/dev/shm') ? '/dev/shm' : nil

  class << self
    # Where a script has a path such as "/run/one".
    def path(place)
      place.gsub(PLACES, "#{ROOT}/")
    end

    # Loads files such as "check/task".
    def load(*files)
      files.each { |file| require "#{ENV.fetch('LIBRARY')}/#{file}" }
    end

    # Has programs in Ruby begin in forks of a process that has loaded the large libraries. It ends with this one, whose pipe it reads.
    def fork_ruby
      return if ENV.key?('FORKS')

      folder = "#{PROJECT}/tests/fixtures/ruby"
      ENV.update('RUBY' => RbConfig.ruby, 'FORKS' => "#{ROOT}/forks", 'PATH' => "#{folder}:#{ENV.fetch('PATH')}")
      @forks = IO.popen([RbConfig.ruby, "#{folder}/forks.rb", ENV.fetch('FORKS')], 'r+').tap(&:read)
    end

    def install
      folder = "#{ROOT}/#{SCRIPTS}"
      install_scripts(folder) unless File.exist?(folder)
      WRITTEN.each { |place| FileUtils.mkdir_p("#{ROOT}/#{place}") }
      FileUtils.mkdir_p("#{ROOT}/usr/lib/one/ruby")
      FileUtils.ln_sf("#{PROJECT}/tests/standin/opennebula", "#{ROOT}/usr/lib/one/ruby/")
      %w[.one/one_key .ssh/id_rsa].each do |name|
        FileUtils.mkdir_p(File.dirname("#{ROOT}/var/lib/one/#{name}"))
        File.write("#{ROOT}/var/lib/one/#{name}", 'key')
      end
      ENV.update('LIBRARY' => folder, 'HOME' => "#{ROOT}/var/lib/one", 'TMPDIR' => "#{ROOT}/tmp", 'ROLE' => 'oned', 'LANG' => 'C.UTF-8',
                 'PATH' => "#{PROJECT}/tests/fixtures/restic:#{ENV.fetch('PATH')}")
    end

    # Leaves nothing, or the scripts for the next file.
    def clean
      folders = [ROOT, "#{ROOT}/usr"]
      left = folders.flat_map { |folder| Dir.children(folder).map { |name| "#{folder}/#{name}" } } - [folders.last, "#{ROOT}/usr/local"]
      FileUtils.rm_rf(SHARED ? left : ROOT)
    end

    private

    def install_scripts(folder)
      FileUtils.mkdir_p(folder)
      %w[library caretaker].each { |part| FileUtils.cp_r("#{PROJECT}/docker/#{part}/.", folder) }
      Dir.glob("#{folder}/**/*").select { |file| File.file?(file) }.each { |file| File.write(file, path(File.read(file)).gsub(%r{(?<!#!)/usr/bin/ruby}, 'ruby')) }
    end
  end
end

# Writes for tests/unit/docker/caretaker/minitest.spec.ts what became of each test: nil, or what is wrong.
class Outcomes < Minitest::AbstractReporter
  def initialize(path)
    super()
    @path, @told = path, {}
  end

  def record(result)
    failure = result.failure
    @told[result.name] = { skipped: result.skipped?, text: failure && "#{failure.message}\n#{failure.location}" }
  end

  def report
    File.write(@path, JSON.generate(@told))
  end
end

def Minitest.plugin_outcomes_init(_options)
  reporter << Outcomes.new(ENV.fetch('OUTCOMES')) if ENV.key?('OUTCOMES')
end
Minitest.extensions << 'outcomes'

# For tests that need OpenNebula and hypervisors. These are folders with real disks: tests/fixtures/check/cloud.rb has what can happen there.
module SimulatedCloud
  # Yields a FolderCloud. Of its machines, those with an even number are on shared storage, and each third one is off.
  def in_cloud(machines: 6, hosts: 3, &block)
    Image.load('check/probe', 'check/task')
    require_relative '../fixtures/check/judge'
    Judge.new(seed: 1, machines: machines, hosts: hosts).in_cloud(&block)
  end

  # OpenNebula's API there, as scripts get it.
  def api(cloud)
    Cloud.new(FolderOned.new(cloud))
  end

  # What the role `check` answers with these words.
  def check(cloud, *words)
    Check::Task.new(api(cloud), pause: 0).call('check', *words)
  end

  # Programs do this first, in bash.
  def playing(programs)
    folder, path = Dir.mktmpdir('programs-', Image::ROOT), ENV.fetch('PATH')
    programs.each { |name, text| File.write("#{folder}/#{name}", "#!/bin/bash\n#{text}\nexec env PATH=\"${PATH#*:}\" #{name} \"$@\"\n", perm: 0o755) }
    ENV['PATH'] = "#{folder}:#{path}"
    yield
  ensure
    ENV['PATH'] = path
  end

  # Has it repair a finding. If that still stands, the reason is in the test's message, and the findings that there are instead.
  def assert_repaired(cloud, id)
    told = check(cloud, '--repair', id)
    reasons = told[:failed].map { |one| "#{one[:id]}: #{one[:reason]}" } + told[:findings].map { |one| "#{one[:id]}: #{one[:sentence]}" }
    assert_equal [id], told[:repaired], reasons.join("\n")
  end
end

Image.install
Minitest.after_run { Image.clean }
