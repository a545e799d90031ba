require_relative '../recovery/host'
require_relative '../recovery/sightings'
require_relative '../runtime/final_step'
require_relative '../runtime/lock'
require_relative '../runtime/reality'
require_relative 'attempt'
require_relative 'machine'
require_relative 'plan'
require_relative 'progress'
require_relative 'room'
require_relative 'saved_machine'

module VmBackup
  # Gives a virtual machine the disks of one of its backups. It keeps its number, name and addresses. OpenNebula reads the whole backup
  # before it replaces a disk.
  class InPlace
    include Clock

    # Raised if the leader changes during a restore. The former leader's driver may still be replacing the disks.
    class LeaderChange < Problem; end

    # OpenNebula's number for all disks, and for the newest increment.
    ALL = -1
    # Seconds that a guest has to shut down, and that OpenNebula has for the rest.
    PATIENCE, POLL = 120, 3

    def initialize(cloud, listener = Listener.new)
      @cloud, @listener = cloud, listener
    end

    # Restores all disks, or the disk with this number.
    def run(id, backup, disk = nil)
      Lock.hold("vm-restore-#{id}", 'waiting for another restore of this VM to finish') { restore(id, backup, disk) }
    end

    private

    def restore(id, backup, disk)
      machine = show(id)
      runs = machine.running?
      refuse(machine) unless runs || machine.off?
      saved = SavedMachine.of(@cloud, backup)
      disks = disk ? [saved.disk(disk)] : saved.disks
      disks.each(&:verify)
      images = saved.images.slice(*disks.map(&:number))
      # It keeps its former disks until all of the new ones have come. On LVM, and of a raw disk, each is there in two formats for a while.
      bytes = disks.sum { |one| one.size * (machine.lvm? || machine.raw?(one.number) ? 2 : 1) }
      # Ceph disks take no space on the host. OpenNebula converts them to raw on the front-end, which takes one more copy there.
      copies = (backup.increment ? 2 : 1) + (machine.ceph? ? 1 : 0)
      full = !machine.ceph? && Room.lack(machine, bytes) and raise Problem, "#{machine.name} is left unchanged because #{full}: free up space on the host"
      # Nobody needs to switch it off for nothing.
      Attempt.run(@cloud) do |attempt|
        attempt.read(backup)
        # OpenNebula reads one after the other there, and joins increments.
        disks.each { |one| SavedDisk.refuse_full(attempt.folder, one.number, one.size * copies) }
        step(machine, images, backup) { attempt.switched_off(machine) && stop(machine) if runs }
        begin
          step(show(id), images, backup, off: true) { replace(machine, backup, disks, disk) }
        rescue LeaderChange
          runs = false
          raise
        ensure
          @cloud.call('vm.action', 'resume', id) if runs
        end
      end
    end

    def show(id)
      Machine.new(@cloud.show('vm', id))
    end

    # Runs the block if each disk is still that of the backup. OpenNebula goes by the disk's number, and another disk may have got that.
    def step(machine, images, backup, off: false, &block)
      changed = lambda do
        next "#{machine.name} was started in the meantime" unless machine.off? || !off

        seen = running(machine) if off
        seen ? "it #{seen}" : strange(machine, images, backup)
      end
      # The backup is read before a disk is replaced, and what the disk has now is given up on purpose.
      FinalStep.take("the in-place restore of #{machine.name}", ours: FinalStep::FINE, still_so: changed, memory: -> { Reality.unknown(@cloud) },
                                                                 way_back: FinalStep::FINE, &block)
    end

    # Why disks aren't those of the backup, or may be others; nil if they are. Volatile ones have nothing by which they could be told apart.
    def strange(machine, images, backup)
      others = images.reject { |number, image| [nil, image].include?(machine.images[number]) }
      reasons = others.map { |number, image| "disk #{number} doesn't match the backup: it now has #{name(machine.images[number])}, but had #{name(image)}" }
      volatile = images.keys.select { |number| machine.images[number] == Machine::VOLATILE } - others.keys
      if volatile.any? && machine.lost_disk_since?(backup.time.to_i)
        reasons << "disk #{volatile.join(', ')} has no image and may be a different disk: a disk was detached since the backup"
      end
      "#{reasons.join('; ')}. To restore the original disk as an image, pass its ID with --disk and omit --in-place" if reasons.any?
    end

    # OpenNebula may take a machine for off that a hypervisor runs.
    def running(machine)
      Recovery::Sightings.new(Recovery::Host.all(@cloud)).obstacle(machine)
    end

    def name(image)
      image == Machine::VOLATILE ? 'no image' : "image #{image}"
    end

    def refuse(machine)
      state = machine.active? ? 'busy' : machine.state_name
      raise Problem, "#{machine.name} is #{state}, but only a running or powered-off VM can be restored in place: " \
                     'wait, power it off, or omit --in-place to restore a copy'
    end

    # Its other disks, or all if this fails, are used again. So the guest shuts down by itself if it can.
    def stop(machine)
      @listener.tell("powering #{machine.name} off, which takes up to #{Progress.duration(PATIENCE)}")
      %w[poweroff poweroff-hard].each do |action|
        @cloud.call('vm.action', action, machine.id)
        return if within(PATIENCE, every: POLL) { show(machine.id).off? }
      end
      raise Problem, "#{machine.name} can't be powered off: #{Cloud.reason(show(machine.id).error) || 'see the oned log'}. " \
                     "If it powers off later, start it with `onevm resume #{machine.id}`"
    end

    def replace(machine, backup, disks, number)
      @listener.tell("reading the backup; #{machine.name} stays powered off until the restore finishes")
      former, term = show(machine.id).error, @cloud.read_term
      @cloud.call('vm.restore', machine.id, backup.image, backup.increment || ALL, number || ALL)
      size = disks.sum(&:size)
      reason = Progress.new(@listener, size).count(size, arrived) { term ? await_leader(machine, term) : interruption(machine.id) }
      error = show(machine.id).error
      # The commands of a driver explain nothing.
      reason ||= Cloud.reason(error).sub(/Command failed.*/m, "search the oned log for [VM #{machine.id}]") if error != former
      return if reason.nil?

      drop_copies(machine, disks)
      Attempt.clean_drivers(@cloud)
      raise Problem, "#{machine.name} keeps its previous disks because the backup can't be read: #{reason}"
    end

    # Waits for the end, and says if that never comes: OpenNebula forgets a restore when it restarts, and the machine would stay off.
    def interruption(id)
      began = @cloud.interruptions
      sleep POLL until show(id).off? || @cloud.interruptions > began
      return if show(id).off?

      @cloud.call('vm.recover', id, RecoverOperation::FAILURE)
      'OpenNebula was restarted during the restore. Run the same command again'
    end

    # Waits for the restore to finish, with several replicas. After a leader change, the VM stays in the RESTORE state, so it can't be started.
    def await_leader(machine, term)
      sleep POLL until show(machine.id).off? || @cloud.read_term != term
      return if show(machine.id).off?

      raise LeaderChange, "the leader changed during the restore of #{machine.name}, which stays powered off because the former leader may still replace its disks. " \
                          "Delete that leader's pod (usually #{Socket.gethostname}), run `onevm recover --failure #{machine.id}`, repeat the restore, and then start the VM"
    end

    # OpenNebula leaves what has come by then, which may have filled the disk of the host. Where the former disk is gone, that is the only one.
    def drop_copies(machine, disks)
      images = disks.filter_map { |disk| machine.text("TEMPLATE/DISK[DISK_ID=#{disk.number} and PERSISTENT='YES']/SOURCE") }.grep(%r{\A/[\w./-]+\z})
      files = images + disks.map { |disk| "#{Datastore::FOLDERS}/#{machine.place}/disk.#{disk.number}" }
      done = Command.ssh(machine.host, files.map { |file| "[ ! -e #{file} ] || rm -f #{file}.backup #{file}.backup.raw" }.join('; '), tries: 1)
      @listener.tell("note: partial copies (*.backup) of the disks may be left on #{machine.host}: #{done.reason}") unless done.success?
    end

    # Bytes of the disks that OpenNebula has read, each into a folder that it deletes afterwards.
    def arrived
      seen, before = Hash.new(0), Dir["#{Plan::SCRATCH}/*"]
      lambda do
        (Dir["#{Plan::SCRATCH}/*"] - before).flat_map { |folder| Dir["#{folder}/disk.*"] }.each do |file|
          seen[File.basename(file)] = [seen[File.basename(file)], File.size?(file).to_i].max
        end
        seen.values.sum
      end
    end
  end
end
