require 'digest'
require 'json'
require 'open3'

module Check
  # Runs on a hypervisor: says as JSON which virtual machines run there, which files they have open, and which disks are there. It only reads.
  # Hypervisors may have Ruby 2.5, and no gems.
  class Probe
    DATASTORES = '/var/lib/one/datastores'.freeze
    # Name of a virtual machine as QEMU gets it, and the end of a deleted file's.
    NAME, GONE = /\A(?:guest=)?one-(\d+)(?:,|\z)/.freeze, / \(deleted\)\z/.freeze
    # Seconds for libvirt, LVM or Ceph, which may hang with their storage.
    PATIENCE = 20
    # OpenNebula writes into "1.current" which file has the state of the snapshot 1, if that isn't "1".
    SNAPSHOT = /\A\d+(?:\.current)?\z/.freeze
    OVERLAY = /\Aoverlay_(\d+)\.qcow2\z/.freeze
    # A file of QEMU's own format, and how long a chain of them may be.
    QCOW2, LONGEST = "QFI\xFB".b.freeze, 256
    # A file isn't there for us. After other errors, such as those of storage that fails, nobody knows what is there.
    GONE_ERRORS = [Errno::ENOENT, Errno::ENOTDIR, Errno::EACCES, Errno::EPERM, Errno::ELOOP, Errno::ENAMETOOLONG].freeze

    # The request names datastores with disks of machines ("stores"), folders in others to look at ("own"), or the only folders ("only"), pools of Ceph
    # ("pools"), datastores that all hosts see ("shared"), and whether there is LVM ("volumes") and whether disks will be merged ("merges"). On the
    # front-end, it names datastores of images ("files"). ROOT is the folder that takes the place of "/".
    def initialize(request, root = '')
      @request, @root = request, root
      @base = "#{root}#{DATASTORES}"
      # Who only asks what runs here mustn't wait for storage, which may hang.
      @brief = request['only'] == []
      @datastores = @brief ? [] : children(@base).grep(/\A\d+\z/)
    end

    def to_h
      return { version: 1, domains: domains, processes: processes, images: [], files: [] } if @brief

      { version: 1, domains: domains, processes: processes, open: opened | strange_bases | image_bases, folders: folders, mounts: mounts, volumes: (volumes if @request['volumes']),
        images: images, files: files, confined: (confined? if @request['merges']), tproxy: Dir.glob("#{@root}/run/netns/one_tproxy_*").any?, identity: identity,
        keys: list_private_keys }
    end

    private

    # Returns the public halves of oneadmin's SSH keys that need no passphrase.
    def list_private_keys
      files = Dir.glob("#{@root}/var/lib/one/.ssh/*").select { |file| File.file?(file) && File.readable?(file) && File.read(file, 64).to_s.include?('PRIVATE KEY') }
      files.map { |file| output('ssh-keygen', '-y', '-P', '', '-f', file).to_s.split[1] }.compact
    end

    # See enrolment/identity.rb.
    def identity
      files = Dir.glob("#{@root}/{proc/sys/kernel/random/boot_id,etc/machine-id,etc/ssh/ssh_host_*_key.pub}").sort.select { |file| File.readable?(file) }
      Digest::SHA256.hexdigest(files.map { |file| File.binread(file) }.join) if files.any? { |file| file.end_with?('boot_id') }
    end

    def children(folder, errors = [SystemCallError])
      Dir.children(folder)
    rescue *errors
      []
    end

    # Output of a command, or nil.
    def output(*words)
      out, status = Open3.capture2({ 'LC_ALL' => 'C' }, 'timeout', PATIENCE.to_s, *words, err: File::NULL)
      out if status.success?
    rescue SystemCallError
      nil
    end

    def libvirt(*words)
      output('virsh', '--connect', 'qemu:///system', '--readonly', *words)
    end

    # Number of each machine that libvirt knows, its state and the reason for that; nil if it doesn't answer.
    def domains
      text = libvirt('domstats', '--state') or return
      parts = text.split(/^Domain: /).grep(/\A'one-\d+'/)
      parts.map { |part| [/\A'one-(\d+)'/, /state\.state=(\d+)/, /state\.reason=(\d+)/].map { |number| part[number, 1].to_i } }
    end

    # Up to libvirt 12.0, AppArmor forbids to merge more than one disk of a machine.
    def confined?
      # The host setup script installs a wrapper for virt-aa-helper that allows these merges.
      helper = "#{@root}/usr/lib/libvirt/virt-aa-helper"
      return false if File.readable?(helper) && File.binread(helper, 100).to_s.include?('opennebula-kubernetes')

      version = libvirt('version', '--daemon').to_s[/^Running against daemon: ([\d.]+)/, 1].to_s.split('.').map(&:to_i)
      (version <=> [12, 1]) < 0 && libvirt('capabilities').to_s.include?('<model>apparmor</model>')
    end

    def processes
      children("#{@root}/proc").grep(/\A\d+\z/).map { |pid| process("#{@root}/proc/#{pid}") }.compact
    end

    def process(folder)
      words = File.binread("#{folder}/cmdline").split("\0")
      named = words.each_cons(2).to_h
      number = named['-name'].to_s[NAME, 1] or return
      { machine: number.to_i, uuid: named['-uuid'].to_s, arriving: words.include?('-incoming'), exposed: exposed?(named), files: (open_files(folder) unless @brief) }
    rescue SystemCallError
      # It has just ended.
      nil
    end

    # True if QEMU's options give a console the wildcard address.
    def exposed?(named)
      [named['-vnc'].to_s[/\A(.*?):\d+(?:,|\z)/, 1], named['-spice'].to_s[/(?:\A|,)addr=([^,]*)/, 1]].compact.any? { |address| address =~ /\A[0:.\[\]]*\z/ }
    end

    # Files of all processes that oneadmin may see, such as the drivers that copy disks.
    def opened
      children("#{@root}/proc").grep(/\A\d+\z/).flat_map { |pid| opened_by(pid) }.uniq
    end

    def opened_by(pid)
      open_files("#{@root}/proc/#{pid}").to_a.map(&:first)
    rescue SystemCallError
      []
    end

    # Files that disks need which are nobody's here: in datastores that the request doesn't name, such as another cloud's, and in folders with a date.
    def strange_bases
      others = (@datastores - (@request['stores'] || @datastores) - @request['shared'].to_a).flat_map { |name| Dir.glob("#{@base}/#{name}/*/disk.*") }
      (others + Dir.glob("#{@base}/*/unused-*/*/disk.*")).grep(/\/disk\.\d+\z/).flat_map { |file| chain(file).flatten.compact.drop(1) }.map { |file| place(file) || file }.uniq
    rescue SystemCallError
      []
    end

    # Images on which others are based. No machine may use these now.
    def image_bases
      files = @request['files'].to_a.flat_map { |name| Dir.glob("#{@base}/#{name}/{*,*.snap/*}") }
      based(files).reject { |file, base| base.start_with?(file[%r{\A\d+/\h+}].to_s) }.map(&:last)
    end

    # Pairs of a file and the one on which it is based, or to which it leads.
    def based(files)
      pairs = files.select { |file| File.file?(file) }.flat_map { |file| [[file, (File.realpath(file) if File.symlink?(file))], [file, parent(file)]] }
      pairs.select(&:last).map { |pair| pair.map { |path| place(path) || path.sub("#{@base}/", '') } }
    end

    def parent(path)
      base = base(real = File.realpath(path))
      File.realpath(File.absolute_path(base, File.dirname(real))) unless base.nil? || base =~ /\A\w+:/
    rescue SystemCallError
      nil
    end

    # Nil if oneadmin may not see them.
    def open_files(folder)
      Dir.children("#{folder}/fd").map { |number| open_file(folder, number) }.compact.uniq
    rescue Errno::EACCES, Errno::EPERM
      nil
    end

    # Path below the datastores, and whether it is written, and gone.
    def open_file(folder, number)
      target = File.readlink("#{folder}/fd/#{number}")
      path = place(target.sub(GONE, '')) or return
      writes = File.read("#{folder}/fdinfo/#{number}")[/^flags:\s*(\d+)/, 1].to_i(8) & 3 != 0
      # NFS keeps a deleted file under another name while it is open.
      [path, writes, target =~ GONE || File.basename(path).start_with?('.nfs') ? true : false]
    rescue Errno::ENOENT, Errno::EINVAL
      nil
    end

    # Path of a file below the datastores; nil if it is elsewhere.
    def place(path)
      mount, name = places.find { |real, _| path.start_with?("#{real}/") }
      mount && "#{name}#{path[mount.size..-1]}"
    end

    # A datastore may be a link to where its storage is mounted, which is what QEMU's open files show. Without that, it leads nowhere.
    def places
      @places ||= @datastores.select { |name| File.exist?("#{@base}/#{name}") }.map { |name| [File.realpath("#{@base}/#{name}"), name] }.to_h
    end

    # Nil if the datastores are elsewhere, or can't be read: then nobody knows what is missing.
    def folders
      return unless File.readable?(@base)

      (@request['only'] || (whole | @request['own'].to_a)).map { |name| folder(name) }.compact
    rescue SystemCallError
      nil
    end

    def whole
      (@datastores & (@request['stores'] || @datastores)).flat_map { |name| children("#{@base}/#{name}", GONE_ERRORS).grep(/\A\d+\z/).map { |id| "#{name}/#{id}" } }
    end

    # What tells whether two hosts see one datastore: its inode, and its first machine. Both are nil where it isn't there.
    def mounts
      @request['shared'].to_a.map do |name|
        path = "#{@base}/#{name}"
        [name, (File.stat(path).ino if File.exist?(path)), children(path).grep(/\A\d+\z/).map(&:to_i).min]
      end
    end

    # A machine's folder. The number of its inode and the time of its oldest entry are the same only for one and the same folder, and the time of its
    # newest entry only while nothing changes in it.
    def folder(name)
      path = "#{@base}/#{name}"
      entries = Dir.children(path)
      below = Dir.glob("#{path}/**/*").map { |file| File.lstat(file) }
      born, changed = below.map { |stat| stat.ctime.to_i * 1_000_000_000 + stat.ctime.nsec }.minmax.map(&:to_i)
      { place: name, inode: File.stat(path).ino, born: born, changed: changed, bytes: below.map { |stat| stat.blocks * 512 }.sum,
        disks: entries.grep(/\Adisk\.\d+\z/).map { |file| disk("#{path}/#{file}") }, kept: entries.grep(/\Aunmerged-\d+\z/),
        overlays: children("#{path}/tmp").select { |file| file =~ OVERLAY && File.size?("#{path}/tmp/#{file}") }.map { |file| file[OVERLAY, 1].to_i } }
    rescue *GONE_ERRORS
      nil
    end

    # The files that a disk consists of, and the one that is missing.
    def disk(path)
      chain, missing = chain(path)
      last = File.stat(chain.first) if chain.any?
      { number: path[/\d+\z/].to_i, bytes: last && last.size, time: last && last.mtime.to_i, fraction: last && last.mtime.nsec, chain: chain.map { |file| place(file) || file },
        missing: missing && (place(missing) || missing), snapshots: children("#{path}.snap").grep(SNAPSHOT).map(&:to_i).uniq }
    end

    def chain(path, found = [])
      real = File.realpath(path)
      found << real
      base = base(real)
      # Other texts name storage that isn't a file.
      return [found, nil] if base.nil? || base =~ /\A\w+:/ || found.size > LONGEST

      chain(File.absolute_path(base, File.dirname(real)), found)
    rescue *GONE_ERRORS
      [found, File.symlink?(path) ? File.expand_path(File.readlink(path), File.dirname(path)) : path]
    end

    # Name of the file on which one of QEMU's format is based, or nil. Users write raw disks, and may name a file in /proc that never ends.
    def base(path)
      return if (path.start_with?('/proc/', '/sys/') && !File.symlink?(path)) || !File.file?(path)

      File.open(path, 'rb') do |file|
        magic, _, offset, size = file.read(20).to_s.unpack('a4L>Q>L>')
        next if magic != QCOW2 || !offset.to_i.between?(1, 1 << 21) || !size.to_i.between?(1, 1023)

        file.seek(offset)
        name = file.read(size).to_s.force_encoding('UTF-8')
        name.valid_encoding? && !name.include?("\0") ? name : 'a strange name'
      end
    rescue *GONE_ERRORS
      nil
    end

    # Group, name and bytes of each logical volume.
    def volumes
      text = output('sudo', '-n', 'lvs', '--noheadings', '--nosuffix', '--units', 'b', '-o', 'vg_name,lv_name,lv_size') or return
      text.lines.map(&:split).map { |group, name, size| [group, name, size.to_i] }
    end

    # Place, inode, bytes and time of the files of images, and 1 if nobody else can write there: their datastore isn't mounted from elsewhere.
    def files
      own = File.stat(@base).dev if @request['files']
      @request['files'].to_a.flat_map { |name| children("#{@base}/#{name}").grep(/\A\h{32}\z/).map { |file| "#{name}/#{file}" } }.map do |file|
        stat = File.stat("#{@base}/#{file}")
        [file, stat.ino, stat.blocks * 512, stat.mtime.to_i, stat.dev == own && !File.symlink?("#{@base}/#{file[/\A\d+/]}") ? 1 : 0]
      end
    end

    # Images in the pools of Ceph that are asked for.
    def images
      @request['pools'].to_a.map { |pool, *login| [pool, JSON.parse(output('rbd', *login, 'ls', '--format', 'json', pool) || 'null')] }
    end
  end
end

# Alone on a host. The file folder_repair.rb comes after it to repair something.
if $PROGRAM_NAME == '-' && !defined?(REPAIRS)
  Encoding.default_external = Encoding::UTF_8
  puts JSON.generate(Check::Probe.new(JSON.parse(DATA.read), ARGV.first.to_s).to_h)
end
