require 'digest'
require 'securerandom'
require 'shellwords'
require_relative '../runtime/problem'

# Transfer steps that are safe to interrupt and to repeat. The patched drivers call them through main.rb.
module Drivers
  Error = Class.new(Problem)

  # A path on a host or on the front-end, and a shell there that locks the path and runs the functions of steps.sh.
  class Location
    Entry = Struct.new(:bytes, :modified, :link)
    STEPS = File.read(File.join(__dir__, 'steps.sh')).freeze
    SSH = %w[ssh -o ControlMaster=no -o ControlPath=none -o ServerAliveInterval=20].freeze
    HEARTBEAT_SECONDS = 10

    attr_reader :host, :path
    # The Confinement::Grant that the shell gets.
    attr_writer :grant

    # Connects in a fixed order, so that a move and its reverse can't deadlock.
    def self.lock(*locations)
      locations.sort_by(&:to_s).each(&:connect)
      yield
    ensure
      locations.each(&:close)
    end

    # The address is HOST:PATH, or a path on the front-end.
    def initialize(address)
      match = %r{\A(?:([^/]+):)?(/.+)\z}.match(address) or raise Error, "#{address} isn't an absolute path."
      @host = match[1]
      @path = File.expand_path(match[2].squeeze('/'))
    end

    def to_s = [host, path].compact.join(':')
    def directory = File.dirname(path)
    def name = File.basename(path)
    def build_temporary_path(suffix) = "#{directory}/.#{name}.#{suffix}"
    def exist?(file = path) = !run('find_path', file).empty?
    def front_end? = host.nil? || !run('eval', 'echo -n "$OPENNEBULA_IN_FRONT_END"').empty?
    def process?(pattern) = !run('find_process', pattern).empty?
    def measure(paths) = Integer(run('du', '-cB1', *paths).lines.last.split.first)

    def connect
      shell = ['bash', '-c', 'read -rd "" steps && eval "$steps"', 'one-transfer', path]
      remote = [*SSH, *(%w[-o ForwardAgent=yes] if @grant), host, shell.shelljoin]
      @shell = IO.popen(@grant&.environment.to_h, host ? remote : shell, 'r+b')
      send_request("#{STEPS}\nserve #{Digest::SHA256.hexdigest(to_s)[0, 32]}")
      @mutex = Mutex.new
      @heartbeat = Thread.new { send_heartbeats }
      run('true')
    end

    def close
      @heartbeat&.kill&.join
      @shell&.close
    end

    # Returns the command's output. Its error messages go to the driver's log.
    def run(*command)
      @mutex.synchronize { send_request(command.shelljoin) }
      output, status = Array.new(2) { @shell.gets("\0", chomp: true) }
      raise Error, "The shell for #{self} has ended. Retry the operation." unless status
      raise Error, "#{command.first} failed for #{self} with status #{status}." unless status == '0'

      output
    end

    # Returns the files and symlinks in the given paths, by their names relative to the base directory.
    def list(base, *paths)
      run('list_files', *paths).lines(chomp: true).to_h do |line|
        file, bytes, modified, link = line.split("\t")
        [file.delete_prefix("#{base}/"), Entry.new(Integer(bytes), modified, link)]
      end
    end

    # Whether both are the same directory, as on a shared datastore. A random name bypasses the caches of NFS clients.
    def same?(other)
      run('mkdir', '-p', directory)
      suffix = "probe-#{SecureRandom.hex(8)}"
      run('touch', build_temporary_path(suffix))
      other.exist?(other.build_temporary_path(suffix)).tap { delete_probes }
    end

    def delete_probes
      run('find', "#{directory}/", '-maxdepth', 1, '-ignore_readdir_race', '-name', ".#{name}.probe-*", '-delete') if exist?(directory)
    end

    # Yields an empty directory next to the path, and deletes what is left of it.
    def stage
      staging = build_temporary_path('incoming')
      run('rm', '-rf', staging)
      run('mkdir', staging)
      yield staging
    ensure
      run('rm', '-rf', staging)
    end

    private

    def send_request(request)
      @shell.write("#{request}\0")
    rescue Errno::EPIPE
      raise Error, "The shell for #{self} has ended. Retry the operation."
    end

    # Without heartbeats, the shell of a crashed Kubernetes node would hold its lock until TCP times out.
    def send_heartbeats
      @mutex.synchronize { send_request('') } while sleep(HEARTBEAT_SECONDS)
    rescue Error => e
      warn e.message
    end
  end
end
