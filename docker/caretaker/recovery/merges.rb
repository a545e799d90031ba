require_relative '../check/host_repair'
require_relative '../runtime/clock'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'

module Recovery
  # While OpenNebula backs up a machine, that writes into overlays beside its disks. If its host dies then, OpenNebula would start it without them. So
  # they are merged into its disks first.
  class Merges
    include Clock

    # Seconds for a merge, and until the next one where something else still had its files, or where it has ended otherwise.
    LONGEST, SOON, LATER = 600, 5, 60
    # Nobody knows whether there is something to merge.
    UNSEEN = 'may have written to overlays during its backup, and no host can verify this: check that the storage of its disks responds'.freeze
    # Such as a merge that an interrupted recovery has begun.
    BUSY = /\block\b|another repair|has its files open|\A#{UNSEEN}/.freeze
    # What a host answers where the machine has gone on without an overlay.
    KEPT = %r{\A/[\w./-]+/unmerged-\d+\z}.freeze
    # `first` is when the first try began, and `reason` why the overlays are still there.
    Merge = Struct.new(:first, :ended, :reason) do
      def busy?
        ended.nil? || BUSY.match?(reason.to_s)
      end
    end

    def initialize(cloud)
      @cloud, @all = cloud, {}
    end

    # Why the machine can't start on this host yet; nil if it can. SIGHTINGS say whether there are overlays.
    def obstacle(machine, host, sightings)
      merge = @all[machine.id]
      merge = nil if merge&.ended && now > merge.ended + (merge.busy? ? SOON : LATER)
      merge ||= begin_on(host, machine, sightings) or return
      return "is waiting for its backup overlays to be merged into its disks on #{host}" unless merge.ended
      return UNSEEN if merge.reason == UNSEEN

      merge.reason && "wrote to overlays during its backup, which can't be merged into its disks: #{merge.reason}"
    end

    # True while it is worth to wait for one.
    def any?
      @all.each_value.any? { |merge| merge.busy? && now < merge.first + LONGEST }
    end

    def merging?(machine)
      @all.key?(machine.id) && @all[machine.id].ended.nil?
    end

    # True if the machine's disks are being merged, now or soon.
    def busy?(machine)
      !@all[machine.id].nil? && @all[machine.id].busy?
    end

    private

    # Returns nil if there is nothing to merge.
    def begin_on(host, machine, sightings)
      found = sightings.overlays?(machine, host)
      return merge_on(host, machine, sightings) if found

      former = @all.delete(machine.id)
      @all[machine.id] = Merge.new(former&.first || now, now, UNSEEN) if found.nil?
    end

    def merge_on(host, machine, sightings)
      puts "#{host}: merging the backup overlays of #{machine} into its disks"
      @all[machine.id] = Merge.new(@all[machine.id]&.first || now).tap do |merge|
        beside do
          merge.reason = reason(host, machine, sightings)
          merge.ended = now
        end
      end
    end

    # The other machines don't wait for it.
    def beside(&work)
      Thread.new(&work)
    end

    def reason(host, machine, sightings)
      still = -> { sightings.obstacle(machine)&.then { |reason| "it #{reason}" } }
      found = FinalStep.take('the merge', ours: FinalStep::FINE, still_so: still, memory: -> { Reality.unknown(@cloud) }, way_back: FinalStep::FINE) do
        Check::HostRepair.reasons(host, merge: [[machine.place, machine.record('RSTIME').to_i]], silence: LONGEST)[machine.place]
      end
      found unless KEPT.match?(found.to_s)
    rescue StandardError => e
      e.message
    end
  end
end
