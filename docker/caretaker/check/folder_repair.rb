require 'fileutils'

module Check
  # Runs on a hypervisor after probe.rb: does what the request says with folders of machines, and says as JSON why something couldn't be done. It
  # deletes no disk, and can be killed at any time.
  class FolderRepair < Probe
    ACTIONS = %w[move merge room arrive discard restore].freeze
    # Beside the datastores.
    LOCK = '.repair'.freeze
    # Tries, with a pause, while another repair ends.
    TRIES, PAUSE = 20, 0.2
    # STATE of a machine that libvirt knows, and that doesn't run.
    OFF = 5
    # Seconds.
    A_MINUTE = 60
    # Bytes that each merge writes in a second, also on busy storage.
    SLOWEST = 4 << 20
    # Why an overlay can't be merged which QEMU has open, or may have, and libvirt doesn't name.
    UNSEEN = 'a snapshot was taken on top of the overlay, or oneadmin can\'t see QEMU\'s open files: run `onevm unlock` and `onevm poweroff` for the VM, then repeat the repair'.freeze
    # Why nobody knows into which file an overlay belongs.
    SEVERAL = 'several snapshots were taken since the backup: rebase the overlay onto the file below the first snapshot with `qemu-img rebase -u -F qcow2 -b FILE %s`, ' \
              'then repeat the repair'.freeze

    # Reasons by folder; empty if all is done. A former repair may still run here.
    def run
      steps = ACTIONS.flat_map { |action| @request[action].to_a.map { |place, fact| [action, place, fact] } }
      File.open("#{@base}/#{LOCK}", File::RDWR | File::CREAT, 0o600) do |lock|
        free = TRIES.times.any? { lock.flock(File::LOCK_EX | File::LOCK_NB) || (sleep(PAUSE) && false) }
        return steps.map { |_, place, _| [place, 'another repair is in progress on the host'] }.to_h unless free

        day = Time.now.strftime('%F')
        steps.map { |action, place, fact| [place, attempt { send(action, place, fact, day) }] }.to_h.compact
      end
    end

    private

    def attempt
      yield
    rescue SystemCallError => e
      e.message
    end

    # An image has snapshots beside it.
    def open?(place)
      (runs?(place) && hidden?(place)) || opened.any? { |file| file.start_with?("#{place}/", "#{place}.") || file == place }
    end

    # All disks, snapshots and images with the files on which they are based. Storage that fails would hide some.
    def bases
      @datastores.each { |name| children("#{@base}/#{name}", GONE_ERRORS) }
      machines = '{disk.*,disk.*.snap/*,tmp/overlay_*.qcow2}'
      based(Dir.glob("#{@base}/*/{*,*.snap/*,*/#{machines},unused-*/*/#{machines}}"))
    end

    # A guest writes what it likes at the beginning of a raw disk.
    def parent(path)
      base = super
      base unless base.nil? || raw?(path)
    end

    # By the newest definition of its machine, if that has one.
    def raw?(path)
      definition = Dir.glob("#{File.dirname(path)}/deployment.*").max_by { |file| File.mtime(file) } or return false
      File.read(definition).scrub.scan(%r{<disk .*?</disk>}m).any? { |disk| disk.include?("/#{File.basename(path)}'") && disk =~ /type=['"]raw/ }
    end

    # True if something else than its QEMU has its files open, such as a backup.
    def read?(place)
      others = children("#{@root}/proc").grep(/\A\d+\z/).reject { |pid| process("#{@root}/proc/#{pid}") }
      others.any? { |pid| opened_by(pid).any? { |file| file.start_with?("#{place}/") } }
    end

    # True if a machine runs here, or may. Where nobody shows us its process, libvirt knows it, if that answers.
    def runs?(place)
      number = place[%r{\A\d+/(\d+)\z}, 1]&.to_i or return false
      return true if processes.any? { |process| process[:machine] == number }

      known = domains
      known ? known.any? { |id, state,| id == number && state != OFF } : blind?
    end

    # True if oneadmin sees no process of others.
    def blind?
      File.exist?("#{@root}/proc/self") && !File.exist?("#{@root}/proc/1")
    end

    # True if oneadmin may not see which files its QEMU has open.
    def hidden?(place)
      processes.none? { |process| process[:machine] == place[/\d+\z/].to_i && process[:files] }
    end

    # Disks that come from elsewhere mustn't take the room of those that grow here.
    def room(place, bytes, _day = nil)
      left = output('df', '--output=avail', '-B1', "#{@base}/#{place[/\A\d+/]}").to_s.lines.last.to_i
      "its datastore doesn't have #{bytes} bytes of free space" if left < bytes + bytes / 10
    end

    # Writes what a machine has in its overlays into its disks. Where that is too late, it keeps them in a folder, and returns its path. OpenNebula
    # merges one disk after the other and goes on after a failure, so each is another case.
    def merge(place, _fact, _day)
      overlays = children("#{@base}/#{place}/tmp").grep(OVERLAY).map { |name| "#{@base}/#{place}/tmp/#{name}" }.select { |file| File.size?(file) }
      return if overlays.empty?
      return merge_running(place, overlays) if runs?(place)
      return 'a process has its files open' if open?(place)

      start = last_start(place)
      late, good = overlays.partition { |overlay| outdated?(overlay, start) }
      needed(place, overlays) || full(place, good) || good.map { |overlay| commit(overlay) }.compact.first || doubtful(late, start) || (keep(place) if late.any?)
    end

    # Why nothing can be merged or put away: something else is based on the disk below an overlay, and would change with it, or on the overlay.
    def needed(place, overlays)
      disks, below = [overlays.flat_map { |file| layers(file) }, overlays.map { |file| below(file) }].map { |files| files.compact.map { |file| place(file) } }
      file, base = bases.find do |file, base|
        next if file.start_with?("#{place}/tmp/")

        real = place(File.realpath("#{@base}/#{file}"))
        base.start_with?("#{place}/tmp/") || (below.include?(base) && ![base, *disks].include?(real))
      end
      return if file.nil?

      "#{file} has the backing file #{base}, so nothing is merged. If its format in OpenNebula is qcow2, flatten it with `qemu-img convert`, and replace it with " \
        'the result while it is not in use. If its format is raw, the guest wrote that header itself'
    end

    # A full datastore stops all machines on it. That of a persistent image is another one.
    def full(place, overlays)
      stores = overlays.group_by { |file| (place(below(file).to_s) || place)[/\A\d+/] }
      stores.map { |store, files| room(store, files.map { |file| File.stat(file).blocks * 512 }.sum) }.compact.first
    end

    # By the clock of the host. Each start there writes a new definition, and a machine that came while it ran has none.
    def last_start(place)
      children("#{@base}/#{place}").grep(/\Adeployment\.\d+\z/).map { |name| File.mtime("#{@base}/#{place}/#{name}") }.max || Time.at(0)
    end

    # True if its disk has changed since, or the machine was started without it.
    def outdated?(overlay, start)
      below = below(overlay)
      return true unless layers(overlay).include?(below)

      return begun(overlay) < start if begun(overlay)

      start > File.mtime(overlay) || (File.mtime(below) > File.mtime(overlay) && !cut?(overlay, below))
    end

    # A merge that ended with its machine has left a part of the overlay in the disk, and one that succeeded all of it. Only then, the machine has
    # gone on with the disk, or nothing differs.
    def doubtful(overlays, start)
      recent = overlays.select { |file| File.mtime(file) > start }
      unclear = recent.find { |file| unclear?(file) } and return format(SEVERAL, unclear)

      overlay = recent.find do |file|
        disk = below(file) || disk_under(file)
        (File.mtime(disk) - File.mtime(file)).between?(0, A_MINUTE + File.size(file) / SLOWEST) && !Open3.capture2e('qemu-img', 'compare', '-q', file, disk).last.success?
      end or return
      "#{below(overlay) || disk_under(overlay)} may contain only part of #{overlay}. Copy both files, merge the copies with `qemu-img commit`, and check which " \
        'disk is intact. Keep that disk, and delete the overlay'
    end

    # This empties the overlay at its end. If it is killed before, the disk is newer, and it has to go on all the same.
    def commit(overlay)
      text, named = moved?(overlay) ? answer('qemu-img', 'rebase', '-u', '-F', 'qcow2', '-b', below(overlay), overlay) : [nil, true]
      return text unless named

      FileUtils.touch(mark(overlay))
      text, merged = answer('qemu-img', 'commit', '-q', overlay)
      return text unless merged

      File.delete(overlay, mark(overlay))
      nil
    end

    # Libvirt does that while the machine runs.
    def merge_running(place, overlays)
      return 'another process, such as a backup, is reading its disks' if read?(place)

      domain, folder = "one-#{place[/\d+\z/]}", "#{@base}/#{place}"
      text, told = virsh('domblklist', domain)
      return text unless told

      written = text.scan(%r{^ *(\S+) +\S+/overlay_(\d+)\.qcow2$})
      reason = written.any? && (needed(place, overlays) || full(place, overlays) || written.lazy.map { |disk| merge_one(domain, folder, *disk) }.reject(&:nil?).first)
      return reason if reason
      return UNSEEN if open?("#{place}/tmp") || (hidden?(place) && overlays.any? { |file| File.exist?(file) })
      # It was started again without them.
      return keep(place) if written.empty?

      virsh('snapshot-delete', domain, "#{domain}-backup", '--metadata')
      # The others were merged by OpenNebula, or their disks were attached again without them.
      overlays.any? { |file| File.exist?(file) } ? keep(place) : FileUtils.rm_rf("#{folder}/tmp")
      nil
    end

    def merge_one(domain, folder, target, number)
      reason = busy(domain, target) and return reason
      text, merged = virsh('blockcommit', domain, target, '--base', "#{folder}/disk.#{number}", '--active', '--pivot', '--keep-relative')
      return text unless merged

      File.delete("#{folder}/tmp/overlay_#{number}.qcow2")
      nil
    end

    def keep(place)
      "#{@base}/#{place}/unmerged-#{Time.now.to_i}".tap { |path| File.rename("#{@base}/#{place}/tmp", path) }
    end

    # Why libvirt can't do something with a disk. It goes on with a merge or copy of ours that was killed, which changes nothing until it is ended.
    def busy(domain, target)
      text, = virsh('blockjob', domain, target, '--info')
      return unless text.include?('%')
      return "libvirt is running another job on #{target}: #{text}" unless text =~ /\A(?:Active Block Commit|Block Copy)/ && !attended?(domain)

      virsh('blockjob', domain, target, '--abort')
      nil
    end

    # True if somebody waits for what libvirt does with a machine, such as a migration.
    def attended?(domain)
      children("#{@root}/proc").grep(/\A\d+\z/).any? do |pid|
        words = File.binread("#{@root}/proc/#{pid}/cmdline").split("\0")
        File.basename(words.first.to_s) == 'virsh' && words.include?(domain)
      rescue SystemCallError
        false
      end
    end

    def virsh(*words)
      answer('virsh', '--connect', 'qemu:///system', *words)
    end

    # What a command says, and whether it has succeeded. One that was killed says nothing.
    def answer(*words)
      text, status = Open3.capture2e({ 'LC_ALL' => 'C' }, *words)
      [text.strip.empty? ? "`#{words.join(' ')}` printed no message" : text.strip, status.success?]
    end
  end
end
