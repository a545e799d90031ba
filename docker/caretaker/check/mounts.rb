require_relative '../placement/room'
require_relative 'rule'

module Check
  # Shared datastores that aren't mounted on a host. It has an ordinary folder there, so a machine that goes on there after a fault has no disk.
  class Mounts < Rule
    # Hosts that a sentence names.
    SHOWN = 3

    # Notes on the hosts what they lack, for those who look for a machine's next host. One that gave no answer keeps its note.
    def self.note(cloud, look)
      lacking = look.findings.select { |finding| finding.kind == 'other-storage' }.group_by { |finding| finding.hosts.first }
      cloud.list('host').map { |element| Placement::Room.new(element) }.each do |host|
        text = lacking.fetch(host.name, []).map(&:place).sort.join(' ')
        next if host.attribute(Placement::Room::OTHER_STORAGE) == text || !look.picture.answers.key?(host.name)

        cloud.update('host', host.id, Placement::Room::OTHER_STORAGE => text)
      end
    end

    def findings
      seen = @picture.answers.flat_map { |host, answer| answer.mounts.map { |mount| [host, mount] } }
      seen.group_by { |_, mount| mount.datastore }.flat_map { |datastore, all| of(datastore, all) }
    end

    private

    # Most hosts have the right one, or else those where machines are. Hosts without the directory never have it.
    def of(datastore, all)
      groups = all.each_with_object([]) do |one, found|
        group = found.find { |others| others.first.last.same?(one.last) }
        group ? group << one : found << [one]
      end
      right, *others = groups.sort_by { |group| [group.first.last.inode ? 0 : 1, -group.size, group.first.last.first ? 0 : 1] }
      others.flatten(1).map { |host, mount| other(datastore, host, mount, right.map(&:first)) }
    end

    def other(datastore, host, mount, right)
      where = "shared datastore #{datastore}"
      sentence = mount.inode ? "#{host} mounts different storage for #{where} than #{list(right.first(SHOWN))}." : "#{host} doesn't mount #{where}."
      find('other-storage', nil, [host], "#{sentence} A VM that moves to this host won't find its disks.",
           "Mount the datastore on #{host} as on the other hosts, where `findmnt -T #{path(datastore)}` shows the mount. If VMs have written to the local directory, " \
           'shut them down first, and keep the directory under another name.', object: "#{datastore}-#{host}", place: datastore)
    end
  end
end
