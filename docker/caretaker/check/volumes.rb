require_relative 'rule'

module Check
  # Disks of machines on LVM and Ceph, which their drivers name.
  class Volumes < Rule
    def findings
      lists = lists()
      @picture.each_settled.reject { |machine| machine.waiting? || machine.halfway? }.filter_map do |machine|
        disk = machine.disks.find { |one| missing?(lists, *name(machine, one)) } or next
        find('missing-disk', machine, [machine.host_name].reject(&:empty?), "Disk #{disk.number} of #{machine.name} is missing: #{name(machine, disk).join('/')} doesn't exist.",
             "Don't start, migrate or delete the VM until you have located the disk. If the disk is lost, restore it from a backup.")
      end
    end

    private

    # Names by volume group or pool. Without an answer, nobody knows.
    def lists
      @picture.answers.each_value.with_object({}) do |answer, found|
        answer.volumes.to_a.each { |group, volume, _| (found[group] ||= Set.new) << volume }
        answer.images.each { |pool, names| (found[pool] ||= Set.new).merge(names) if names }
      end
    end

    def missing?(lists, place = nil, name = nil)
      lists.key?(place) && !lists[place].include?(name)
    end

    # Group or pool, and name; nothing for a file.
    def name(machine, disk)
      if disk.type == 'RBD'
        pool, image = disk.source.to_s.split('/', 2)
        return [disk.pool, "one-sys-#{machine.id}-#{disk.number}"] if image.nil?

        [pool, disk.cloned ? "#{image}-#{machine.id}-#{disk.number}" : image]
      # Others may be beside them, such as a device or a folder of the host.
      elsif [machine.driver.to_s, *disk.driver].all? { |driver| driver.include?('lvm') } then ["vg-one-#{machine.datastore}", "lv-one-#{machine.id}-#{disk.number}"]
      else []
      end
    end
  end
end
