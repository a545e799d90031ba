require_relative '../runtime/clock'
require_relative '../runtime/states'

module Scheduler
  # The starts and migrations that the scheduler has begun, and their limits.
  class Slots
    include Clock

    STARTS_PER_HOST = 4
    # While this many VMs copy disks, only idle hosts get another VM. The rest of the transfer driver's 15 threads stays free for them.
    COPIES = 10
    # Seconds that a round waits for oned to add the last round's VMs to their hosts.
    RECORD_SECONDS = 2
    # Values of LCM_STATE.
    UNRECORDED = 0
    COPYING = [1, 9, 31].freeze
    AT_REST = [ActiveState::RUNNING, ActiveState::UNKNOWN, *ActiveState::FAILURES].freeze

    Slot = Struct.new(:host, :user, :migration, :began, :state)

    # @param cloud [Cloud]
    # @param settings [Settings]
    def initialize(cloud, settings)
      @cloud = cloud
      @settings = settings
      @slots = {}
    end

    def ids = @slots.keys
    def count_by_user = @slots.each_value.map(&:user).tally

    # @param machine [Vm]
    # @param host [Integer]
    def occupy(machine, host) = @slots[machine.id] = Slot.new(host, machine.user, machine.migration?, now)

    # Frees the slots of operations that have ended, or exceeded ACTION_TIMEOUT.
    def refresh
      @slots.delete_if { |_, slot| now - slot.began > @settings.action_timeout }
      loop do
        read_states
        break if @slots.each_value.none? { |slot| slot.state == UNRECORDED && now - slot.began < RECORD_SECONDS }

        sleep 0.02
      end
    end

    # @param hosts [Array<Integer>]
    # @param migration [Boolean]
    # @return [Array<Integer>] the hosts that can take such a VM now
    def select_open(hosts, migration)
      slots = @slots.values.select { |slot| slot.migration == migration }
      per_host, total = migration ? @settings.migration_limits : @settings.start_limits
      return [] if total && slots.size >= total

      per_host = limit_starts(per_host) unless migration
      hosts - list_changing_hosts - slots.map(&:host).tally.select { |_, count| count >= per_host }.keys
    end

    # @param hosts [Array<Integer>]
    # @return [Integer] how many VMs a round can start at most, roughly
    def count_free(hosts) = (hosts - @slots.values.map(&:host)).size + COPIES

    private

    # The capacity and the VM list of these hosts are about to change.
    def list_changing_hosts = @slots.each_value.select { |slot| slot.state == UNRECORDED }.map(&:host)

    def limit_starts(users_limit) = count_copies >= COPIES ? 1 : users_limit || STARTS_PER_HOST
    def count_copies = @slots.each_value.count { |slot| slot.state.nil? || COPYING.include?(slot.state) }

    def read_states
      return if @slots.empty?

      rows = @cloud.query("SELECT oid, state, lcm_state, resched FROM vm_pool WHERE oid IN (#{ids.join(', ')})")
      states = rows.to_h { |row| [Integer(row.fetch('oid')), decode_state(*row.values_at('state', 'lcm_state', 'resched').map(&:to_i))] }
      @slots.select! { |id, slot| slot.state = states[id] }
    end

    # Returns nil once the operation has ended. oned clears the flag RESCHED when it begins a migration.
    def decode_state(state, lcm_state, resched)
      return UNRECORDED if resched == 1

      lcm_state if state == MachineState::ACTIVE && !AT_REST.include?(lcm_state)
    end
  end
end
