require_relative '../agreement/comparison'
require_relative '../runtime/clock'
require_relative '../runtime/final_step'
require_relative '../runtime/lock'
require_relative '../runtime/reality'
require_relative '../vm-backup/backups'
require_relative 'arrivals'
require_relative 'connections'
require_relative 'farewell'
require_relative 'host'
require_relative 'merges'
require_relative 'migrations'
require_relative 'relocation'
require_relative 'sightings'
require_relative 'unfit'

module Recovery
  # Starts the virtual machines of a host elsewhere. The caller has proof that the host is dead: a machine that runs twice destroys
  # its disks.
  class Rescue
    include Clock

    # Machines that are on their way at the same time, so that storage and hosts aren't flooded, and orders to OpenNebula.
    AT_ONCE, ORDERS = 10, 5
    TRIES = 3
    # Seconds between two looks at the machines; and at first, for so many seconds, since OpenNebula mostly does its part at once.
    PAUSE, SOON, FIRST = 1, 0.1, 4
    # Seconds between two looks for room.
    ROOM = 5
    # Seconds after which a driver without a connection has said that it can't start a machine, or says nothing any more.
    ANSWER = 2
    # Seconds in which OpenNebula may end what it was doing with a machine.
    PATIENCE = 600

    # One recovery of a host at a time, by the pod that watches or by a person: two would move its virtual machines at the same time. Returns the
    # block's result; it gets the host as it is then. If another recovery has taken the host out of service meanwhile, the block doesn't run,
    # and this is what became of the machines. `offline` is true if the host was out of service before.
    def self.in_turn(cloud, host, offline: false)
      Lock.hold("recovery-#{host.id}", "#{host.name}: waiting for the failover that is already in progress") do
        found = Host.show(cloud, host.id)
        !offline && found.dead? ? found.attribute(Host::RESULT) : yield(found)
      end
    end

    # Commands that restore machines whose disks are on a dead host only, with the time of each backup, as a sentence.
    def self.advice(cloud, host, machines)
      newest = VmBackup::Backups.of(cloud).newest
      kept, lost = machines.partition { |machine| newest.key?(machine.id) }
      commands = kept.map { |machine| "`npx opennebula-kubernetes vm-backup restore #{machine.id}` for #{machine.name} as of #{newest[machine.id].text}" }
      commands << "#{lost.map(&:name).join(', ')}: no backup" unless lost.empty?
      "their disks exist only on #{host}; if the host doesn't come back: #{commands.join(', ')}"
    end

    # The host is as it was read just now. `silent` gives the IDs of hosts that don't answer now. They get no machines. `seconds` says for how long the dead host has been silent.
    # `asked` is true if a person wants those too that stay off after a restore. `sightings` may have been asked already.
    def initialize(cloud, host, silent:, seconds: 0, asked: false, sightings: nil)
      @cloud, @host, @silent, @all, @sightings = cloud, host, silent, asked, sightings
      @silence = Time.now.to_i - seconds.to_i
      @connections, @merges = Connections.new(host.name), Merges.new(cloud)
      @arrivals = Arrivals.new(cloud, silent) { |id, unfit| another_host(id, unfit) }
      @tries, @taken, @starting, @moved, @held, @refused, @farewells = Hash.new(0), Hash.new(0), {}, {}, {}, {}, []
      @unfit, @proven_at, @query_errors = Unfit.new, Float::INFINITY, {}
    end

    # Asks the other hypervisors what runs there, so that they answer while the caller goes on.
    def prepare
      sightings
    end

    # Result for the machines, as a sentence; the block gets it too, each time that some have started. For so many seconds, the others
    # may wait until another host has room, or until the failed host can be queried after a reboot.
    def run(proof, patience: 0)
      # Before any API call: one can take so long that the host boots and starts VMs, which must not fail over.
      @dead_at, @proven_at = Time.now.to_i, now
      refuse_old_memory
      prepare
      @moved = @arrivals.take_over(@host.id) if @host.recovering?
      leave_service(proof)
      began, told, text = now, -1, nil
      loop do
        left = move_all
        waits = now < began + patience && (left.homeless.any? || left.moves.each_key.any? { |machine| @query_errors[machine.id] }) && !back?
        missing = @arrivals.missing(@moved.keys.map(&:id), waits ? ROOM : Arrivals::PATIENCE)
        if @moved.size > told && (missing.empty? || !waits || now > began + Arrivals::PATIENCE)
          text, told = report(proof, left, missing), @moved.size
          yield text if block_given?
        end
        break unless waits

        sleep ROOM if missing.empty?
      end
      @cloud.call('host.status', @host.id, HostStatus::OFFLINE) unless back?
      Agreement.ask_soon
      text
    end

    private

    # After a restore, the machines of this host may run elsewhere, and others here.
    def refuse_old_memory
      reason = Reality.unknown(@cloud)
      raise FinalStep::Refused, "no VMs of #{@host.name} fail over yet, because #{reason}" if reason
    end

    # OpenNebula takes notice of the farewell meanwhile.
    def leave_service(proof)
      say_farewell
      @migrations = Migrations.new(@cloud, @host.id, @dead_at)
      Command.parallel([-> { disable(proof) }, -> { @connections.end_shared }, -> { @planned = plan }], &:call)
    end

    # The reason goes first: without it, nobody would go on if this ended here.
    def disable(proof)
      @cloud.update('host', @host.id, Host::REASON => Host::RECOVERY)
      @cloud.call('host.status', @host.id, HostStatus::DISABLED)
      puts "#{@host.name}: #{proof}; failing over its VMs"
    end

    # Moves machines until none is left that can move now.
    def move_all
      began = now
      loop do
        left, @planned = @planned || plan, nil
        return left if back?

        running = left.moves.each_key.any?(&:running?)
        waits = take_along(left) || left.changing.any? || running
        say_farewell if running
        ready = left.moves.select { |machine, target| (machine.unknown? || machine.resting?) && @tries[machine.id] < TRIES && free?(machine, target) }
        return left if (now > began + PATIENCE || (ready.empty? && !waits)) && !@merges.any?

        Command.parallel(ready.first([AT_ONCE - left.changing.size, 0].max), at_once: ORDERS) { |machine, target| start(machine, target) }
        sleep(now < began + FIRST ? SOON : PAUSE)
      end
    ensure
      @connections.allow
    end

    # A machine that OpenNebula has refused to move to a host, or that would wait for its storage there, is tried on the others first.
    def plan
      left = Relocation.new(@cloud, @host.id, dead_at: @dead_at, removed: @silent.call, silent: @silence, unfit: @unfit.names, asked: @all)
      @unfit.forget(left.homeless) || @unfit.pass_over(left.moves) { |name| sightings.ready?(name) } ? plan : left
    end

    def say_farewell
      return if @farewells.any? && now < @farewells.last + PAUSE

      @farewells << now
      # A VM that was running until this message may have started since the last query.
      @sightings.expire if proof_expired?
      Farewell.tell(@host.id)
    end

    # Somebody has taken the host into service again. What runs there now must not start elsewhere.
    def back?
      !Host.show(@cloud, @host.id).out_of_service?
    end

    # Machines that were just starting when the host died. They run nowhere, but OpenNebula migrates only machines that it takes for
    # running before the farewell. Returns true if there were any. One that a driver may still start isn't touched.
    def take_along(left)
      unstarted = left.stuck.keys.select(&:unrecovered?) + given_up(left.changing)
      unstarted.select! { |machine| @taken[machine.id] < TRIES }
      unstarted.each { |machine| believe(machine) }
      unstarted.any?
    end

    # The machines that no driver starts any more, though OpenNebula waits for its answer.
    def given_up(changing)
      return [] if changing.empty? || !@connections.refuse

      starting = changing.select { |machine| machine.starting? && machine.host == @host.id }
      starting.select { |machine| now > (@starting[machine.id] ||= now) + ANSWER }
    end

    # Has OpenNebula believe that the machine has arrived or started.
    def believe(machine)
      @taken[machine.id] += 1
      @starting.delete(machine.id)
      @cloud.call('vm.recover', machine.id, RecoverOperation::SUCCESS)
    rescue Problem => e
      puts "#{@host.name}: #{machine}: #{e.message}"
    end

    # False for a machine that may run already, for the reason in `@held`.
    def free?(machine, target)
      # Nobody has to ask all hosts again and again until it has ended.
      return false if @merges.merging?(machine)

      @held[machine.id] = find_sighting(machine) || @migrations.obstacle(machine) || @merges.obstacle(machine, target.name, sightings)
      @held[machine.id].nil?
    end

    # Why the VM runs or may run already. The failed host's error counts too: if it accepts connections, it has booted.
    def find_sighting(machine)
      current = sightings
      error = current.query_error(@host.name)
      puts "#{@host.name}: #{machine} waits, because the host accepts connections but can't be queried: #{error}" if error && !@query_errors[machine.id]
      @query_errors[machine.id] = error
      return current.obstacle(machine) unless error

      "may be running on #{@host.name} again, which can't be queried: power the host off and run `npx opennebula-kubernetes hypervisors dead #{@host.name}`"
    end

    # What the other hypervisors say. One that doesn't answer is no reason to wait: OpenNebula has the machine on the dead host.
    def sightings
      return @sightings if @sightings&.fresh?

      @sightings = proof_expired? ? Sightings.of_all(@cloud, @host, -> { @silent.call - [@host.id] }) : Sightings.of_others(@cloud, @host, @silent)
    end

    # True once the failed host may have booted, so that it has to be queried too. `onevm resume` starts an unknown VM there without a
    # history record.
    def proof_expired?
      now > @proven_at + Relocation::LATE
    end

    def start(machine, target)
      @tries[machine.id] += 1
      # A machine with PCI devices can't be migrated otherwise.
      way = machine.devices.empty? ? Migration::POLITE : Migration::HARD
      @cloud.call('vm.migrate', machine.id, target.id, false, true, Migration::SAME_DATASTORE, way)
      @moved[machine] = target
      puts "#{@host.name}: starting #{machine} on #{target.name}"
    rescue Problem => e
      @unfit.refuse(machine, target.name)
      @refused[machine.id] = "can't start on #{target.name}: #{e.message}"
      puts "#{@host.name}: #{machine} #{@refused[machine.id]}"
    end

    # One for a machine that doesn't start on these hosts; nil if no other one has room.
    def another_host(id, unfit)
      machine = @moved.keys.find { |each| each.id == id } or return
      left = Relocation.new(@cloud, unfit.last, removed: [@host.id, *unfit, *@silent.call], only: id)
      target = left.moves.values.first or return
      puts "#{@host.name}: #{machine} failed to start on #{@moved[machine].name}, retrying on #{target.name}"
      @moved[machine] = target
    end

    # `missing` are reasons why machines that were sent to another host don't run there.
    def report(proof, left, missing)
      stuck = left.stuck.merge(left.moves.to_h { |machine, _| [machine, @held[machine.id] || @refused[machine.id] || "couldn't be started on another host"] })
      stuck.merge!(@moved.keys.select { |machine| missing.key?(machine.id) }.to_h { |machine| [machine, missing[machine.id]] })
      @moved.reject! { |machine, _| missing.key?(machine.id) }
      @sightings.errors.except(@host.name).each { |name, reason| puts "#{@host.name}: #{name} couldn't be queried for its VMs: #{reason}" }
      stuck.each { |machine, reason| puts "#{@host.name}: #{machine} doesn't fail over: it #{reason}" }
      where = @moved.group_by { |_, target| target.name }.map { |target, pairs| "#{pairs.map { |machine, _| machine.name }.join(', ')} on #{target}" }
      here = stuck.keys.map(&:name).join(', ')
      text = ["#{Time.now.utc.strftime('%F %R')} UTC: #{proof}", *where, *(here.empty? ? [] : ["not started: #{here}"]), *unclear(stuck), *lost(left.stuck.keys)].join('; ')
      @cloud.update('host', @host.id, Host::RESULT => text)
      text
    end

    # What to do about machines that stay off after a restore.
    def unclear(stuck)
      names = stuck.select { |_, reason| reason == Relocation::UNCLEAR }.keys.map(&:name)
      names.empty? ? [] : ["#{names.join(', ')}: each #{Relocation::UNCLEAR}. If they should be running, run `npx opennebula-kubernetes hypervisors dead #{@host.name}`"]
    end

    # What to do about machines whose disks may be gone.
    def lost(stuck)
      local = stuck.reject(&:shared?)
      local.empty? ? [] : [Rescue.advice(@cloud, @host.name, local)]
    rescue Problem => e
      puts "the list of backups can't be read: #{e.message}"
      []
    end
  end
end
