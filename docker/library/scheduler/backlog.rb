require_relative '../runtime/clock'
require_relative 'vm'

module Scheduler
  # The VMs that wait for a host, and the hosts that each has yet to try. A VM that fits nowhere therefore costs nothing until one of its
  # hosts gains capacity.
  class Backlog
    include Clock

    # Seconds after which a VM tries all hosts again, for changes that no event announces, such as a new ACL rule or free disk space.
    RETRY_SECONDS = 60
    # Seconds that a VM of a VM group waits for the others, because affined VMs need a host with room for all of them.
    GROUP_SECONDS = 1

    # `hosts` and `untried` are nil until the VM has been matched. It tries all hosts from the time `due`.
    Entry = Struct.new(:id, :user, :priority, :group, :demand, :migration, :due, :hosts, :untried)

    def initialize
      @entries = {}
      @capacity = {}
    end

    def empty? = @entries.empty?
    def ids = @entries.keys
    def migrations = @entries.each_value.select(&:migration).map(&:id)

    # Returns true if a VM has yet to try a host.
    def busy? = @entries.each_value.any? { |entry| entry.untried.nil? || entry.untried.any? }

    # @param waiting [Array<Integer>]
    # @yieldparam ids [Array<Integer>] the new ones
    # @yieldreturn [Array<Vm>]
    def update(waiting)
      @entries = @entries.slice(*waiting)
      yield(waiting - ids).each do |vm|
        @entries[vm.id] = Entry.new(vm.id, vm.user, vm.priority, vm.group, vm.demand, vm.migration?, vm.group ? now + GROUP_SECONDS : now)
      end
    end

    # Makes every VM try all hosts again.
    def reset = @entries.each_value { |entry| entry.due = now }

    # Lets VMs try the hosts again that have gained capacity.
    # @param capacity [Hash{Integer => Array<Integer>}] see Inventory#measure_capacity
    def track_capacity(capacity)
      known = capacity.select { |host, _| @capacity.key?(host) }
      @entries.each_value { |entry| entry.due = now if entry.hosts } if known.size < capacity.size
      grown = known.select { |host, free| free.zip(@capacity[host]).any? { |after, before| after > before } }
      @capacity = capacity
      @entries.each_value { |entry| reopen(entry, grown) if entry.hosts }
    end

    # Selects the next VMs, with the other waiting VMs of their groups.
    # @param count [Integer]
    # @param slots [Hash{Integer => Integer}] how many slots each user occupies
    # @yieldparam migration [Boolean]
    # @yieldreturn [Array<Integer>] the hosts that can take such a VM now
    # @return [Array<Integer>]
    def select_batch(count, slots)
      due = @entries.each_value.select { |entry| entry.due <= now }
      # Retries come last, so that a thousand VMs that fit nowhere don't delay a new one.
      next_entries = due.reject(&:hosts) + @entries.each_value.select { |entry| entry.untried && (entry.untried & yield(entry.migration)).any? }
      batch = select_first(next_entries.empty? ? due : next_entries, slots).min_by(count, &:id)
      batch.map(&:id) | list_members(batch.filter_map(&:group))
    end

    # Records that a VM is still waiting.
    # @param machine [Vm]
    # @param hosts [Array<Integer>] the hosts that it may use
    # @param tried [Array<Integer>] those on which it didn't fit just now
    # @return [Boolean] true if no host is left to try
    def record(machine, hosts: [], tried: [])
      entry = @entries.fetch(machine.id)
      if entry.hosts.nil? || entry.due <= now
        entry.untried = hosts
        entry.due = now + RETRY_SECONDS
      end
      entry.demand = machine.demand
      entry.hosts = hosts
      entry.untried = (entry.untried & hosts) - tried
      entry.untried.empty?
    end

    def delete(id) = @entries.delete(id)

    private

    # A placer serves the oldest VMs first, so one user's burst in the same request would delay the VMs of all others.
    def select_first(entries, slots)
      tiers = entries.group_by { |entry| [-entry.priority, slots.fetch(entry.user, 0)] }
      tiers.fetch(tiers.keys.min, [])
    end

    def list_members(groups) = @entries.each_value.select { |entry| groups.include?(entry.group) }.map(&:id)

    def reopen(entry, grown)
      cpu, memory = entry.demand
      entry.untried |= grown.filter_map { |host, free| host if free[0] >= cpu && free[1] >= memory && entry.hosts.include?(host) }
    end
  end
end
