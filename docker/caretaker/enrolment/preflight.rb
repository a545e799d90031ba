require 'resolv'
require 'securerandom'
require 'socket'
require_relative '../monitoring/control'
require_relative '../runtime/clock'
require_relative '../runtime/command'

module Enrolment
  # A network connection between the front-end and a hypervisor that OpenNebula needs, and the result of a try. The hypervisor is
  # "front-end" for a connection to itself, and the token identifies a message that gets no answer.
  Path = Struct.new(:hypervisor, :from, :kind, :target, :token, :result) do
    # Arguments for the script `try-paths`, which has "-" for what is unknown.
    def words
      [kind, target.known? ? target.address : '-', target.port, token || '-'].map(&:to_s)
    end

    def to_s
      address = target.known? ? target.address : 'front-end'
      means = kind == 'udp' ? 'UDP' : 'TCP'
      kind == 'name' ? "#{from} resolves #{address}" : "#{from} -> #{address} #{means} #{target.port}"
    end

    def broken?
      result.start_with?('BROKEN')
    end

    def reason
      result.delete_prefix('BROKEN: ')
    end
  end

  # Tries all connections between front-end and hypervisors before anything changes.
  class Preflight
    include Clock

    MESSAGES, ARRIVAL_SECONDS = %w[message udp].freeze, 5
    SCRIPT = File.read(File.join(__dir__, 'try-paths')).freeze

    def initialize(plan, hypervisors)
      @plan, @hypervisors = plan, hypervisors
      @tokens = ['front-end', *hypervisors.map(&:name)].product(MESSAGES).to_h { |path| [path, SecureRandom.hex(16)] }
    end

    # Prints a table and returns the broken paths.
    def run
      ::Monitoring::Control.expect_probes(@tokens.values)
      paths = from_front_end + Command.parallel(@hypervisors) { |hypervisor| to_and_from(hypervisor) }.flatten
      check_arrival(paths)
      width = paths.map { |path| path.to_s.length }.max.to_i
      paths.each { |path| puts "#{path.to_s.ljust(width)}  #{path.result}" }
      paths.select(&:broken?)
    end

    private

    # Drivers on the front-end connect to its own addresses too.
    def from_front_end
      paths = paths_from('front-end').select { |path| path.target.known? && path.target != @plan.onegate }
      read_results(paths, Command.run('bash', '-s', '--', *paths.flat_map(&:words), input: SCRIPT))
    end

    def to_and_from(hypervisor)
      login = Path.new(hypervisor.name, 'front-end', 'tcp', Endpoint.new(hypervisor.ssh_address, hypervisor.ssh_port))
      back = paths_from(hypervisor.name)
      login.result = log_in(hypervisor)
      # A busy machine may miss one connection.
      login.result = log_in(hypervisor) if login.broken?
      if login.broken?
        back.each { |path| path.result = 'not tested' }
      else
        read_results(back, Command.ssh(hypervisor.name, 'bash', '-s', '--', *back.flat_map(&:words), input: SCRIPT))
      end
      [login, *back]
    end

    def log_in(hypervisor)
      Socket.tcp(hypervisor.ssh_address, hypervisor.ssh_port, connect_timeout: 5, &:close)
      login = Command.ssh(hypervisor.name, 'true')
      login.success? ? 'ok, oneadmin can log in' : "BROKEN: oneadmin can't log in: #{login.reason}"
    rescue SystemCallError, SocketError => e
      "BROKEN: #{e.message}"
    end

    def paths_from(from)
      names = [@plan.hostname, @plan.monitor].select { |target| target.known? && !Resolv::AddressRegex.match?(target.address) }
      paths = names.uniq(&:address).map { |target| Path.new(from, from, 'name', target) }
      paths += MESSAGES.map { |kind| Path.new(from, from, kind, @plan.monitor, @tokens.fetch([from, kind])) }
      paths + [@plan.hostname, @plan.onegate].select(&:known?).map { |target| Path.new(from, from, 'tcp', target) }
    end

    # The script prints one line for each path.
    def read_results(paths, command)
      lines = command.out.lines.map(&:strip)
      paths.each_with_index do |path, index|
        line = lines[index]
        path.result = line == 'ok' ? 'ok' : "BROKEN: #{line || command.reason}"
      end
    end

    # A message gets no answer, so the monitoring proxy reports whether it has arrived.
    def check_arrival(paths)
      sent, arrived = paths.select { |path| path.token && path.result == 'ok' }, []
      within(ARRIVAL_SECONDS, every: 0.1) { (sent.map(&:token) - (arrived = ::Monitoring::Control.read_status.fetch('probes'))).empty? }
      sent.each { |path| path.result = arrived.include?(path.token) ? 'ok, it arrived' : 'BROKEN: it was sent, but the front-end has not received it' }
    end
  end
end
