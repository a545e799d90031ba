require_relative 'rule'

module Check
  # Machines that write into another file than the one that their next start takes. OpenNebula leads a disk to its new file only after a snapshot, or
  # after a whole backup in the mode SNAPSHOT, and may be killed before. Of snapshots that people take by `virsh`, it knows nothing.
  class NextStart < Rule
    # OpenNebula or libvirt brings these back by itself, and overlays.rb has those of backups.
    PASSING = %r{/tmp/overlay_\d+\.qcow2\z|\.snap/rs_tmp\z|\.TRANSIENT-}.freeze

    def findings
      @picture.each_settled.select(&:running?).filter_map { |machine| of(machine) }
    end

    private

    def of(machine)
      home, written = @picture.home(machine), @picture.sightings(machine.id)[machine.host_name]&.written.to_a
      return if home.nil? || written.any?(&:gone)

      paths = written.map(&:path)
      file = (paths.select { |path| own?(machine, path) }.grep_v(PASSING) - home.disks.flat_map(&:chain)).min or return
      disk = machine.disks.select(&:written?).find { |one| idle?(home.disk(one.number), paths) } or return
      older(machine, disk, file, home.disk(disk.number).chain.first)
    end

    # True for a file of one of its disks, which may be an image.
    def own?(machine, path)
      path.start_with?("#{machine.place}/disk.") || machine.disks.any? { |disk| !disk.cloned && disk.source.to_s.end_with?(path[%r{\A\d+/\h{32}}] || ' ') }
    end

    # True if the disk is there, and QEMU doesn't write to it.
    def idle?(disk, paths)
      !disk.nil? && disk.whole? && !paths.include?(disk.chain.first)
    end

    def older(machine, disk, file, next_one)
      host = machine.host_name
      find('older-next-time', machine, [host],
           "#{machine.name} writes to #{path(file)} on #{host}, but its next boot will use the older #{path(next_one)}. A snapshot caused this.",
           "Don't power off the VM. If a backup is in progress, wait for it to finish. Then run " \
           "`virsh --connect qemu:///system blockcommit one-#{machine.id} #{disk.target} --shallow --active --pivot` on #{host} to merge the writes into the older file.")
    end
  end
end
