require 'json'
require 'socket'
require 'timeout'
require_relative '../enrolment/host'
require_relative '../runtime/command'
require_relative '../runtime/reality'
require_relative '../simulation/probe'
require_relative 'answer'

module Check
  # The hypervisors, each of which is asked by one SSH connection, and the front-end, which has the images, and the disks of machines that are
  # stopped or undeployed.
  class Hypervisors
    FRONT_END = 'the front-end'.freeze
    PROBE = File.read(File.join(__dir__, 'probe.rb')).freeze
    # Connections at once, tries for each, and seconds without an answer, for example because storage hangs.
    AT_ONCE, TRIES, SILENCE = 32, 2, 45
    # Hosts that are asked for storage that all of them see. The second one counts if the first is silent.
    WITNESSES = 2
    # Seconds in which one that is out of service must accept a connection.
    PROMPT = 1

    class Host < Enrolment::Host
      # Why it isn't compared; nil if it is. On one that is disabled, machines may still run. A restored database doesn't know which are offline today.
      def obstacle(restored)
        return 'it is offline' if offline? && !restored

        "it uses the #{vm_driver} driver, and only KVM hosts are checked" unless kvm?
      end
    end

    # Reasons why hosts aren't compared, by name.
    attr_reader :silent

    def initialize(cloud, stores)
      @stores = stores
      @hosts = cloud.list('host').map { |element| Host.new(element) }
      restored = Reality.unknown(cloud)
      @silent = @hosts.to_h { |host| [host.name, host.obstacle(restored)] }.compact
      @asked = @hosts.reject { |host| @silent.key?(host.name) }
    end

    def names
      @hosts.map(&:name)
    end

    # Their answers by name, all or those of some hosts. MACHINES are those of the database.
    def ask(machines, only = names)
      own, @simulation = machines.group_by(&:host_name), Simulation::Probe.present
      asked = @asked.select { |host| only.include?(host.name) }
      answers = Command.parallel(asked, at_once: AT_ONCE) { |host| answer(host, own.fetch(host.name, [])) }
      { **asked.map(&:name).zip(answers).to_h, FRONT_END => (own_answer unless @simulation) }.compact
    end

    # What one hypervisor says of its machines now, and of these folders of theirs.
    def self.answer(name, places = [], tries: TRIES, **more)
      simulation = Simulation::Probe.present
      Answer.new(simulation ? simulation.answer(name, []) : run(name, PROBE, { only: places, **more }, tries: tries, silence: SILENCE))
    end

    # Whether a machine runs there: true, false, or why nobody knows. OpenNebula may say something else after a host or a leader has died.
    def self.runs?(name, machine)
      runs = answer(name, tries: 1).runs?(machine)
      runs.nil? ? "libvirt on #{name} doesn't respond" : runs
    rescue Problem => e
      e.message
    end

    # False if nothing accepts a connection at once. Mostly, a host that is out of service is off, and nobody waits for it.
    def self.on?(name)
      address, port = Command.must('ssh', '-G', name).out.scan(/^(?:hostname|port) (.+)$/).flatten
      Timeout.timeout(PROMPT) { Socket.tcp(address, port).close }
      true
    rescue SystemCallError, SocketError, Timeout::Error, Problem
      false
    end

    # The output of a script in Ruby there, or on the front-end. The block gets its news.
    def self.run(name, script, request, **more, &block)
      words, input = %w[ruby --disable=gems -], "#{script}__END__\n#{JSON.generate(request)}\n"
      done = name == FRONT_END ? Command.run(*words, input: input) : Command.ssh(name, *words, input: input, **more, &block)
      done.success? ? done.out : raise(Problem, done.reason)
    end

    private

    def answer(host, machines)
      text = @simulation ? @simulation.answer(host.name, machines, host.attribute('SIMULATED_FAILURE')) : told(host, machines)
      @silent.delete(host.name)
      Answer.new(text)
    rescue Problem => e
      @silent[host.name] = e.message
      nil
    end

    def told(host, machines)
      raise Problem, 'it is disabled and doesn\'t respond' if host.disabled? && !Hypervisors.on?(host.name)

      request = { own: machines.map(&:place), **@stores.request(host.cluster_id, witness?(host)) }
      Hypervisors.run(host.name, PROBE, request, tries: TRIES, silence: SILENCE)
    end

    def own_answer
      Answer.new(Hypervisors.run(FRONT_END, PROBE, @stores.own_request))
    end

    # True if this host is asked for what the hosts of its cluster share. One that is out of service is often off.
    def witness?(host)
      @asked.select { |other| other.cluster == host.cluster }.partition { |other| !other.out_of_service? }.flatten(1).first(WITNESSES).include?(host)
    end
  end
end
