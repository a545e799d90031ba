# Proves each guard of library/changes/list.yaml, on the front-end that `startup` has started.
# Usage: guards.rb FIREEDGE_PORT ONEFLOW_PORT ONEGATE_PORT MONITOR_PORT PASSWORD
require 'socket'
require 'tmpdir'
require '/usr/local/lib/opennebula-kubernetes/changes/change'
require '/usr/local/lib/opennebula-kubernetes/runtime/clock'
require '/usr/local/lib/opennebula-kubernetes/runtime/cloud'

# Each proof is a method with the name of its guard. It makes an honest and a harmless forbidden request, and tells which took effect.
class Proofs
  include Clock

  REMOTES = '/var/lib/one/remotes'.freeze
  # A build for another architecture runs under emulation.
  TIMEOUT_SECONDS = 120
  # The options of `qemu-img create` for a disk that refers to another file.
  OVERLAY = %w[-u -F raw -b /var/tmp/canary].freeze

  Dir.glob("#{__dir__}/proofs/*.rb") { |file| require file }
  [Agent, Backups, Hosts, Imports, Logins, Machines, Ports, Services].each { |proofs| include proofs }

  def initialize(*ports, password)
    @fireedge_port, @oneflow_port, @onegate_port, @monitor_port = ports
    @password = password
    @oneadmin = Oned.new(url: ENV.fetch('ONE_XMLRPC'), timeout: TIMEOUT_SECONDS)
    create(@oneadmin, 'user', 'member', password, '')
    # Each of the member's calls is also a call as serveradmin.
    @member = @oneadmin.as('member')
  end

  # @param guard [Changes::Change]
  # @return [Method]
  def find(guard) = method("prove_#{guard.name.tr('-', '_')}")

  # @param guard [Changes::Change]
  # @return [String, nil] why the guard isn't proven
  def judge(guard)
    Thread.current[:output] = +''
    honest, forbidden = find(guard).call
    return "the guard #{guard.name} has no effect. Expected: #{guard.proof}" if forbidden

    "the guard #{guard.name} refuses an honest request\n#{Thread.current[:output]}" unless honest
  rescue StandardError => e
    "the guard #{guard.name} can't be proven: #{e.message}\n#{Thread.current[:output]}"
  end

  private

  def create(user, kind, *values) = Integer(user.call("one.#{kind}.allocate", *values))
  def read(kind, id, path) = @oneadmin.document("one.#{kind}.info", id).root.at_xpath(path)&.text
  def await(&block) = within(TIMEOUT_SECONDS, every: 0.1, &block) || raise(Problem, "no result within #{TIMEOUT_SECONDS} s")
  def write_script(file, script) = File.write(file, "#!/bin/bash\n#{script}\n", perm: 0o750)
  def replace_driver(name, script) = write_script("#{REMOTES}/#{name}", script)
  def create_directory = Dir.mktmpdir('proof', '/var/tmp')
  def encode_request(content) = ["<DS_DRIVER_ACTION_DATA>#{content}</DS_DRIVER_ACTION_DATA>"].pack('m0')

  def accepted?
    yield
    true
  rescue Oned::Refused
    false
  end

  def create_disk(name, *options)
    "#{create_directory}/#{name}".tap { |file| system('qemu-img', 'create', '-q', '-f', 'qcow2', *options, file, '1M', exception: true) }
  end

  # @return [Integer] a VM on hold, whose disk is in a new datastore with these settings
  def create_held_vm(name, settings)
    datastore = create(@oneadmin, 'datastore', "NAME=#{name} DS_MAD=dummy #{settings}", -1)
    image = create(@oneadmin, 'image', "NAME=#{name} TYPE=DATABLOCK SIZE=1 FORMAT=raw SOURCE=#{name}", datastore, false)
    await { read('image', image, 'STATE[. = 1]') }
    create(@oneadmin, 'vm', "CPU=1 MEMORY=1 DISK=[IMAGE_ID=#{image}] BACKUP_CONFIG=[MODE=FULL]", true)
  end

  Result = Struct.new(:output, :success?)

  # @param programs [Hash{Symbol => String}] Bash scripts that take the place of a host's programs
  # @param host [String, nil] a Bash script that takes the place of ssh
  # @return [Result]
  def run(*command, input: '', programs: {}, host: nil, environment: {})
    directory = create_directory
    programs.each { |name, script| write_script("#{directory}/#{name}", script) }
    environment = { 'PATH' => "#{directory}:#{ENV.fetch('PATH')}", 'PROOF_HOST' => host, **environment }
    output, status = Open3.capture2e(environment, 'timeout', TIMEOUT_SECONDS.to_s, *command.map(&:to_s), stdin_data: input, chdir: REMOTES)
    Thread.current[:output] << output.scrub.lines.last(10).join
    Result.new(output, status.success?)
  end

  def run_ruby(file, script, **options) = run('ruby', '-r', 'load_opennebula_paths', '-I', '/usr/lib/one/ruby', '-r', file, '-e', script, **options)

  # @return [Integer] the port of a server that passes each connection to the block
  def serve
    server = TCPServer.new('127.0.0.1', 0)
    Thread.new do
      while (accepted = server.accept)
        Thread.new(accepted) do |client|
          yield client
        rescue SystemCallError
          # The client has read enough.
          nil
        ensure
          client.close
        end
      end
    end
    server.addr[1]
  end
end

proofs = Proofs.new(*ARGV)
tree = Changes::Tree.new(Proofs::REMOTES)
guards = Changes::Change.list.select { |change| change.kind == 'guard' && change.needed?(tree) }
# The proofs of one module share their objects.
threads = guards.group_by { |guard| proofs.find(guard).owner }.values.map { |group| Thread.new { group.filter_map { |guard| proofs.judge(guard) } } }
failures = threads.flat_map(&:value)
abort failures.map { |failure| "verify: #{failure}" }.join("\n") if failures.any?
puts guards.size
