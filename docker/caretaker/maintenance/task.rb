require_relative '../agreement/comparison'
require_relative '../enrolment/administrator'
require_relative '../runtime/commands'
require_relative '../runtime/lock'
require_relative 'patches'
require_relative 'service'

module Maintenance
  # Takes hypervisors out of service for a maintenance, and back. Each command returns whether all that was asked is done.
  class Task < Commands
    # Seconds in which an update may write nothing, such as while a driver is compiled for a new kernel.
    SILENCE = 1500

    def initialize
      @service = Service.new
    end

    command 'drain HOST...', 'migrates all VMs off the hosts and puts the hosts in maintenance mode'
    def drain(*names)
      @service.refuse_old_memory
      hosts = @service.hosts(names)
      return false if @service.emptiable(hosts).size < hosts.size

      hosts.map do |host|
        @service.mark(host, 'drain')
        @service.empty(host, hosts)
        empty?(host)
      end.all?
    end

    command 'resume HOST...', 'takes the hosts out of maintenance mode'
    def resume(*names)
      @service.hosts(names).each do |host|
        @service.enable(host)
        puts "#{host.name}: in service"
      end
      true
    end

    command 'patch [HOST...]', 'installs system patches; by default on all hosts that are in service or whose patching was interrupted'
    def patch(*names)
      raise Problem, 'patching requires `enrolment.login`, a user who can log in to the hosts as root' if Enrolment::Administrator::AGENT.empty?

      @service.refuse_old_memory
      hosts = names.empty? ? Enrolment::Hosts.new.reject { |host| host.out_of_service? && host.maintenance != 'patch' } : @service.hosts(names)
      patches = Patches.new(Enrolment::Administrator.new(ENV.fetch('OPENNEBULA_LOGIN_USER', 'root'), SILENCE), 300)
      answers = hosts.map { |host| waits?(patches, host) }
      waiting = hosts.zip(answers).filter_map { |host, answer| host if answer }
      able = @service.emptiable(waiting, together: false, only_running: true)
      done = able.map { |host| patch_one(patches, host) }
      able.size == waiting.size && answers.none?(nil) && done.all?
    end

    private

    # Somebody may switch it off now, though it runs a machine that OpenNebula has elsewhere.
    def empty?(host)
      found = @service.running(host).join(', ')
      puts "#{host.name}: in maintenance mode and #{found.empty? ? 'empty' : "not empty: #{found} is running there but unknown to OpenNebula. Run `npx opennebula-kubernetes check` for the next steps"}"
      found.empty?
    rescue Problem => e
      puts "#{host.name}: in maintenance mode. OpenNebula lists no VMs on the host, but the host itself can't be queried: #{e.message}"
      true
    end

    # Two at the same time would plan with the same free memory.
    def carry_out(*)
      Lock.hold('maintenance', 'waiting for another maintenance operation to finish') do
        Agreement.tell_dangers
        super
      end
    end

    # An interrupted host may have its patches already, and has yet to be tried. Nil if a host can't be patched, which
    # doesn't stop the others.
    def waits?(patches, host)
      packages, restart = patches.waiting(host)
      puts "#{host.name}: #{packages} package updates pending#{', reboot required' if restart}"
      packages.positive? || restart || host.maintenance == 'patch'
    rescue Problem => e
      puts "#{e.message}. #{host.maintenance == 'patch' ? 'Its maintenance was interrupted: run the same command again when the host responds' : "The host keeps its VMs and isn't patched"}"
    end

    def patch_one(patches, host)
      stays_out = host.out_of_service? && host.maintenance != 'patch'
      @service.mark(host, 'patch') unless stays_out
      @service.empty(host, only_running: true)
      done = patches.bring(host)
      leave(host, stays_out)
      puts "#{host.name}: is #{done ? 'patched, and' : 'awaiting a reboot, and'} #{stays_out ? 'remains out of' : 'in'} service"
      done
    rescue Patches::Busy => e
      leave(host, stays_out)
      puts "#{e.message}. The host isn't patched"
    end

    # In service, or as somebody had put it.
    def leave(host, stays_out)
      if !stays_out then @service.enable(host)
      elsif host.offline? then @service.put_offline(host)
      end
    end
  end
end
