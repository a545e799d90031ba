require_relative '../site-restore/vm_summary'
require_relative '../vm-backup/machine'
require_relative '../vm-backup/remains'

module Failover
  # A VM at the site that a failover leaves.
  class Vm < VmBackup::Machine
    # Blocks every operation, as `onevm lock --use` does.
    LOCK_LEVEL = 1
    # The LCM states of a VM that is shutting down, and of one that is off while oned works on its disks or NICs.
    SHUTDOWN_POWEROFF = 18
    POWEROFF_STEPS = [27, 33, 34, 43, 51, 52, 53, 63, 65, 70, 71].freeze
    FILE_DRIVERS = %w[local qcow2 shared ssh].freeze
    SAVED_STATES = [MachineState::SUSPENDED, MachineState::STOPPED].freeze

    def summary
      @summary ||= SiteRestore::VmSummary.build(@element, {})
    end

    def priority
      summary['priority']
    end

    # Returns true for a VM of a restore test or smoke test, which deletes the VM itself.
    def temporary?
      Belonging.oneadmins?(@element) && !text("USER_TEMPLATE/#{VmBackup::Remains::MARK}").to_s.empty?
    end

    # Returns true if the VM's memory is saved in a file. That memory can hold writes that no disk has yet.
    def saved?
      SAVED_STATES.include?(state)
    end

    # Returns true if the VM runs, or is about to.
    def wanted_on?
      summary['running'] && !ends_powered_off? && !boot_disabled?
    end

    def failed?
      active? && [ActiveState::UNKNOWN, *ActiveState::FAILURES].include?(step)
    end

    # Returns true if the VM has a lock like the failover's.
    def sealed?
      lock&.first == '0' && text('LOCK/LOCKED').to_i == LOCK_LEVEL
    end

    def locked_by_check?
      !lock.nil? && !text('USER_TEMPLATE/LOCK_REASON').to_s.empty?
    end

    # The number of its last history record.
    def sequence
      read_history('SEQ')
    end

    # Returns true if the VM was started or undeployed after it was off in this history record.
    def started_since?(number)
      return true unless off? || busy_while_off?

      sequence > number && read_history('RSTIME').between?(1, read_history('RETIME') - 1)
    end

    def snapshots_of_user?
      !text('TEMPLATE/SNAPSHOT | SNAPSHOTS/SNAPSHOT').nil?
    end

    # Returns true if oned allows incremental backups of the VM. Otherwise it silently takes full ones.
    def incremental?
      raw = @element.xpath('TEMPLATE/DISK').any? do |disk|
        type, format, driver = %w[TYPE FORMAT TM_MAD].map { |name| disk.at_xpath(name)&.text.to_s.downcase }
        type != 'swap' && format == 'raw' && FILE_DRIVERS.include?(driver)
      end
      !raw && !snapshots_of_user?
    end

    # Returns true if the VM went down without a command, as it does with its host.
    def crashed?
      off? && read_history('ACTION') == MachineAction::MONITOR
    end

    # Returns true if the VM is off, and the backup has its disks as they are now. Every operation on a VM starts or ends a history record, and
    # a backup starts one. That record inherits the previous action, so only its running time tells whether the VM ran after the backup began.
    def unchanged_since?(backup)
      return false unless off? && backup

      ran_in_last_record = read_history('RETIME') > read_history('RSTIME')
      !ran_in_last_record && backup.time >= read_history('STIME')
    end

    private

    def busy_while_off? = active? && POWEROFF_STEPS.include?(step)
    def powering_off? = active? && step == SHUTDOWN_POWEROFF
    def ends_powered_off? = powering_off? || busy_while_off?

    def step
      text('LCM_STATE').to_i
    end

    def read_history(field)
      text("HISTORY_RECORDS/HISTORY[last()]/#{field}").to_i
    end
  end
end
