require_relative '../check/host_repair'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'
require_relative 'hold'

module VmBackup
  # While OpenNebula backs up a running machine, each disk gets an overlay, which is merged into the disk afterwards. If that fails, the
  # machine goes on writing into the overlay, and OpenNebula doesn't notice: after the machine's next start its disk is an old one, and
  # the next backup deletes the overlay. So this merges what was left, and no backup begins before.
  class Overlays
    # What a host answers where it has put an overlay aside, and where it has to wait until the machine is off.
    KEPT, COVERED = %r{\A/[\w./-]+/unmerged-\d+\z}.freeze, /\Aa snapshot was taken/.freeze
    REPAIR = 'run the `prepareCommand` output on the host as root'.freeze

    # Reasons why machines can't be backed up now, by their numbers. Those that are being backed up are left alone. A dry run merges nothing.
    def self.merge(machines, dry_run: false)
      groups = machines.select { |machine| machine.running? || machine.off? }.group_by(&:host).reject { |host, _| host.nil? }
      Command.parallel(groups.to_a) { |host, own| new(host, own).merge(dry_run) }.reduce({}, :merge)
    end

    def initialize(host, machines)
      @host, @machines = host, machines
    end

    def merge(dry_run)
      several = @machines.select(&:needs_merges?)
      answer = Check::Hypervisors.answer(@host, @machines.map(&:place), merges: several.any?)
      places = answer.folders.to_a.reject { |folder| folder.overlays.empty? }.map(&:place)
      on, off = @machines.select { |machine| places.include?(machine.place) }.partition(&:running?)
      { **(answer.confined ? several.to_h { |machine| [machine.id, forbidden] } : {}), **off.to_h { |machine| [machine.id, waiting] }, **left(dry_run ? [] : on) }
    rescue Problem => e
      @machines.to_h { |machine| [machine.id, "its host #{@host} can't be queried for its disks: #{e.message}"] }
    end

    private

    # Reasons why these are still as they were.
    def left(machines)
      machines.to_h { |machine| [machine.id, reason(machine)] }.compact
    end

    # A backup may have begun since the list was made. It reads the disk while the machine writes into a new overlay.
    def reason(machine)
      return if machine.again.backed_up?

      Hold.on(machine, "The overlays of an earlier backup are being merged on #{@host}.") do |now|
        now.backed_up? ? nil : merge_one(now)
      end
    rescue FinalStep::Refused => e
      e.message
    rescue Problem => e
      unmerged(e.message)
    end

    def merge_one(machine)
      place = machine.place
      moved = -> { "it is no longer running on #{@host}" unless machine.running? && machine.host == @host }
      # QEMU goes on with the disk only when it has all of the overlay.
      reason = FinalStep.take('the merge of its overlays from an earlier backup', ours: FinalStep::FINE, still_so: moved, memory: -> { Reality.unknown(machine.cloud) },
                                                                                 way_back: FinalStep::FINE) do
        Check::HostRepair.reasons(@host, merge: [[place]])[place]
      end
      case reason
      when nil then nil
      when KEPT then lost(reason)
      when COVERED then "its overlays from an earlier backup can't be merged on #{@host}, because #{reason}"
      else unmerged(reason)
      end
    end

    def forbidden
      "AppArmor on #{@host} would prevent merging its overlays after the backup; #{REPAIR}"
    end

    def unmerged(cause)
      "#{@host} can't merge its overlays from an earlier backup, so its writes would be lost at power-off; " \
        "keep the VM running, and if AppArmor is blocking the merge, #{REPAIR}. Cause: #{cause}"
    end

    # Only a check locks it meanwhile.
    def waiting
      "its disks on #{@host} are missing data written after an earlier backup: merge the data with `npx opennebula-kubernetes check --repair`"
    end

    def lost(folder)
      "its disks are missing data written between an earlier backup and its last boot; the overlay files are in #{folder} on #{@host}"
    end
  end
end
