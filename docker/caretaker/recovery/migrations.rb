require_relative '../check/hypervisors'
require_relative '../runtime/cloud'
require_relative '../runtime/states'
require_relative 'host'

module Recovery
  # Live migrations that the death of the former host has ended. OpenNebula takes such a machine for one of the dead host, though it may run
  # on the new one already.
  class Migrations
    # Seconds before a host was known to be dead in which OpenNebula may have noticed that a migration had ended.
    RECENT = 600

    # The first is the ID of the dead host, the second when it was dead.
    def initialize(cloud, host, dead_at)
      @cloud, @host, @dead_at = cloud, host, dead_at
    end

    # Reason why a machine of the dead host can't start elsewhere yet; nil if it can.
    def obstacle(machine)
      return if machine.since < @dead_at - RECENT

      target = target(machine.id)
      return if target.nil? || target.dead?

      case runs = Check::Hypervisors.runs?(target.name, machine.id)
      when true then "was migrating to #{target.name} and is running there, unknown to OpenNebula: stop it on that host with `virsh --connect qemu:///system destroy one-#{machine.id}`"
      when String then "was migrating to #{target.name} and may be running there: #{runs}"
      end
    end

    private

    # The host to which it was migrating at last; nil if it wasn't.
    def target(id)
      records = @cloud.show('vm', id).xpath('HISTORY_RECORDS/HISTORY').to_a.last(3)
      hosts, actions = %w[HID ACTION].map { |field| records.map { |record| record.at_xpath(field)&.text.to_i } }
      Host.show(@cloud, hosts[1]) if hosts.values_at(0, 2) == [@host, @host] && actions.first == MachineAction::LIVE_MIGRATE
    end
  end
end
