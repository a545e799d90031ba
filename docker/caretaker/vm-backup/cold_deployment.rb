require_relative '../check/hypervisors'
require_relative '../operations/activity'
require_relative '../placement/requirement'
require_relative '../runtime/clock'
require_relative '../runtime/host_state'
require_relative 'machine'
require_relative 'restorer'

module VmBackup
  # Takes a VM that is on hold, pending or undeployed to the state POWEROFF without booting its guest, because OpenNebula backs up only deployed VMs.
  # OpenNebula has no such operation. An invalid machine type makes the boot fail after the disks have reached the host, and marks the VM, so that
  # the next run finishes after a kill.
  class ColdDeployment
    include Clock

    WAITING_STATES = [MachineState::HOLD, MachineState::PENDING, MachineState::UNDEPLOYED].freeze
    PARALLEL = 8
    POLL_SECONDS = 1
    # The maximum waits for OpenNebula's scheduler, and for a state change. Transferring the disks has no limit.
    SCHEDULER_SECONDS = 300
    CHANGE_SECONDS = 60
    ENABLED_SYSTEM_DATASTORE = 'self::*[TYPE = 1 and STATE = 0]'.freeze

    # Returns why a VM couldn't be deployed, by VM ID.
    def self.run(cloud, ids)
      collect_failures(ids) { |id| new(cloud, id).run }
    end

    # Puts undeployed VMs on hold. Returns the failures by VM ID.
    def self.hold(cloud, ids)
      collect_failures(ids) { |id| new(cloud, id).hold }
    end

    def self.collect_failures(ids)
      failures = Command.parallel(ids, at_once: PARALLEL) do |id|
        yield id
        nil
      rescue Problem => e
        raise if e.is_a?(Cloud::Silence)

        [id, e.message]
      end
      failures.compact.to_h
    end
    private_class_method :collect_failures

    def initialize(cloud, id)
      @cloud = cloud
      @id = id
    end

    def run
      machine = show
      return unless WAITING_STATES.include?(machine.state) || machine.boot_disabled?

      @earlier_error = machine.error
      failure = prevent_boot(machine) { power_off || record_deploy_id }
      raise Problem, "it can't be deployed for its backup: #{failure}" if failure

      cleared = { 'ERROR' => '' }
      # The driver has unpacked the UEFI variables, and would overwrite them at every start.
      cleared[Restorer::STATE] = '' if machine.uefi? && machine.text('TEMPLATE/TPM').nil?
      @cloud.update('vm', @id, **cleared)
    end

    # The way to HOLD leads through PENDING, where the scheduler would take the VM at once.
    def hold
      machine = show
      return unless machine.state == MachineState::UNDEPLOYED

      Operations::Activity.pause_placement
      prevent_boot(machine) { %w[resume hold].each { |action| @cloud.call('vm.action', action, @id) } }
    end

    private

    # If the block raises, the VM stays marked.
    def prevent_boot(machine)
      type = machine.text('TEMPLATE/OS/MACHINE').to_s.delete_prefix(MachineTemplate::NO_BOOT)
      update_machine_type("#{MachineTemplate::NO_BOOT}#{type}")
      yield.tap { update_machine_type(type) }
    end

    def show
      Machine.new(@cloud.show('vm', @id))
    end

    def update_machine_type(type)
      @cloud.call('vm.updateconf', @id, Cloud.template('OS' => { 'MACHINE' => type }), Cloud::APPEND)
    end

    # oned stores no DEPLOY_ID for a VM that has never booted. Without one, the backup driver's arguments shift, and it writes to the wrong
    # repository. Returns the reason of a failure, or nil.
    def record_deploy_id
      # A concurrent update by oned can undo the change.
      recorded = within(CHANGE_SECONDS, every: POLL_SECONDS) do
        has_id = !show.text('DEPLOY_ID').to_s.empty?
        @cloud.store_deploy_id(@id) unless has_id
        has_id
      end
      "its DEPLOY_ID can't be set. See `onevm show #{@id}`" unless recorded
    end

    # Returns the reason of a failure, or nil.
    def power_off
      until (machine = show).off?
        failure = advance(machine)
        return failure if failure

        sleep POLL_SECONDS
      end
    rescue Cloud::Refusal => e
      raise if e.leaderless?

      e.message
    end

    # Takes the next step, and returns the reason if there is none.
    def advance(machine)
      case machine.state
      when MachineState::PENDING then await_scheduler
      when MachineState::HOLD then change(machine, 'vm.action', 'release', @id)
      when MachineState::UNDEPLOYED then change(machine, 'vm.action', 'resume', @id)
      when MachineState::ACTIVE then advance_active(machine)
      else "it is #{machine.state_name}"
      end
    end

    def advance_active(machine)
      step = machine.text('LCM_STATE').to_i
      if ActiveState::BOOT_FAILURES.include?(step)
        change(machine, 'vm.recover', @id, RecoverOperation::SUCCESS)
      elsif ActiveState::FAILURES.include?(step)
        Cloud.reason(machine.error) || "see `onevm show #{@id}`"
      elsif machine.running?
        force_off(machine)
      end
    end

    # Powers the VM off only if its host has no domain for it. A user may have started the VM just before its machine type changed.
    def force_off(machine)
      answer = Check::Hypervisors.runs?(machine.host, @id)
      return 'it was started meanwhile' if answer == true
      # The answer is a text if the host doesn't respond.
      return answer if answer

      change(machine, 'vm.action', 'poweroff-hard', @id)
    end

    def await_scheduler
      within(SCHEDULER_SECONDS, every: POLL_SECONDS) { show.then { |vm| vm.state != MachineState::PENDING || vm.error != @earlier_error } }
      machine = show
      return if machine.state != MachineState::PENDING

      rejected = machine.error != @earlier_error
      return if rejected && deploy_without_scheduler(machine)

      @cloud.call('vm.action', 'hold', @id)
      Cloud.reason(rejected ? machine.error : machine.text('USER_TEMPLATE/SCHED_MESSAGE')) || 'the scheduler found no host'
    end

    # The scheduler ignores transfer drivers, so it can keep choosing a system datastore that oned rejects for the VM's images.
    # Returns true if oned has accepted another placement. oned checks the capacity.
    def deploy_without_scheduler(machine)
      return false unless machine.text('USER_TEMPLATE/SCHED_DS_REQUIREMENTS').to_s.empty?

      list_placements(machine).any? do |host, datastore|
        @cloud.call('vm.deploy', @id, host, true, datastore)
        within(CHANGE_SECONDS, every: POLL_SECONDS) { show.state != MachineState::PENDING }
      rescue Cloud::Refusal => e
        raise if e.leaderless?

        show.state != MachineState::PENDING
      end
    end

    # Returns the IDs of each host that meets the VM's requirements, with those of a system datastore in its cluster.
    def list_placements(machine)
      datastores = @cloud.list('datastore').select { |datastore| datastore.at_xpath(ENABLED_SYSTEM_DATASTORE) }
      list_eligible_hosts(machine).flat_map do |host|
        in_cluster = datastores.select { |datastore| datastore.xpath('CLUSTERS/ID').map(&:text).include?(host.at_xpath('CLUSTER_ID').text) }
        in_cluster.map { |datastore| [host, datastore].map { |element| element.at_xpath('ID').text.to_i } }
      end
    end

    def list_eligible_hosts(machine)
      requirements = %w[TEMPLATE/AUTOMATIC_REQUIREMENTS USER_TEMPLATE/SCHED_REQUIREMENTS].map { |path| Placement::Requirement.new(machine.text(path).to_s) }
      working = @cloud.list('host').select { |host| HostState::WORKING.include?(host.at_xpath('STATE').text.to_i) }
      working.select { |host| requirements.all? { |requirement| requirement.met?(host) } }
    rescue Placement::Requirement::Unreadable
      []
    end

    # oned applies most actions asynchronously.
    def change(machine, *call)
      states = ->(each) { [each.state, each.text('LCM_STATE')] }
      @cloud.call(*call)
      "its state didn't change. See `onevm show #{@id}`" unless within(CHANGE_SECONDS, every: POLL_SECONDS) { states.call(show) != states.call(machine) }
    end
  end
end
