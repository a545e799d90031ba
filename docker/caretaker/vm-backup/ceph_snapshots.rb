require_relative '../runtime/command'

module VmBackup
  # Up to OpenNebula 7.2, a backup that was cancelled leaves its snapshot on Ceph, and each later one fails since the snapshot exists.
  class CephSnapshots
    OPTIONS = { 'CEPH_USER' => '--id', 'CEPH_KEY' => '--keyfile', 'CEPH_CONF' => '--conf' }.freeze
    # Each line of the input has the words for one disk. rbd ends with 2 (ENOENT) if there is no such snapshot, as usual.
    SCRIPT = 'code=0; while read -ra words; do said=$(rbd "${words[@]}" </dev/null 2>&1) || (($? == 2)) || { echo "$said" >&2; code=1; }; done; exit $code'.freeze

    # Words that no shell and no option of `rbd` changes.
    PLAIN = %r{\A[\w/][\w./:@-]*\z}.freeze

    # Removes those of machines that aren't being backed up.
    def self.remove(machines)
      # Somebody may have begun one meanwhile, which reads its own snapshot.
      groups = machines.reject { |machine| machine.again.backed_up? }.group_by(&:host).transform_values { |own| own.flat_map { |machine| removals(machine) } }
      groups = groups.reject { |host, lines| host.nil? || lines.empty? }
      Command.parallel(groups.to_a) do |host, lines|
        done = Command.ssh(host, 'bash', '-c', "'#{SCRIPT}'", input: lines.join, tries: 1)
        puts "Ceph snapshots of failed backups can't be removed on #{host}: #{done.reason}" unless done.success?
      end
    end

    # Returns the name and the `rbd` login options of each RBD image of a VM.
    def self.list_images(machine)
      machine.ceph_disks.filter_map do |disk|
        login = OPTIONS.filter_map { |name, option| [option, disk[name]] unless disk[name].to_s.empty? }
        [disk[:image], *login.flatten] if [*login.map(&:last), disk[:image]].all?(PLAIN)
      end
    end

    def self.removals(machine)
      list_images(machine).map { |image, *login| "#{[*login, 'snap', 'rm', "#{image}@one_backup"].join(' ')}\n" }
    end
    private_class_method :removals
  end
end
