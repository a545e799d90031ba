require 'socket'
require_relative '../check/hypervisors'
require_relative '../operations/activity'
require_relative '../runtime/clock'
require_relative '../vm-backup/restorer'

module SiteRestore
  # Deploys a restored VM and waits until its host runs the VM.
  class VmStarter
    include Clock

    # The shortest and the longest pause between two queries of a VM's state.
    POLL_SECONDS = (0.2..1)
    # The maximum wait for OpenNebula's scheduler. Transferring the disks to the host has no limit.
    SCHEDULER_SECONDS = 300
    RECOVERY_SECONDS = 60
    # How long a deployment may wait in the queue of a running oned.
    DISPATCH_SECONDS = 10
    LCM_INIT = 0
    PROLOG = 1
    CLEANUP_RESUBMIT = 15
    # The oned container writes this file when it starts.
    ONED_START_FILE = '/var/lib/one/.opennebula-kubernetes/lock'.freeze

    def initialize(cloud)
      @cloud = cloud
    end

    # Returns the host's name. `oned` identifies the process that deployed the VM in an earlier run, if any. The block stores a new `oned`.
    def start(entry, id, oned, &store)
      if show(id).state == MachineState::HOLD
        yield identify_oned
        deploy(entry, id)
        oned = identify_oned
      end
      vm = await_running(id, oned, &store)
      # OpenNebula's driver would overwrite the UEFI variables with those of the backup at every start.
      @cloud.update('vm', id, VmBackup::Restorer::STATE => '') if vm.uefi? && vm.text('TEMPLATE/TPM').nil?
      vm.host
    end

    private

    # Identifies the oned process. A different value means that the drivers of a deployment in progress were killed.
    def identify_oned
      "#{Socket.gethostname}-#{File.exist?(ONED_START_FILE) ? File.mtime(ONED_START_FILE).to_i : 0}"
    end

    # Repeats a failed deployment once, and an interrupted deployment after each restart of oned.
    def await_running(id, oned)
      began = now
      retried = false
      until (vm = show(id)).running?
        raise Problem, describe_failure(vm) if retried && failed?(vm)
        raise Problem, describe_failure(vm) if stuck?(vm, now - began)

        current_oned = identify_oned
        restarted = current_oned != oned
        recover(vm) if needs_recovery?(vm, restarted)
        retried = true if failed?(vm)
        if restarted
          resubmit(id)
          began = now
          oned = current_oned
          yield oned
        end
        sleep((now - began).clamp(POLL_SECONDS))
      end
      vm
    end

    def show(id)
      VmBackup::Machine.new(@cloud.show('vm', id))
    end

    # Only OpenNebula's scheduler applies VM group rules and finds free PCI devices, so such a VM may start on another host than planned.
    def deploy(entry, id)
      return @cloud.call('vm.action', 'release', id) if show(id).text('TEMPLATE/VMGROUP | TEMPLATE/PCI')

      @cloud.call('vm.deploy', id, entry.host.id, true, entry.system_datastore.id)
    end

    def needs_recovery?(machine, oned_restarted)
      return true if failed?(machine)

      oned_restarted && deploying?(machine)
    end

    def failed?(machine)
      machine.active? && ActiveState::FAILURES.include?(machine.text('LCM_STATE').to_i)
    end

    def deploying?(machine)
      machine.active? && [PROLOG, *ActiveState::BOOTS].include?(machine.text('LCM_STATE').to_i)
    end

    def stuck?(machine, seconds)
      return seconds > SCHEDULER_SECONDS if machine.state == MachineState::PENDING
      return true unless machine.active?

      [LCM_INIT, CLEANUP_RESUBMIT, ActiveState::UNKNOWN].include?(machine.text('LCM_STATE').to_i) && seconds > SCHEDULER_SECONDS
    end

    # The host may have started the VM before oned was killed. Repeating the deployment would then fail, or overwrite the disks in use.
    def recover(machine)
      runs = Check::Hypervisors.runs?(machine.host, machine.id)
      raise Problem, "VM #{machine.id} didn't start, and #{machine.host} can't be queried: #{runs}" if runs.is_a?(String)

      changed = -> { show(machine.id).text('LCM_STATE') != machine.text('LCM_STATE') }
      # The reconciler may have repeated the deployment already.
      return if deploying?(machine) && Operations::Activity.lists_vm?(machine.id)
      return if changed.call

      @cloud.call('vm.recover', machine.id, runs ? RecoverOperation::SUCCESS : RecoverOperation::RETRY)
      # oned applies a recovery with success asynchronously.
      within(RECOVERY_SECONDS, every: POLL_SECONDS.end, &changed) if runs
    end

    # oned can't retry a deployment that it accepted but never began, so the VM returns to the scheduler. No driver ends that cleanup.
    def resubmit(id)
      { LCM_INIT => RecoverOperation::RECREATE, CLEANUP_RESUBMIT => RecoverOperation::SUCCESS }.each do |step, operation|
        advanced = -> { !undispatched?(show(id), step) }
        next if within(DISPATCH_SECONDS, every: POLL_SECONDS.end, &advanced)

        @cloud.call('vm.recover', id, operation)
        within(RECOVERY_SECONDS, every: POLL_SECONDS.begin, &advanced) or raise Problem, describe_failure(show(id))
      end
    end

    # Recreating a VM deletes its disks, so no transfer may ever have ended. A start time proves nothing: oned stores it before it leaves LCM_INIT.
    def undispatched?(machine, step)
      machine.active? && machine.text('LCM_STATE').to_i == step && machine.text('HISTORY_RECORDS/HISTORY[PETIME > 0 or RSTIME > 0]').nil?
    end

    def describe_failure(machine)
      reason = Cloud.reason(machine.text('USER_TEMPLATE/ERROR | USER_TEMPLATE/SCHED_MESSAGE')) || "its state is #{machine.state_name}"
      "VM #{machine.id} is restored but isn't running: #{reason.split.join(' ')[0, 500]}. See `onevm show #{machine.id}`, then run the restore again"
    end
  end
end
