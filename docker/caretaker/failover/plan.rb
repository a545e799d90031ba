require_relative '../runtime/reality'
require_relative '../vm-backup/preconditions'
require_relative '../vm-backup/quotas'
require_relative 'backup_jobs'
require_relative 'entry'
require_relative 'site'

module Failover
  # What a planned failover does with each VM. A blocked VM must be fixed or excluded before anything stops. Planning changes nothing.
  class Plan
    UNSETTLED_STATES = [MachineState::INIT, MachineState::CLONING, MachineState::CLONING_FAILURE].freeze
    # The states in which a VM's disks are on its host.
    PLACED_STATES = [MachineState::ACTIVE, MachineState::POWEROFF, MachineState::SUSPENDED].freeze
    FAILED_HOST_STATES = %w[error monitoring_error offline].freeze

    # The VMs that move.
    attr_reader :moving

    # `excluded` are the IDs of the VMs that stay, beside those of earlier runs.
    def initialize(cloud, site, excluded)
      doubt = Reality.unknown(cloud)
      raise Problem, "a failover can't start, because #{doubt}" if doubt

      @cloud = cloud
      @site = site
      @moving = site.vms.reject { |vm| excluded.include?(vm.id) }
      @increments = BackupJobs.new(cloud, site).increments?
    end

    def describe
      actions = decide
      @site.all.sort_by { |vm| [vm.priority, vm.id] }.map do |vm|
        action, reason = actions.fetch(vm.id) do
          ['exclude', @site.elsewhere?(vm) ? "its record is on #{vm.host}, which belongs to another site" : 'it stays at this site']
        end
        running = Entry.refresh(@site.record.vms.fetch(vm.id, {}), vm).fetch('running') { vm.wanted_on? }
        { id: vm.id, name: vm.name, priority: vm.priority, state: vm.state_name, running: running, optedOut: vm.wish == 'NO',
          incremental: @increments && vm.incremental?, action: action, reason: reason }
      end
    end

    private

    def decide
      pending = @moving & @site.pending
      reasons = find_obstacles(pending)
      @moving.to_h { |vm| [vm.id, ['none']] }.merge(pending.to_h { |vm| [vm.id, reasons.key?(vm.id) ? ['blocked', reasons[vm.id]] : ['move']] })
    end

    def find_obstacles(vms)
      quotas = VmBackup::Quotas.new(@cloud, @site.datastore)
      obstacles = vms.to_h { |vm| [vm.id, find_obstacle(vm) || quotas.obstacle(vm)] }.compact
      reasons = obstacles.transform_values { |obstacle| "it #{obstacle}" }
      placed, unplaced = vms.reject { |vm| reasons.key?(vm.id) }.partition { |vm| PLACED_STATES.include?(vm.state) }
      reasons.update(ask_hosts(placed, unplaced))
      reasons.merge(VmBackup::Preconditions.find_failures(@cloud, placed.reject { |vm| reasons.key?(vm.id) }, increments: @increments, merge: false))
    end

    # The failover itself deals with the other reasons of Machine#obstacle: the VM's power state and a user's lock.
    def find_obstacle(machine)
      find_template_obstacle(machine) || find_state_obstacle(machine) || machine.disk_obstacle || machine.size_obstacle
    end

    def find_template_obstacle(machine)
      return 'belongs to a virtual router, which no restore can recreate' if machine.summary['router']
      return 'has no disk to back up' if machine.summary['disks'].empty? && machine.summary['volatile'].empty?

      'backs up only some of its disks: remove DISK_IDS from its BACKUP_CONFIG' unless machine.text('BACKUPS/BACKUP_CONFIG/DISK_IDS').to_s.empty?
    end

    def find_state_obstacle(machine)
      return 'is locked by the consistency check: run `check`' if machine.locked_by_check?
      return "is #{machine.state_name}: see `onevm show #{machine.id}`" if UNSETTLED_STATES.include?(machine.state)

      "is in a failed or unknown state: see `onevm show #{machine.id}`" if machine.failed? && !machine.boot_disabled?
    end

    def ask_hosts(placed, unplaced)
      states = @cloud.list('host').to_h { |host| [host.at_xpath('NAME').text, host.at_xpath('STATE').text.to_i] }
      candidates = unplaced.empty? ? [] : states.select { |_, state| HostState::WORKING.include?(state) }.keys
      causes = Command.parallel(placed.map(&:host) | candidates, at_once: Check::Hypervisors::AT_ONCE) { |host| [host, find_outage(host, states[host])] }.to_h
      block_placed(placed, causes).merge(block_unplaced(unplaced, candidates, causes))
    end

    def block_placed(vms, causes)
      vms.select { |vm| causes[vm.host] }.to_h { |vm| [vm.id, "its host #{vm.host} is unavailable: #{causes[vm.host]}"] }
    end

    # The scheduler may deploy an unplaced VM to any monitored host, where it would be stuck if that host has just failed.
    def block_unplaced(vms, candidates, causes)
      failed = candidates.find { |host| causes[host] }
      return {} unless failed

      vms.to_h { |vm| [vm.id, "it may be deployed to #{failed}, which is unavailable: run `onehost disable #{failed}`"] }
    end

    def find_outage(host, state)
      name = HostState::NAMES[state.to_i]
      return "its state is #{name}" if FAILED_HOST_STATES.include?(name)

      # The answer is a text if the host or its libvirt doesn't respond.
      answer = Check::Hypervisors.runs?(host, 0)
      answer if answer.is_a?(String)
    end
  end
end
