require_relative '../check/hypervisors'
require_relative '../operations/activity'
require_relative '../placement/machine'
require_relative '../runtime/clock'
require_relative 'abandoned_migrations'
require_relative 'host'

module Recovery
  # Machines that have been sent to another host, until they run there.
  class Arrivals
    include Clock

    PATIENCE = 180
    PAUSE = 1
    # Seconds until the first try to help a machine, which may just be changing its state, and between two tries.
    FIRST, AGAIN = 2, 10
    # Tries on one host, if others have room.
    HERE = 2
    # Seconds after which a driver that says nothing has ended, and the same where the recovery was interrupted.
    LOST, INTERRUPTED = 90, 6
    MEANWHILE = 'not available for state'.freeze

    # `silent` gives the IDs of hosts that don't answer now. The block gives another host for a machine, by its number and the IDs of the hosts
    # on which it doesn't start, or nil.
    def initialize(cloud, silent, &elsewhere)
      @cloud, @silent, @lost, @next, @repeated = cloud, silent, LOST, {}, {}
      @elsewhere, @tries, @leaving, @refused = elsewhere, Hash.new { |all, id| all[id] = Hash.new(0) }, {}, {}
    end

    # Machines that an interrupted recovery of a host has sent elsewhere, with their new hosts. OpenNebula's drivers may have ended too, and
    # it waits for their answers without an end.
    def take_over(host)
      @lost = INTERRUPTED
      active = Placement::Machine.all(@cloud, MachineState::ACTIVE)
      # These return to the host, and fail over with the VMs that are still there.
      unsent = active.select { |machine| machine.unknown? && machine.record('RSTIME') == '0' && from?(machine, host) }
      unsent.each { |machine| AbandonedMigrations.new(@cloud).roll_back(machine.id) }
      left = active.select { |machine| (machine.starting? || machine.unrecovered?) && from?(machine, host) }
      left.to_h { |machine| [machine, Host.show(@cloud, machine.host)] }
    end

    # Reasons why machines don't run after so many seconds, by their number.
    def missing(ids, seconds = PATIENCE)
      deadline = now + seconds
      until (left = ids.map { |id| show(id) }.reject { |machine| over?(machine) }).empty? || now > deadline
        left.each { |machine| help(machine) }
        ids = left.map(&:id)
        sleep PAUSE
      end
      left.to_h { |machine| [machine.id, @refused[machine.id] || machine.error || "isn't running after #{seconds} s"] }
    end

    private

    def show(id)
      Placement::Machine.new(@cloud.show('vm', id))
    end

    # True for a machine that was on this host before.
    def from?(machine, host)
      before, last = @cloud.show('vm', machine.id).xpath('HISTORY_RECORDS/HISTORY/HID').map { |hid| hid.text.to_i }.last(2)
      before == host && last && last != host
    end

    # One that is about to leave its host only seems to run.
    def over?(machine)
      (machine.running? || ended?(machine)) && !leaves?(machine)
    end

    # True if somebody has ended it meanwhile. One that was off when it was moved has to start.
    def ended?(machine)
      !machine.here?(machine.host) || (machine.resting? && MachineAction::ENDS.include?(machine.record('ACTION').to_i))
    end

    def leaves?(machine)
      @leaving.fetch(machine.id, machine.host) != machine.host
    end

    # True if OpenNebula doesn't go on with the machine by itself. One that is off was moved as it was.
    def stuck?(machine)
      machine.unknown? || machine.unrecovered? || machine.off? || leaves?(machine) || (machine.starting? && lost?(machine))
    end

    # The reconciler may have repeated an interrupted start, which then gets the usual time.
    def lost?(machine)
      return Time.now.to_i - machine.since > @lost unless @lost == INTERRUPTED && Operations::Activity.lists_vm?(machine.id)

      now - (@repeated[machine.id] ||= now) > LOST
    end

    # If the new host has died too, its own recovery moves the machine.
    def works?(machine)
      !@silent.call.include?(machine.host) && Host.show(@cloud, machine.host).monitored?
    end

    def help(machine)
      id = machine.id
      return unless now > (@next[id] ||= now + FIRST) && stuck?(machine) && works?(machine)

      @next[id] = now + AGAIN
      case Check::Hypervisors.runs?(machine.host_name, id)
      when true then @cloud.call('vm.recover', id, RecoverOperation::SUCCESS)
      when false then leave(machine) || try_again(machine)
      end
    rescue Problem => e
      # It may have gone on meanwhile.
      return if e.message.include?(MEANWHILE)

      @refused[id] = e.message
      puts "VM #{id}: #{e.message}"
    end

    # The first choice may lack something that OpenNebula doesn't know, such as a bridge. Returns nil if the machine has to stay.
    def leave(machine)
      id, host = machine.id, machine.host
      return move(id) if leaves?(machine)
      return unless (machine.unrecovered? || machine.off?) && (@tries[id][host] += 1) > HERE && (target = @elsewhere.call(id, @tries[id].keys))

      @leaving[id] = target.id
      return move(id) if machine.off?

      # OpenNebula moves only machines that it takes for running.
      @cloud.call('vm.recover', id, RecoverOperation::SUCCESS)
      @next[id] = now
    end

    def move(id)
      @cloud.call('vm.migrate', id, @leaving[id], false, true, Migration::SAME_DATASTORE, Migration::HARD)
    end

    # On the same host, since it may just be starting there.
    def try_again(machine)
      if machine.unknown? || machine.off? then @cloud.call('vm.action', 'resume', machine.id)
      elsif machine.unrecovered? then @cloud.call('vm.recover', machine.id, RecoverOperation::RETRY)
      else
        # OpenNebula tries again only after a failure, at the next look.
        @cloud.call('vm.recover', machine.id, RecoverOperation::FAILURE)
        @next[machine.id] = now
      end
    end
  end
end
