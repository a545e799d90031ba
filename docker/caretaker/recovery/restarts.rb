require_relative '../agreement/restored'
require_relative '../placement/machine'
require_relative '../runtime/clock'
require_relative '../runtime/failover_record'
require_relative '../runtime/final_step'
require_relative 'host'
require_relative 'merges'
require_relative 'relocation'
require_relative 'sightings'

module Recovery
  # Starts virtual machines again where their host went down with them and came back, such as after a power cut. Machines that their
  # users had ended stay off.
  class Restarts
    include Clock

    # Number of machines of each host at the same time, so that storage isn't flooded when all hosts come back.
    AT_ONCE = 2
    PAUSE = 10
    # Seconds after which a machine is tried again that OpenNebula has refused to start, for example because it is locked, or because its
    # owner's quota is full.
    REFUSED = 300
    # The same for one whose host couldn't start it. Storage often comes back later than hosts, but not after so many seconds.
    FAILED, LONGEST = 30, 3600
    # Answer if the machine's owner was deleted.
    ORPHAN = 'User not found'.freeze

    def initialize(oned)
      @cloud, @next, @left = Cloud.new(oned), {}, []
      @merges = Merges.new(@cloud)
    end

    # Starts the next ones, and returns the seconds until the next look.
    def look
      # Nearly always, there are none, and the list of all machines is long.
      off = Placement::Machine.all(@cloud, MachineState::POWEROFF).reject { |machine| Relocation.unwanted?(machine) }
      failed, others = off.partition { |machine| failed?(machine) }
      fallen = failed + others.select { |machine| machine.fell?(0) }
      return PAUSE if fallen.empty? || Reality.unknown(@cloud)

      record = FailoverRecord.read(@cloud)
      stopped = record.vms.slice(*record.moving)
      fallen = fallen.reject { |machine| stopped[machine.id]&.key?('running') }
      hosts, all = Host.all(@cloud).to_h { |host| [host.id, host] }, Placement::Machine.all(@cloud)
      left_off, @sightings, @fallen = Agreement::LeftOff.new(@cloud.show('cluster', Reality::CLUSTER)), nil, fallen.map(&:id)
      fallen.group_by(&:host).each do |id, machines|
        # Its recovery may still go on, or people work there, though the host is on again.
        host = hosts[id]
        next if host.nil? || host.out_of_service?

        # By the clock of the front-end, as OpenNebula's times are.
        uptime = host.uptime(tries: 1) or next
        boot = Time.now.to_i - uptime
        lost = machines.select { |machine| failed.include?(machine) || (machine.record('RSTIME').to_i < boot && machine.fell?(boot)) }
        unclear, lost = lost.partition { |machine| boot < left_off.ended || left_off.include?(machine) }
        leave_off(unclear, host.name)
        start_next(lost, host.name, AT_ONCE - all.count { |machine| machine.host == id && machine.starting? })
      end
      PAUSE
    end

    private

    # True if it went down with its host, and hasn't started since. Its records say so: this program may have begun anew meanwhile.
    def failed?(machine)
      recent = Time.now.to_i - LONGEST
      return false unless machine.record('ACTION').to_i == MachineAction::RESUME && machine.since > recent

      records = @cloud.show('vm', machine.id).xpath('HISTORY_RECORDS/HISTORY')
      records = records.map { |record| %w[ACTION STIME].map { |field| record.at_xpath(field)&.text.to_i } }
      tries = records.reverse.take_while { |action,| action == MachineAction::RESUME }
      before = records[-tries.size - 1]
      !before.nil? && before.first == MachineAction::MONITOR && tries.last.last > recent
    end

    # Of machines that went off before a restored database was compared, nobody knows whether they should run.
    def leave_off(machines, host)
      (machines.map(&:id) - @left).each do |id|
        @left << id
        puts "#{host}: VM #{id} stays powered off because its state in the restored database may be outdated: start it with `onevm resume #{id}`"
      end
    end

    # Starts so many of these. Refused ones don't hold up the others.
    def start_next(machines, host, free)
      machines.each do |machine|
        next if now < @next.fetch(machine.id, 0)
        break if free <= 0

        free -= 1 if start(machine, host)
      end
    end

    # OpenNebula would start it without what it wrote during a backup.
    def merged?(machine, host)
      reason = @merges.obstacle(machine, host, sightings) or return true
      raise Problem, "it #{reason}" unless @merges.busy?(machine)
    end

    def start(machine, host)
      return false unless merged?(machine, host)

      FinalStep.take('the VM restart', ours: FinalStep::FINE, still_so: -> { elsewhere(machine) }, memory: -> { Reality.unknown(@cloud) },
                                    way_back: FinalStep::FINE) { @cloud.call('vm.action', 'resume', machine.id) }
      @next[machine.id] = now + FAILED
      puts "#{host}: restarting #{machine} because its host was down"
      true
    rescue Problem => e
      @next[machine.id] = now + REFUSED
      reason = e.message.include?(ORPHAN) ? "its owner was deleted: assign a new owner with `onevm chown #{machine.id} USER GROUP`" : e.message
      puts "#{host}: #{machine} can't be restarted: #{reason}"
      false
    end

    # All hypervisors are asked in each look that starts something.
    def sightings
      @sightings ||= Host.all(@cloud).then { |hosts| Sightings.new(hosts, machines: @fallen, disabled: hosts.select(&:disabled?).map(&:name)) }
    end

    def elsewhere(machine)
      sightings.obstacle(machine)&.then { |reason| "it #{reason}" }
    end
  end
end
