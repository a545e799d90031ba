require_relative '../site-restore/vm_summary'
require_relative '../vm-backup/machine'
require_relative '../vm-backup/remains'

module Failover
  # A VM at the site that a failover leaves.
  class Vm < VmBackup::Machine
    # Blocks every operation, as `onevm lock --all` does.
    LOCK_LEVEL = 4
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

    # Returns true if the VM went down without a command, as it does with its host.
    def crashed?
      off? && read_history('ACTION') == MachineAction::MONITOR
    end

    # Returns true if the VM is off, and the backup has its disks as they are now. Every operation on a VM starts or ends a history record, and
    # a backup starts one. That record inherits the previous action, so only its running time tells whether the VM ran after the backup began.
    def unchanged_since?(backup)
      off? && !backup.nil? && read_history('RETIME') <= read_history('RSTIME') && backup.time >= read_history('STIME')
    end

    private

    def read_history(field)
      text("HISTORY_RECORDS/HISTORY[last()]/#{field}").to_i
    end
  end
end
