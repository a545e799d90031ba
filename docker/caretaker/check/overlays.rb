require_relative 'rule'

module Check
  # Disks that were not merged after a backup. vm-backup/overlays.rb says what becomes of them.
  class Overlays < Rule
    OVERLAY = %r{\A(\d+/\d+)/tmp/overlay_\d+\.qcow2\z}.freeze

    def findings
      @picture.each_settled.reject(&:backed_up?).flat_map do |machine|
        (host, _), home = folder(machine)
        home ? [unmerged(machine, host, home), former(machine, host, home)].compact : []
      end
    end

    private

    # With the host that sees it. That of a machine without a host is on the front-end, or stays where others see it.
    def folder(machine)
      found = @picture.folders(machine.id).select { |(_, datastore), _| datastore == machine.datastore }
      found.find { |(host, _), _| host == machine.home } || (found.first if machine.away? && @stores.mounted?(machine.datastore))
    end

    def unmerged(machine, host, home)
      # Without the disk below it, nothing can be merged: disks.rb says what to do.
      return if home.overlays.empty? || home.overlays.any? { |number| !home.disk(number)&.there? }
      return suspended(machine, host) if machine.suspended?

      writes = @picture.sightings(machine.id)[host]&.written&.any? { |file| OVERLAY.match?(file.path) }
      sentence = writes ? "After a backup, #{machine.name} still writes to an overlay on #{host} that the next backup would delete."
                        : "Data that #{machine.name} wrote after a backup is not merged into its disks on #{host}, and the next backup would delete it."
      find('unmerged-overlay', machine, [host], sentence,
           "Don't power off or back up the VM yet. `#{COMMAND} --repair` merges the overlay into its disk.",
           repair: ['merge the overlay into the disk, or keep it in a dated directory if the disk has changed since'])
    end

    # Libvirt starts it with the files that it had.
    def suspended(machine, host)
      find('unmerged-overlay', machine, [host], "#{machine.name} is #{machine.state_name}, and data that it wrote after a backup is not merged into its disks on #{host}.",
           "The VM can't resume without the overlay, which can only be merged while the VM is running. Run `#{ONE} onevm unlock #{machine.id}` and `#{ONE} onevm resume #{machine.id}`, " \
           "and then `#{COMMAND} --repair`.")
    end

    # OpenNebula may have merged some of it before it failed.
    def former(machine, host, home)
      return if home.kept.empty?

      find('former-writes', machine, [host], "The disks of #{machine.name} may be missing data written between a backup and the VM's next boot.",
           "The overlay files are in #{path(home.place)}/#{home.kept.min} on #{host}. Copy any missing data, then delete the directory.")
    end
  end
end
