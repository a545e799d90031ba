require_relative '../recovery/host'
require_relative '../recovery/sightings'
require_relative 'overlays'
require_relative 'room'

module VmBackup
  # What a VM's host must confirm before a backup. A planned failover asks the same before it stops a VM.
  module Preconditions
    class << self
      # Returns why a VM can't be backed up safely, by VM ID. Without `merge`, nothing changes on the hosts.
      def find_failures(cloud, machines, increments:, merge: true)
        failures = Overlays.merge(machines, dry_run: !merge)
        remaining = -> { machines.reject { |machine| failures.key?(machine.id) } }
        failures = failures.merge(find_hidden(cloud, remaining.call))
        failures.merge(Room.reasons(remaining.call, increments: increments))
      end

      private

      # OpenNebula's driver writes into the disks of a VM that it takes for off, and deletes files.
      def find_hidden(cloud, machines)
        off = machines.select(&:off?)
        return {} if off.empty?

        seen = Recovery::Sightings.new(Recovery::Host.all(cloud))
        off.to_h { |machine| [machine.id, seen.obstacle(machine)] }.compact.transform_values { |reason| "it #{reason}" }
      end
    end
  end
end
