require_relative '../runtime/states'

module Failover
  # A VM's entry in the FailoverRecord, which has what the failover must undo. Each key is written before the change that it describes.
  #
  # - since: when the failover took the VM on
  # - job, position, config: its backup job and its place in that job, or its own BACKUP_CONFIG
  # - lock, lockOwner: a user's lock. While `unlocked` is true, no lock on the VM is the failover's
  # - running, state: its power state. They are absent while users still decide it
  # - off: the number of its history record when the failover found it off
  # - backup: the time of its last backup
  module Entry
    POWER_KEYS = %w[running state off].freeze
    UNDEPLOYED_STATES = [MachineState::HOLD, MachineState::UNDEPLOYED].freeze

    class << self
      # Returns the entry with what users have done to the VM since. The API stays writable, and a failover can be left half done for days.
      def refresh(entry, machine)
        entry = entry.except(*POWER_KEYS) if changed_by_user?(entry, machine)
        entry = { 'lock' => nil, 'unlocked' => true } if entry.empty?
        return entry unless locked_by_user?(entry, machine)

        entry.merge('lock' => machine.summary['lock'], 'lockOwner' => machine.lock.first.to_i)
      end

      # Returns the refreshed entry with the power state that the VM had before the failover.
      def record_power(entry, machine)
        entry = refresh(entry, machine)
        entry = entry.merge('running' => machine.wanted_on?, 'state' => machine.state) unless entry.key?('running')
        machine.off? && !machine.boot_disabled? ? { 'off' => machine.sequence, **entry } : entry
      end

      # Returns the state to which a release brings the VM, or nil to leave it as it is.
      def find_goal(entry)
        return entry['state'] unless [nil, MachineState::ACTIVE, MachineState::POWEROFF].include?(entry['state'])

        MachineState::ACTIVE if entry['running']
      end

      private

      def locked_by_user?(entry, machine)
        return false if machine.lock.nil? || machine.locked_by_check?

        locked_by_failover = machine.sealed? && !entry['unlocked']
        !locked_by_failover
      end

      # Until the VM has been found off, its shutdown counts as the failover's, because the operator may have to finish it by hand.
      def changed_by_user?(entry, machine)
        return machine.started_since?(entry['off']) if entry['off']

        UNDEPLOYED_STATES.include?(entry['state']) && machine.running? && !machine.boot_disabled?
      end
    end
  end
end
