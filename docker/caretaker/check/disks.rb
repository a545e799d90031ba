require_relative 'rule'

module Check
  # Whether each machine's disks are whole, and where OpenNebula looks for them. One#7662 tells how the only copy is lost otherwise.
  class Disks < Rule
    def findings
      there = @picture.each_settled.reject { |machine| machine.waiting? || machine.halfway? || (machine.away? && @stores.mounted?(machine.datastore)) }
      there.filter_map { |machine| of(machine) }
    end

    private

    def of(machine)
      host, home = machine.home, @picture.home(machine)
      return unless @picture.disks?(host)

      misplaced(machine) || unmounted(machine, host, home) || deleted(machine, home) || cut(machine, host, home) || lacking(machine, host, home) ||
        broken(machine, host, home) || copies(machine, host, home) || snapshots(machine, host, home)
    end

    # Its disks are whole on storage that its host should see, too.
    def unmounted(machine, host, home)
      return if !@stores.mounted?(machine.datastore) || lacks(machine, home).empty?

      whole = @picture.folders(machine.id).select { |(_, datastore), folder| datastore == machine.datastore && lacks(machine, folder).empty? }
      other = whole.keys.map(&:first).min or return

      find('missing-disk', machine, [host, other], "The disks of #{machine.name} are on shared storage that #{other} can access but #{host} can't.",
           "Don't start, migrate or delete the VM until #{path(machine.datastore)} is mounted on #{host} as it is on #{other}.")
    end

    # One#8040: its disks have moved to another datastore, and OpenNebula still takes the old ones for its own.
    def misplaced(machine)
      host, place = machine.host_name, machine.place
      written = @picture.sightings(machine.id)[host]&.written.to_a.map(&:path)
      folders = written.filter_map { |path| path[%r{\A\d+/#{machine.id}(?=/)}] }
      # Two datastores may lead to one folder, which then has one name for all.
      return if folders.empty? || folders.include?(place) || (written & @picture.home(machine).to_h[:disks].to_a.flat_map(&:chain)).any?

      find('other-datastore', machine, [host],
           "#{machine.name} writes to #{path(folders.first)} on #{host}, but OpenNebula expects its disks in #{path(place)}. The VM would next boot from outdated disks.",
           "Don't power off or migrate the VM until you have saved its data. Then shut it down from the guest, rename #{path(place)}, " \
           "and copy #{path(folders.first)} to that path. Keep both directories until the VM has started.")
    end

    # A file goes when its last reader does, so the machine still runs.
    def deleted(machine, home)
      @picture.sightings(machine.id).each do |host, seen|
        next unless seen.written&.any?(&:gone) || (host == machine.home && seen.files.to_a.any? && (lacks(machine, home).any? || base_gone?(machine, home, seen)))

        renamed = renamed(machine, host, home, seen.written.to_a) and return renamed
        return find('deleted-disk', machine, [host],
                    "#{machine.name} writes to a disk that was deleted on #{host}. All data on the disk will be lost when the VM is powered off.",
                    "Don't power off the VM. `#{COMMAND} --repair` restores the disk while #{machine.name} is running.",
                    repair: ['copy its disks back to their original paths while the VM is running'])
      end
      nil
    end

    # True if its disk is based on a file of its own that only QEMU still has, such as one of a snapshot.
    def base_gone?(machine, home, seen)
      machine.disks.any? do |disk|
        below = "#{machine.place}/disk.#{disk.number}.snap/"
        home&.disk(disk.number)&.missing.to_s.start_with?(below) && seen.files.any? { |file| file.gone && file.path.start_with?(below) }
      end
    end

    # QEMU goes on with a file that somebody has renamed, and with it when it has its name again. Elsewhere, it would be another file.
    def renamed(machine, host, home, written)
      missing, strange = lacks(machine, home), written.map(&:path) - home.to_h[:disks].to_a.flat_map(&:chain)
      return unless written.none?(&:gone) && missing.one? && strange.one? && strange.first.start_with?("#{machine.datastore}/") && !strange.first.include?('/tmp/overlay_')

      number = missing.first.number
      right = home&.disk(number)&.missing || "#{machine.place}/disk.#{number}"
      find('deleted-disk', machine, [host],
           "Disk #{number} of #{machine.name} was renamed on #{host} while in use. The VM won't find the disk at its next boot.",
           "Don't power off the VM. Restore the file name while the VM is running: run `mv -n #{path(strange.first)} #{path(right)}` on #{host}.")
    end

    # Disks that a folder doesn't have.
    def lacks(machine, folder)
      machine.disks.select(&:file?).reject { |disk| folder&.disk(disk.number)&.there? }
    end

    # Its migration has failed. Where its disks came from, they are whole; what has arrived may be a part of them, with a newer date.
    def cut(machine, host, home)
      return unless machine.stranded?

      whole = @picture.others(machine, @stores).select { |_, folder| complete?(machine, folder) }.map { |(name, _), _| name }
      former = @stores.history(machine.id)[-2]&.then { |record| record.at_xpath('HOSTNAME')&.text }
      return failed_before(machine, host, former) if @picture.silent.key?(former)
      return if whole.empty? || (former && !whole.include?(former))

      failed_migration(machine, host, [former || whole].flatten, home)
    end

    # OpenNebula may have been deleting them there when it lost the connection. Then only what has arrived is whole.
    def complete?(machine, folder)
      machine.disks.select(&:file?).all? { |disk| folder.disk(disk.number)&.whole? }
    end

    def lacking(machine, host, home)
      missing = lacks(machine, home)
      return if missing.empty?

      number = missing.first.number
      others = @picture.others(machine, @stores).select { |_, folder| folder.disk(number)&.there? }
      return nowhere(machine, host, number) if others.empty?

      # To a machine that returns, OpenNebula brings only what the front-end has.
      whole = others.select { |(name, _), folder| machine.returning? ? name == Hypervisors::FRONT_END : whole?(machine, home, name, folder) }
      whole.empty? ? old(machine, host, number, others) : stranded(machine, host, whole.keys.map(&:first))
    end

    # True if nothing newer is lost when this folder takes the place of the one at home: disk by disk.
    def whole?(machine, home, host, folder)
      return false if lacks(machine, folder).any?

      # OpenNebula notes that time also for a start that fails.
      ran = machine.unstarted? ? 0 : machine.record('RSTIME').to_i
      return @stores.left_last?(machine, host) if ran.zero?

      Disks.own(machine, home).all? { |disk| disk.same?(folder.disk(disk.number)) } && folder.disks.filter_map(&:time).max.to_i >= ran
    end

    # It has run without these copies since, so only a person can say what they are worth.
    def old(machine, host, number, others)
      copies = others.map { |(name, _), folder| "#{name} has a copy#{day(folder.disk(number))}" }.sort
      find('missing-disk', machine, [host, *others.keys.map(&:first)],
           "Disk #{number} of #{machine.name} is missing on #{host}. #{list(copies)}, but #{machine.name} has since run without #{others.one? ? 'it' : 'them'}.",
           "Don't start, migrate or delete the VM.#{" First check #{list(@picture.silent.keys)}, which didn't respond." if @picture.silent.any?}#{overlay(machine, number)} " \
           "Restore the disk from a backup if a newer one exists. Otherwise copy only this file to #{path(machine.place)} on #{host}, and leave the other files there unchanged.")
    end

    def day(disk)
      disk.time ? " from #{Time.at(disk.time).utc.strftime('%-d %B %Y')}" : ''
    end

    def stranded(machine, host, others)
      sentence = "The disks of #{machine.name} are on #{list(others)}, but OpenNebula expects them on #{host}. The next migration will delete them."
      return failed_return(machine, host, others, sentence) if machine.returning?

      from = others.first
      able = others.one? && from != Hypervisors::FRONT_END && still?(machine)
      find('disk-elsewhere', machine, [host, *others], sentence,
           "Don't start, migrate or delete the VM until its disks are on #{host}.#{" `#{COMMAND} --repair` copies them there." if able}",
           repair: able ? ["copy its disks from #{from} to #{host}", "keep the old disks on #{from} in a dated directory", *restart(machine)] : [],
           place: { from: from, to: host }, bytes: @picture.folders(machine.id).values.map(&:bytes).max)
    end

    # True if nothing writes to its disks, wherever they are, and OpenNebula doesn't start it. A silent host where it was may have newer ones.
    def still?(machine)
      (machine.resting? || machine.unstarted?) && @picture.sightings(machine.id).empty? &&
        (@stores.history(machine.id).map { |record| record.at_xpath('HOSTNAME')&.text } & @picture.silent.keys).empty?
    end

    def restart(machine)
      machine.unstarted? ? ["retry starting the VM (onevm recover --retry #{machine.id})"] : []
    end

    # OpenNebula refuses to recover a locked machine, so people can't just run the command.
    def failed_migration(machine, host, others, home)
      part = home && home.disks.any? ? ', which has at most a partial copy' : ''
      find('disk-elsewhere', machine, [host, *others],
           "The disks of #{machine.name} are on #{list(others)}, but OpenNebula expects them on #{host}#{part}. The next migration will delete them.",
           "The VM's migration failed. `#{COMMAND} --repair` rolls it back to #{list(others)}. Never run `onevm recover --success #{machine.id}`.",
           repair: ["roll the VM back to #{list(others)} (onevm recover --failure #{machine.id})"])
    end

    def failed_before(machine, host, former)
      find('disk-elsewhere', machine, [host], "The migration of #{machine.name} from #{former} to #{host} failed, and #{former} wasn't checked. That host may have the only complete copy of the disks.",
           "Don't start or delete the VM until `#{COMMAND}` has checked #{former} again. Never run `onevm recover --success #{machine.id}`.")
    end

    def failed_return(machine, host, others, sentence)
      find('disk-elsewhere', machine, [host, *others], sentence,
           "OpenNebula failed to transfer the disks to #{host}. Run `#{ONE} onevm show #{machine.id}` for the reason, then `#{COMMAND} --repair` to retry. " \
           "Never run `onevm recover --success #{machine.id}`.",
           repair: ["retry the disk transfer to #{host} (onevm recover --retry #{machine.id})"])
    end

    def nowhere(machine, host, number)
      silent, image = @picture.silent.keys, @picture.home(machine)&.disk(number)&.missing.to_s[%r{\d+/\h{32}(?=[/.]|\z)}]
      more = if image then "The disk is the image #{path(image)}. First check that its datastore is mounted on the host."
             elsif silent.empty? then 'No other host has it.'
             else "It may be on #{list(silent)}, which #{silent.one? ? "wasn't" : "weren't"} checked."
             end
      find('missing-disk', machine, [host], "Disk #{number} of #{machine.name} is missing on #{host}. #{more}",
           "Don't start, migrate or delete the VM until you have located the disk.#{overlay(machine, number)} If the disk is lost, restore it from a backup.")
    end

    # Merged into an older disk, it would destroy that.
    def overlay(machine, number)
      return unless @picture.home(machine)&.overlays.to_a.include?(number)

      " The VM's latest writes are in #{path(machine.place)}/tmp and apply only to the original disk. Move that directory away before you put another disk in place."
    end

    def broken(machine, host, home)
      disks = machine.disks.select { |one| one.file? && one.qcow2? }
      disk = disks.find { |one| home.disk(one.number).missing && home.disk(one.number).chain.any? } or return
      missing = path(home.disk(disk.number).missing)
      find('missing-base', machine, [host], "Disk #{disk.number} of #{machine.name} needs the backing file #{missing}, which is missing on #{host}.",
           "Restore the file, for example from a datastore backup. If the VM is running, don't power it off until then.")
    end

    # While it runs, the disks that it has open are the right ones, and others are old: unused.rb has these.
    def copies(machine, host, home)
      return if home.nil? || @picture.places(machine.id).any?

      others = @picture.others(machine, @stores).select { |_, folder| Disks.own(machine, folder).any? }
      others = others.reject { |(place, _), folder| Disks.left?(machine, place, folder, home, @stores) }.keys.map(&:first) - [host]
      return if others.empty?

      find('two-copies', machine, [host, *others],
           "#{machine.name} has differing copies of its disks on #{list([host, *others])}. OpenNebula uses the copy on #{host}.",
           "Determine which copy is complete and current. Don't rely on the date: an interrupted copy is also newer, but smaller. Boot a clone of each elsewhere, or " \
           "compare them with `qemu-img check`. Then rename the wrong directory #{path(machine.place)}, and delete it once you are sure that it isn't needed.")
    end

    # True if a migration has left a folder: the same disks as at home, since it couldn't delete the old ones, or a part of them, since it failed.
    def self.left?(machine, host, folder, home, stores)
      return false unless (folder.overlays - home.overlays).empty?

      own, others = [home, folder].map { |each| Disks.own(machine, each) }
      (own.size == others.size && own.all? { |disk| disk.same?(folder.disk(disk.number)) }) ||
        (stores.never_came?(machine, host) && !stores.lacks?(folder.disks.filter_map(&:time).max))
    end

    # Without the CD that OpenNebula makes at each start. On Ceph or LVM, a folder has hardly more than that.
    def self.own(machine, folder)
      numbers = machine.disks.select(&:file?).map(&:number)
      folder.to_h[:disks].to_a.select { |disk| numbers.include?(disk.number) }
    end

    def snapshots(machine, host, home)
      machine.disks.select { |disk| disk.file? && disk.cloned }.each do |disk|
        lost = disk.snapshots - home.disk(disk.number)&.snapshots.to_a
        next if lost.empty?

        return find('missing-snapshot', machine, [host],
                    "Disk #{disk.number} of #{machine.name} is missing snapshot #{lost.first} on #{host}. Reverting to the snapshot will fail.",
                    "Delete the snapshot with `#{ONE} onevm disk-snapshot-delete #{machine.id} #{disk.number} #{lost.first}`, and create a new one.")
      end
      nil
    end
  end
end
