require_relative '../operations/activity'
require_relative '../operations/lease'
require_relative '../runtime/cloud'
require_relative 'backlog'
require_relative 'inventory'
require_relative 'placer'
require_relative 'slots'

module Scheduler
  # Deploys and reschedules VMs in rounds, none of which waits for the VMs of an earlier one. README.md has the reasons.
  class Dispatcher
    include Clock

    # VMs in one request. The time that `rank` needs grows with the square of this number.
    BATCH = 50
    # Seconds for which the hosts' monitoring samples are reused. Hosts send one every 2 minutes.
    SAMPLE_SECONDS = 15
    PENDING = "state = #{MachineState::PENDING}".freeze
    # No index covers this condition, so it is checked for all VMs only in a full round.
    RESCHEDULED = "resched = 1 AND (state = #{MachineState::POWEROFF} OR lcm_state IN (#{ActiveState::RUNNING}, #{ActiveState::UNKNOWN}))".freeze

    # @param cloud [Cloud]
    # @param settings [Settings]
    # @param placer [Placer]
    # @yieldparam id [Integer] a VM that can't be placed
    # @yieldparam reason [String]
    def initialize(cloud, settings, placer, &report)
      @cloud = cloud
      @settings = settings
      @placer = placer
      @report = report
      @backlog = Backlog.new
      @slots = Slots.new(cloud, settings)
    end

    # Returns true if a VM has yet to try a host.
    def busy? = @backlog.busy?

    # Returns false on a follower, and during a drain.
    def permitted? = Operations::Lease.read_term && !Operations::Activity.draining?

    # @param full [Boolean] true to look for VMs to reschedule too
    # @param requested [Boolean] true if oned has asked for a placement
    # @return [Boolean] true if it has tried VMs, so that another round may find more work
    def run_round(full:, requested:)
      @slots.refresh
      update_backlog(full || requested, requested)
      return false if @backlog.empty?

      inventory = Inventory.new(@cloud, @settings.zone) { read_samples }
      capacity = inventory.measure_capacity
      @backlog.track_capacity(capacity)
      open = [false, true].to_h { |migration| [migration, @slots.select_open(capacity.keys, migration)] }
      ids = @backlog.select_batch(@slots.count_free(capacity.keys).clamp(..BATCH), @slots.count_by_user) { |migration| open[migration] }
      place(inventory, match_all(inventory, ids), open)
      ids.any?
    end

    private

    def update_backlog(full, requested)
      waiting = @cloud.select_ids("vm_pool WHERE #{PENDING}") + (full ? @cloud.select_ids("vm_pool WHERE #{RESCHEDULED}") : @backlog.migrations)
      waiting &= @backlog.ids if @settings.window? && !requested
      @backlog.reset if requested
      @backlog.update(waiting - @slots.ids) { |ids| Vm.load_all(@cloud, ids) }
    end

    def read_samples
      return @samples if @samples && now - @sampled_at < SAMPLE_SECONDS

      @sampled_at = now
      @samples = @cloud.document('hostpool.monitoring', 0)
    end

    def match_all(inventory, ids)
      vms = Vm.load_all(@cloud, ids)
      (ids - vms.map(&:id)).each { |id| @backlog.delete(id) }
      vms.filter_map do |vm|
        inventory.match(vm)
      rescue Inventory::Mismatch => e
        @backlog.record(vm)
        explain(vm, e.message)
        nil
      end
    end

    def place(inventory, matches, open)
      offers = matches.to_h { |match| [match.vm.id, match.dup.tap { |offer| offer.hosts &= open[match.vm.migration?] }] }
      offered = offers.values.select { |offer| offer.hosts.any? }
      plan = offered.empty? ? Placer::Plan.new([], {}) : @placer.plan(inventory.build_request(offered))
      matches.each { |match| record_attempt(match, offers[match.vm.id].hosts, plan) }
      plan.actions.each { |action| execute(action, offers[action.vm].vm) if offers.key?(action.vm) }
    end

    def record_attempt(match, offered_hosts, plan)
      id = match.vm.id
      # A placer gives a host only so many VMs at once, so the others may merely wait for their turn there.
      tried = plan.actions.any? { |action| action.vm == id } ? [] : offered_hosts - plan.actions.map(&:host)
      explain(match.vm, plan.reasons.fetch(id, 'No host has enough capacity.')) if @backlog.record(match.vm, hosts: match.hosts, tried: tried)
    end

    def execute(action, machine)
      return if @slots.select_open([action.host], machine.migration?).empty?
      # oned would also deploy a VM that its owner has put on hold meanwhile.
      return @backlog.delete(machine.id) unless waiting?(machine)
      return unless permitted?

      send_action(action, machine)
      @backlog.delete(machine.id)
      @slots.occupy(machine, action.host)
      @cloud.update('vm', machine.id, 'SCHED_MESSAGE' => '') unless machine.message.empty?
    rescue Cloud::Refusal => e
      raise if e.leaderless?

      record_refusal(machine, e.message)
    end

    def waiting?(machine) = @cloud.select_ids("vm_pool WHERE oid = #{machine.id} AND #{machine.migration? ? RESCHEDULED : PENDING}").any?

    # oned checks the host's capacity, and the owner's quotas.
    def send_action(action, machine)
      if machine.migration?
        @cloud.call('vm.migrate', machine.id, action.host, @settings.live_migration?, true, action.datastore, @settings.cold_migration_mode)
      else
        include_volatile_disks(machine)
        nics = action.networks.map { |nic, network| %(NIC=[NIC_ID="#{nic}",NETWORK_MODE="auto",NETWORK_ID="#{network}"]) }
        @cloud.call('vm.deploy', machine.id, action.host, true, action.datastore, nics.join("\n"))
      end
    end

    # The backups that an owner starts would otherwise omit these disks, until the nightly job has set the attribute.
    def include_volatile_disks(machine)
      return if machine.locked? || !machine.omits_disks_by_default?

      @cloud.call('vm.updateconf', machine.id, 'BACKUP_CONFIG=[BACKUP_VOLATILE=YES]', Cloud::APPEND)
    end

    def record_refusal(machine, message)
      return unless @backlog.ids.include?(machine.id) && waiting?(machine)

      @backlog.record(machine)
      @cloud.update('vm', machine.id, 'ERROR' => "#{Time.now.ctime}: #{message}") unless @cloud.show('vm', machine.id).at_xpath('LOCK')
    end

    # Each report is a database write and a log line, so only a new reason is reported.
    def explain(machine, reason)
      @report.call(machine.id, reason) unless machine.message.include?(reason[0, 80].strip)
    end
  end
end
