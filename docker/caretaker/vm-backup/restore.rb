require_relative 'backups'
require_relative 'in_place'
require_relative 'raw'
require_relative 'restorer'

module VmBackup
  # Restores a virtual machine. A deleted machine gets its name, owner and addresses again. If the original still exists,
  # the restored machine gets another name and other addresses.
  class Restore
    include Clock

    # Seconds that a restored machine may take until it runs.
    PATIENCE = 600

    def initialize(cloud, listener = Listener.new)
      @cloud, @listener = cloud, listener
      @backups = Backups.whole(cloud)
    end

    # NAMED is a machine's name or number, and BEFORE a time: the newest backup until then is taken. With a disk's number, only that
    # disk is restored. IN_PLACE is for the machine itself, not for a copy.
    def run(named, before = nil, disk: nil, in_place: false)
      Attempt.clean(@cloud)
      id = number_of(named)
      backup = choose(id, before, in_place)
      original = original(id)
      began = Time.now
      # Anybody may give his machine the name of another one.
      whose = original ? "#{named}, which belongs to #{original.owner_name}," : named
      @listener.tell("restoring #{"disk #{disk} of " if disk}#{whose} from its backup of #{backup.text}. The restore continues if your connection drops.")
      if in_place then replace(named, backup, original, disk)
      elsif disk then restore_disk(backup, original, disk)
      else await(create(backup, original), began)
      end
    end

    # The backup of a machine that is meant, by its name or number.
    def backup(named, before = nil)
      choose(number_of(named), before)
    end

    # The same backup, by the machine's number. OpenNebula itself restores in place, and only what it knows.
    def choose(id, before, in_place = false)
      all = @backups.of_machine(id).select { |backup| backup.image || !in_place }
      found = before ? all.select { |backup| backup.time <= before.to_i }.last : all.last
      return found if found

      refuse_doubt("VM #{id}") unless in_place
      times = all.map(&:text)
      raise Problem, times.empty? ? "VM #{id} has no backup" : "VM #{id} has no backup from before that time, only from #{times.join(', ')}"
    end

    # Names aren't unique, and a machine that is gone may have the name of another one.
    def number_of(named)
      return named.to_i if named.match?(/\A\d+\z/)

      found = Machine.find_all(@cloud, @backups.map(&:machine)).select { |machine| machine.name == named }
      return found.first.id if found.size == 1

      refuse_doubt("a VM named '#{named}'") if found.empty?
      raise Problem, "there is no backup of a VM named '#{named}': run `list` to see the available backups" if found.empty?

      lines = found.map { |machine| "#{machine.id} (#{machine.owner_name}'s, #{machine.done? ? 'ended' : machine.state_name})" }
      raise Problem, "several VMs are named #{named}: specify the ID, #{lines.join(' or ')}"
    end

    private

    def refuse_doubt(subject)
      raise Problem, "no matching backup of #{subject} was found, but #{@backups.doubt}" if @backups.doubt
    end

    def original(id)
      Machine.new(@cloud.show('vm', id)) if Machine.find_all(@cloud, [id]).any?
    end

    def replace(named, backup, original, disk)
      raise Problem, "#{named} no longer exists, so it can't be restored in place: omit --in-place" if original.nil? || original.done?

      InPlace.new(@cloud, @listener).run(original.id, backup, disk)
      @listener.tell("#{named} now has #{disk ? "disk #{disk}" : 'the disks'} from its backup")
    end

    def restore_disk(backup, original, disk)
      image = Restorer.new(@cloud, @listener).restore_disk(backup, disk, original&.name || "vm-#{backup.machine}", original)
      @listener.tell("restored the disk as image #{image}. To inspect it, attach it to a VM: onevm disk-attach VM --image #{image}")
    end

    def create(backup, original)
      name = original&.name || "vm-#{backup.machine}"
      gone = (original.nil? || original.done?) && !runs?(backup, name)
      living = Names.taken(@cloud, 'vm', original&.owner&.first)
      free = living.include?(name) ? Names.free("#{name}-restored", living) : name
      @sightings = nil
      made = Restorer.new(@cloud, @listener).restore(backup, free, original) do |template|
        gone &&= !successor?(template, name)
        part(template, name) unless gone
      end
      @listener.tell("#{@cloud.show('vm', made).at_xpath('NAME').text} was restored as VM #{made}#{", and #{name} is unchanged" unless gone}")
      made
    end

    # A restored database may lack a machine that runs.
    def runs?(backup, name)
      seen = sightings.obstacle(Struct.new(:id).new(backup.machine))
      @listener.tell("note: #{name} #{seen}") if seen
      seen
    end

    # An earlier restore has given the original's UUID to another VM, which a restored database may lack.
    def successor?(template, name)
      uuid = template.at_xpath('OS/UUID')&.text&.downcase or return false
      found = Machine.living(@cloud).any? { |machine| machine.text('TEMPLATE/OS/UUID')&.downcase == uuid } || sightings.uuids.include?(uuid)
      @listener.tell("note: #{name} was already restored, so this restore creates a clone with new addresses") if found
      found
    end

    def sightings
      @sightings ||= Recovery::Sightings.new(Recovery::Host.all(@cloud))
    end

    # The copy has nothing that the original uses.
    def part(template, name)
      Addresses.drop(template)
      template.xpath('OS/UUID | NIC/TARGET').remove
      @listener.tell("note: the copy omits the host resources that #{name} uses through RAW, because both VMs would write to them") if Raw.drop(template)
    end

    def await(id, began)
      runs = within(PATIENCE, every: Restorer::POLL) { Machine.new(@cloud.show('vm', id)).running? }
      if runs
        forget_state(id)
        return @listener.tell("the VM is running after #{Progress.duration(Time.now - began)}")
      end

      reason = @cloud.show('vm', id).at_xpath('USER_TEMPLATE/SCHED_MESSAGE | USER_TEMPLATE/ERROR')&.text
      raise Problem, "the disks are restored, but the VM isn't running yet#{": #{reason}" if reason}; run `onevm show #{id}` for details"
    end

    # OpenNebula's driver would write the firmware's settings anew at each start of a machine without a TPM.
    def forget_state(id)
      machine = Machine.new(@cloud.show('vm', id))
      @cloud.update('vm', id, Restorer::STATE => '') if machine.uefi? && machine.text('TEMPLATE/TPM').nil?
    end
  end
end
