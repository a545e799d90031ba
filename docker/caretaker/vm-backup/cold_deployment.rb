require_relative '../check/hypervisors'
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
        e.is_a?(Cloud::Silence) ? raise : [id, e.message]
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

      # The driver has unpacked the UEFI variables, and would overwrite them at every start.
      @cloud.update('vm', @id, 'ERROR' => '', **(machine.uefi? && machine.text('TEMPLATE/TPM').nil? ? { Restorer::STATE => '' } : {}))
    end

    # The way to HOLD leads through PENDING, where the scheduler may take the VM.
    def hold
      machine = show
      prevent_boot(machine) { %w[resume hold].each { |action| @cloud.call('vm.action', action, @id) } } if machine.state == MachineState::UNDEPLOYED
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

    # oned stores no DEPLOY_ID for a VM that has never booted, and has no API for it. Without one, the backup driver's arguments shift, and it writes to
    # the wrong repository. Returns the reason of a failure, or nil.
    def record_deploy_id
      empty, named = ['', "one-#{@id}"].map { |name| "'</ETIME><DEPLOY_ID>#{name}</DEPLOY_ID>'" }
      sql = "UPDATE vm_pool SET body = REPLACE(body, #{empty}, #{named}), short_body = REPLACE(short_body, #{empty}, #{named}) WHERE oid = #{@id}"
      # A concurrent update by oned can undo the change.
      recorded = within(CHANGE_SECONDS, every: POLL_SECONDS) { !show.text('DEPLOY_ID').to_s.empty? || @cloud.call('system.sql', sql, false).then { false } }
      "its DEPLOY_ID can't be set. See `onevm show #{@id}`" unless recorded
    end

    # Returns the reason of a failure, or nil.
    def power_off
      until (machine = show).off?
        failure = advance(machine) and return failure
        sleep POLL_SECONDS
      end
    rescue Cloud::Refusal => e
      e.leaderless? ? raise : e.message
    end

    # Takes the next step, and returns the reason if there is none.
    def advance(machine)
      step = machine.text('LCM_STATE').to_i
      if machine.state == MachineState::PENDING then await_scheduler
      elsif WAITING_STATES.include?(machine.state) then change(machine, 'vm.action', machine.state == MachineState::HOLD ? 'release' : 'resume', @id)
      elsif !machine.active? then "it is #{machine.state_name}"
      elsif ActiveState::BOOT_FAILURES.include?(step) then change(machine, 'vm.recover', @id, RecoverOperation::SUCCESS)
      elsif ActiveState::FAILURES.include?(step) then Cloud.reason(machine.error) || "see `onevm show #{@id}`"
      elsif machine.running? then find_domain(machine) || change(machine, 'vm.action', 'poweroff-hard', @id)
      end
    end

    # A user may have started the VM just before its machine type changed.
    def find_domain(machine)
      runs = Check::Hypervisors.runs?(machine.host, @id)
      runs == true ? 'it was started meanwhile' : runs || nil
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
        e.leaderless? ? raise : show.state != MachineState::PENDING
      end
    end

    # Returns the IDs of each host that meets the VM's requirements, with those of a system datastore in its cluster.
    def list_placements(machine)
      requirements = %w[TEMPLATE/AUTOMATIC_REQUIREMENTS USER_TEMPLATE/SCHED_REQUIREMENTS].map { |path| Placement::Requirement.new(machine.text(path).to_s) }
      datastores = @cloud.list('datastore').select { |datastore| datastore.at_xpath(ENABLED_SYSTEM_DATASTORE) }
      @cloud.list('host').flat_map do |host|
        next [] unless HostState::WORKING.include?(host.at_xpath('STATE').text.to_i) && requirements.all? { |requirement| requirement.met?(host) }

        own = datastores.select { |datastore| datastore.xpath('CLUSTERS/ID').map(&:text).include?(host.at_xpath('CLUSTER_ID').text) }
        own.map { |datastore| [host, datastore].map { |element| element.at_xpath('ID').text.to_i } }
      end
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
