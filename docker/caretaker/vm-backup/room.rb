require_relative '../check/hypervisors'
require_relative 'ceph_snapshots'
require_relative 'progress'

module VmBackup
  # OpenNebula copies the disks of a machine into its folder before restic reads them. If that fills the file system, all machines pause there
  # that write to it. So no backup begins where its copy might not fit.
  class Room
    SCRIPT = "REPAIRS = true\n#{Check::Hypervisors::PROBE}#{File.read(File.join(__dir__, 'room_probe.rb'))}".freeze
    CONFIGURATION = '/etc/one/oned.conf'.freeze
    # Where OpenNebula's drivers read of another folder for the copies.
    DRIVERS, FOLDER = '/var/lib/one/remotes/etc/datastore/datastore.conf'.freeze, /^\s*(?:export\s+)?BACKUP_BASE_PATH="?([^"\s]+)/.freeze
    # Copies at the same time, in all and on each hypervisor, unless oned.conf has other numbers.
    AT_ONCE = { 'MAX_BACKUPS' => 5, 'MAX_BACKUPS_HOST' => 2 }.freeze
    # The machines go on writing meanwhile.
    SHARE = 1.1

    Copy = Struct.new(:machine, :bytes, :place, :free) do
      # Storage that several hosts see has a name with its server.
      def shared?
        place.include?(':')
      end
    end

    class << self
      # Reasons why there is no room for the backups of these machines, by their numbers.
      def reasons(machines, increments: false)
        return {} if Simulation::Probe.present

        groups = machines.group_by(&:host).reject { |host, _| host.nil? }
        # A full backup has two copies of each Ceph disk on the host: the raw export and its conversion to qcow2.
        copies = Command.parallel(groups.to_a) { |host, own| ask(host, own, rbd_copies: increments ? 1 : 2) }.flatten
        copies.group_by { |copy| copy.shared? ? copy.place : [copy.machine.host, copy.place] }.values.map { |own| full(own) }.reduce({}, :merge)
      end

      # Why so many bytes don't fit beside the disks of a machine; nil if they do, or if its host doesn't say.
      def lack(machine, bytes)
        free = ask(machine.host, [machine], nil).map(&:free).min unless Simulation::Probe.present
        "the backup needs #{Progress.size(bytes)}, but only #{Progress.size(free)} are free on #{machine.host}" if free && bytes * SHARE > free
      end

      private

      # A failed check doesn't prevent the backup.
      def ask(host, machines, base = written(DRIVERS)[FOLDER, 1], rbd_copies: 0)
        room = machines.map { |machine| [machine.place, machine.saved_files, rbd_copies.zero? ? [] : CephSnapshots.list_images(machine)] }
        request = { room: room, base: base, rbd_copies: rbd_copies }
        answer = JSON.parse(Check::Hypervisors.run(host, SCRIPT, request))
        known = machines.to_h { |machine| [machine.place, machine] }
        answer['room'].to_a.filter_map { |place, bytes, source, free| Copy.new(known[place], bytes, source, free) if known[place] && !source.empty? }
      rescue Problem, JSON::ParserError => e
        warn "warning: the free space on #{host} can't be checked: #{e.message}"
        []
      end

      # The largest ones stay out until the others fit.
      def full(copies)
        free, count = copies.map(&:free).min, at_once(copies.first.shared? ? 'MAX_BACKUPS' : 'MAX_BACKUPS_HOST')
        left = copies.sort_by(&:bytes)
        out = []
        out << left.pop while left.last(count).sum(&:bytes) * SHARE > free
        out.to_h { |copy| [copy.machine.id, reason(copy, free)] }
      end

      def reason(copy, free)
        alone = copy.bytes * SHARE <= free
        "a backup copies its disks on #{copy.machine.host} and needs #{Progress.size(copy.bytes)}, but only #{Progress.size(free)} are free" \
          "#{', which is too little alongside another backup: free up space, or set `MAX_BACKUPS_HOST = 1`' if alone}; all VMs on the host would pause"
      end

      def at_once(name)
        [written(CONFIGURATION)[/^\s*#{name}\s*=\s*"?(\d+)/, 1]&.to_i || AT_ONCE.fetch(name), 1].max
      end

      def written(file)
        File.exist?(file) ? File.read(file) : ''
      end
    end
  end
end
