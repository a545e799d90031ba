require_relative '../vm-backup/round'
require_relative 'site'

module Failover
  # The VM backup that a planned failover runs before the shutdown, and again after it. It has only the VMs that move, even if they have opted out.
  class DepartureRound < VmBackup::Round
    # oned backs up every VM of a job, so the others leave it meanwhile.
    def run(since)
      staying = @job.listed - FailoverRecord.read(@cloud).vms.reject { |_, entry| entry['job'] == @job.id }.keys
      super.tap do
        VmBackup::Round.alone do
          ids = staying | @job.listed
          @job.list(Vm.living(@cloud).select { |vm| ids.include?(vm.id) && [nil, -1, @job.id].include?(vm.job) })
        end
      end
    end

    private

    # The failover returns the VMs to their jobs itself.
    def release; end

    def wanted
      Site.new(@cloud).list_ready
    end

    # A canceled failover has also canceled the backups.
    def try_again
      super if FailoverRecord.read(@cloud).state == FailoverRecord::STOPPING
    end

    # A new chain, like pruning, would prolong the downtime.
    def complete?(_chain)
      false
    end

    def old_backups(_unfinished)
      {}
    end
  end
end
