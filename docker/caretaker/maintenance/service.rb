require_relative '../check/hypervisors'
require_relative '../enrolment/hosts'
require_relative '../placement/evacuation'
require_relative '../runtime/cloud'
require_relative '../runtime/reality'
require_relative '../runtime/states'
require_relative 'losses'
require_relative 'progress'

module Maintenance
  # Takes hosts out of service and back. OpenNebula knows each finished step, so the same command goes on where an earlier
  # one ended.
  class Service
    # These virtual machines can't leave the host.
    class Stuck < Problem
      attr_reader :machines

      def initialize(host, machines)
        @machines = machines
        super("#{host.name} is in maintenance mode, but still has #{machines}. Fix the cause and run the same command again, or run `resume`.")
      end
    end

    # Number of machines that leave a host at the same time.
    AT_ONCE = 2
    # Tries for one machine on each other host.
    TRIES = 2
    PAUSE = 3

    def initialize
      @cloud = Cloud.new(Oned.new(port: 2633))
      @losses = Losses.new(@cloud)
    end

    # After a restore, a host that looks empty may run machines.
    def refuse_old_memory
      reason = Reality.unknown(@cloud)
      raise Problem, "nothing was changed because #{reason}: run `npx opennebula-kubernetes status` to see what is missing" if reason
    end

    # The hosts of these names.
    def hosts(names)
      known = Enrolment::Hosts.new
      names.uniq.map { |name| known.named(name) || raise(Problem, "#{name} isn't an OpenNebula host. Run `onehost list` for the host names") }
    end

    # Names the machines that can't leave their host, and returns the hosts that can be emptied: all at the same time, or one after the
    # other. Nothing has moved then.
    def emptiable(hosts, together: true, only_running: false)
      hosts.reject do |host|
        left = evacuation(host, together ? hosts : [host], only_running)
        stuck = left.stuck.merge(@losses.of(host.name, left.moves))
        stuck.each { |machine, reason| puts "#{host.name}: #{machine} can't be migrated: it #{reason}" }
        stuck.any?
      end
    end

    # Moves all machines away, or only those that run.
    def empty(host, others = [host], only_running: false)
      Enrolment::Hosts.disable(host) unless host.disabled?
      progress, tries = Progress.new(host), Hash.new(0)
      until (left = evacuation(host, others, only_running, unfit = unfit_hosts(tries))).empty?
        # A machine that can't leave doesn't hold up the others.
        stuck = left.stuck.merge(@losses.of(host.name, left.moves), failed(left, unfit))
        ready = left.moves.reject { |machine, _| stuck.key?(machine) }
        stop(host, stuck) if ready.empty? && left.changing.empty?
        free = AT_ONCE - progress.look(left.changing).size
        ready.first([free, 0].max).each do |machine, target|
          tries[[machine.id, target.name]] += 1
          migrate(machine, host, target)
        end
        sleep PAUSE
      end
    end

    # Names of the machines that run there, by the host's own word.
    def running(host)
      Check::Hypervisors.answer(host.name, tries: 1).sightings.map { |one| "one-#{one.machine}" }
    end

    def enable(host)
      Enrolment::Hosts.enable(host)
      mark(host, '')
    end

    def put_offline(host)
      @cloud.call('host.status', host.id, HostStatus::OFFLINE)
    end

    # Writes into the host's attributes why it is out of service.
    def mark(host, reason)
      @cloud.update('host', host.id, 'MAINTENANCE' => reason)
    end

    private

    def evacuation(host, others, only_running, unfit = {})
      Placement::Evacuation.new(@cloud, host.id, leaving: others.map(&:id), only_running: only_running, unfit: unfit)
    end

    # Names of the hosts to which a machine couldn't move, by its number.
    def unfit_hosts(tries)
      tries.select { |_, count| count >= TRIES }.keys.group_by(&:first).transform_values { |pairs| pairs.map(&:last) }
    end

    def migrate(machine, host, target)
      puts "#{host.name}: migrating #{machine} to #{target.name}"
      @cloud.call('vm.migrate', machine.id, target.id, machine.running?, true, Migration::SAME_DATASTORE, Migration::POLITE)
    rescue Problem => e
      puts "#{host.name}: #{machine}: #{e.message}"
    end

    # The machines that OpenNebula couldn't migrate to any host.
    def failed(left, unfit)
      left.stuck.keys.select { |machine| unfit.key?(machine.id) }.to_h do |machine|
        [machine, "couldn't be migrated: #{machine.error || 'OpenNebula reports no reason'}"]
      end
    end

    def stop(host, stuck)
      raise Stuck.new(host, stuck.map { |machine, reason| "#{machine}: it #{reason}" }.join('; '))
    end
  end
end
