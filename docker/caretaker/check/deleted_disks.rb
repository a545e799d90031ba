module Check
  # Finds the file of a disk into which an overlay belongs: the disk, or a file below it if there were snapshots since. OpenNebula has based their
  # new files on the disk, though QEMU had the overlay between them.
  module Layers
    # Seconds.
    HALF_A_YEAR = 15_768_000

    private

    # When a merge of ours began that was killed; nil if there was none. Earlier releases gave the overlay a time that is yet to come.
    def begun(overlay)
      return File.mtime(mark(overlay)) if File.exist?(mark(overlay))

      File.ctime(overlay) if File.mtime(overlay) > Time.now + HALF_A_YEAR
    end

    def mark(overlay)
      "#{overlay}.begun"
    end

    def disk_under(overlay)
      File.realpath("#{File.dirname(overlay)}/../disk.#{File.basename(overlay)[Probe::OVERLAY, 1]}")
    end

    # Its disk, and all on which that is based.
    def layers(overlay)
      chain(disk_under(overlay)).first
    end

    # Nil if it has none.
    def below(overlay)
      path = base_path(overlay) or return
      moved?(overlay) ? snapshots(overlay)[1] : File.realpath(path)
    end

    # Libvirt may have named the disk's link. A snapshot leads that to a new file, after QEMU has left the overlay.
    def moved?(overlay)
      link = base_path(overlay)
      return false unless link && File.symlink?(link) && File.realpath(link) == disk_under(overlay) && snapshots(overlay)[1]

      left = begun(overlay) || File.mtime(overlay)
      [File.lstat(link), File.stat(link)].all? { |stat| stat.mtime >= left }
    end

    # The link doesn't say where it led before several snapshots.
    def unclear?(overlay)
      moved?(overlay) && snapshots(overlay).size > 2
    end

    # Without images, which other machines have, too.
    def snapshots(overlay)
      disk, *others = layers(overlay)
      folder = File.dirname(disk)
      [disk, *others.take_while { |file| folder.end_with?('.snap') && File.dirname(file) == folder }]
    end

    def base_path(overlay)
      base = base(overlay)
      base && File.absolute_path(base, File.dirname(overlay))
    end
  end

  # Tells whether a host died while QEMU merged an overlay into its disk. Until the merge ends, QEMU writes only to the overlay, so that has everything.
  # Afterwards it writes only to the disk, which had got every block of the overlay before.
  module CutMerge
    # Bytes that are read at once.
    PART = 1 << 20

    private

    # True if the overlay has data in a block that the disk never had. It proves nothing for a machine that can free blocks, or after a snapshot.
    def cut?(overlay, disk)
      return false if moved?(overlay)

      folder = File.dirname(File.dirname(overlay))
      definitions = Dir.glob("#{folder}/deployment.*")
      return false if definitions.empty? || definitions.any? { |file| File.read(file).include?('discard=') }

      # Only QEMU's own format tells a block that was never written from one that is zero.
      gaps = blocks(disk).select { |block| block['depth'] > 0 || block['present'] == false }
      blocks(overlay).any? { |block| block['depth'].zero? && block['data'] && block['offset'] && lacks?(gaps, block, overlay) }
    end

    def blocks(file)
      text, status = Open3.capture2('qemu-img', 'map', '--output=json', file, err: File::NULL)
      status.success? ? JSON.parse(text) : []
    end

    # True if one of the gaps is where the block has something else than zeros.
    def lacks?(gaps, block, overlay)
      first, last = block['start'], block['start'] + block['length']
      index = gaps.bsearch_index { |gap| gap['start'] + gap['length'] > first } or return false
      gaps.drop(index).take_while { |gap| gap['start'] < last }.any? do |gap|
        from, to = [gap['start'], first].max, [gap['start'] + gap['length'], last].min
        data?(overlay, block['offset'] + from - first, to - from)
      end
    end

    def data?(file, offset, size)
      (0...size).step(PART).any? { |place| IO.binread(file, [PART, size - place].min, offset + place).to_s.count("^\0") > 0 }
    end
  end

  # Runs on a hypervisor after folder_repair.rb. A running machine still has the files that somebody has deleted, so libvirt can copy them back.
  class DeletedDisks < FolderRepair
    include Layers
    include CutMerge

    # NUMBER is OpenNebula's, FILE is where QEMU had it below the datastores, and FD its open file. SNAPSHOTS has both of those that were deleted; only
    # these are missing if the disk itself isn't GONE.
    Lost = Struct.new(:number, :target, :format, :cd, :file, :fd, :gone, :snapshots, keyword_init: true)

    private

    # LINKS has the files of disks that aren't copies, by their numbers: images that the machine writes to, and CDs.
    def restore(place, links, _day)
      domain = "one-#{place[/\d+\z/]}"
      lost = lost_disks(domain, place, links.to_h)
      return "libvirt doesn't report which disks are missing" if lost.empty?

      lost.map { |disk| bring_back(domain, place, disk) }.compact.first
    end

    def bring_back(domain, place, disk)
      return "the file of disk #{disk.number} can't be identified" if disk.file.nil?

      reason = restore_snapshots(place, disk)
      reason ||= disk.cd ? restore_cd(disk) : restore_disk(domain, disk) if disk.gone
      reason || link(place, disk)
    end

    # Disks whose files or links were deleted. Another file may have the name, such as a copy that was killed.
    def lost_disks(domain, place, links)
      files = open_disks(domain)
      disks = virsh('dumpxml', domain).first.scan(%r{<disk .*?</disk>}m).map { |xml| lost_disk(xml, place, links, files) }.compact
      disks.select { |disk| disk.gone || disk.snapshots.any? || !File.exist?("#{@base}/#{place}/disk.#{disk.number}") }
    end

    # Libvirt may name a link, with two slashes in its path, and QEMU the file behind it. What is in an overlay belongs into its disk.
    def lost_disk(xml, place, links, files)
      number = xml[%r{<source file='[^']*/(?:disk\.|overlay_)(\d+)(?:\.snap/[^']*|\.qcow2)?'}, 1] or return
      own = %r{\A#{place}/(?:disk\.#{number}(?:\.snap/.+)?|tmp/overlay_#{number}\.qcow2)\z}
      found = files.select { |path,| own.match?(path) || (links[number] && (path == links[number] || path.start_with?("#{links[number]}.snap/"))) }
      _, writes, _, file = found.max_by { |_, written,| written ? 1 : 0 }
      # Of its snapshots, the newest one is the disk.
      *snapshots, disk = found.reject { |each,| each.include?('/tmp/') }.sort_by { |each, written,| [written ? 1 : 0, each[%r{\.snap/(\d+)\z}, 1].to_i] }
      Lost.new(number: number, target: xml[/<target dev='(\w+)'/, 1], format: xml[/<driver [^>]*type='(\w+)'/, 1] || 'raw',
               cd: xml.match?(/device='cdrom'/) || !writes, file: file && named(disk ? disk.first : "#{place}/disk.#{number}", number),
               fd: file, gone: (found - snapshots).any? { |each| each[2] }, snapshots: snapshots.select { |each| each[2] }.map { |each| each.values_at(0, 3) })
    end

    # Path below the datastores of each open file of a machine, whether it is written and gone, and its entry in /proc.
    def open_disks(domain)
      pids = children("#{@root}/proc").grep(/\A\d+\z/).select { |pid| process("#{@root}/proc/#{pid}").to_h[:machine] == domain[/\d+/].to_i }
      pids.flat_map do |pid|
        folder = "#{@root}/proc/#{pid}"
        children("#{folder}/fd").map { |number| open_file(folder, number)&.push("#{folder}/fd/#{number}") }.compact
      end
    end

    # NFS gives a deleted file another name while it is open.
    def named(path, number)
      return path unless File.basename(path).start_with?('.nfs')

      folder = File.dirname(path)
      return "#{folder}/disk.#{number}" unless path.include?("disk.#{number}.snap/")

      "#{folder}/#{children("#{@base}/#{folder}").grep(/\A\d+\z/).map { |name| name.to_i + 1 }.max.to_i}"
    end

    # QEMU forgets them with the file that is copied. On NFS, only the disk itself says which name one had.
    def restore_snapshots(place, disk)
      disk.snapshots.each do |file, opened|
        path = "#{@base}/#{file}"
        if File.basename(file).start_with?('.nfs') && !disk.gone
          return "the files of disk #{disk.number} can't be matched to its snapshots" if disk.snapshots.size > 1

          path = chain("#{@base}/#{place}/disk.#{disk.number}").last || path
        end
        next if File.exist?(path) || !File.exist?(opened)

        FileUtils.mkdir_p(File.dirname(path))
        reason = room(file, File.stat(opened).blocks * 512) and return reason
        text, copied = answer('cp', '--sparse=always', opened, "#{path}.copy")
        return text unless copied

        File.rename("#{path}.copy", path)
      end
      nil
    end

    def restore_disk(domain, disk)
      path = "#{@base}/#{disk.file}"
      # A full datastore stops all machines on it.
      reason = busy(domain, disk.target) || (room(disk.file, bytes(disk)) if File.exist?(disk.fd)) and return reason
      size = virsh('domblkinfo', domain, disk.target).first[/^Capacity:\s+(\d+)/, 1]
      FileUtils.mkdir_p(File.dirname(path))
      File.rename(path, "#{path}.former-#{Time.now.to_i}") if File.exist?(path)
      text, created = Open3.capture2e('qemu-img', 'create', '-q', '-f', disk.format, path, size.to_s)
      text, copied = virsh('blockcopy', domain, disk.target, path, '--reuse-external', '--wait', '--pivot', '--transient-job') if created.success?
      return if copied

      # What was copied is no disk yet, unless libvirt's answer was lost.
      File.delete(path) if File.exist?(path) && !opened.include?(disk.file)
      text.lines.last.to_s.strip
    end

    # The copy has what is in the files on which it is based, too.
    def bytes(disk)
      below = base(disk.fd)
      files = below ? chain(File.absolute_path(below, File.dirname("#{@base}/#{disk.file}"))).first : []
      [disk.fd, *files].map { |file| File.stat(file).blocks * 512 }.sum
    end

    # Nobody writes it, so QEMU's own view of the file can be copied.
    def restore_cd(disk)
      path = "#{@base}/#{disk.file}"
      return if File.exist?(path)

      FileUtils.mkdir_p(File.dirname(path))
      FileUtils.cp(disk.fd, "#{path}.copy")
      File.rename("#{path}.copy", path)
      nil
    end

    # OpenNebula looks for disk.0, which is a link to disk.0.snap/0 where it takes snapshots, or to an image or its last snapshot.
    def link(place, disk)
      name = "disk.#{disk.number}"
      path, inner = "#{@base}/#{place}/#{name}", "#{@base}/#{place}/#{name}.snap/#{name}.snap"
      own = disk.file.delete_prefix("#{place}/")
      FileUtils.mkdir_p(File.dirname(path))
      File.symlink('.', inner) if own.start_with?("#{name}.snap/") && !File.symlink?(inner)
      return if File.exist?(path)

      File.delete(path) if File.symlink?(path)
      image = "#{@base}/#{disk.file}"
      File.symlink(own == disk.file ? [image, "#{image}.snap/0"].select { |file| File.exist?(file) }.last : own, path)
      nil
    end
  end
end

if $PROGRAM_NAME == '-'
  Encoding.default_external = Encoding::UTF_8
  puts JSON.generate(Check::DeletedDisks.new(JSON.parse(DATA.read), ARGV.first.to_s).run)
end
