require_relative '../agreement/left_off'
require_relative '../placement/evacuation'

module Recovery
  # Finds new hosts for the virtual machines of a dead host. Machines that were powered off stay on it.
  class Relocation < Placement::Evacuation
    # Attributes by which owners say which machines come first, a higher number before a lower one, and which don't start elsewhere.
    PRIORITY, WANTED = 'RECOVERY_PRIORITY', 'RECOVERY'

    # Attribute of a host that mounts datastores by NFS 3, and why its machines don't start elsewhere.
    NFS3, HELD = 'RECOVERY_NFS3', 'has its disks on NFS 3, which keeps the locks of a failed host: mount the datastore with NFS 4'

    # Why machines wait for a person after a restore.
    UNCLEAR = 'may have been powered off since the restored backup was taken'.freeze

    # Seconds within which machines may still have been sent to a dead host. No server is back so soon.
    LATE = 20

    # Seconds in which a host that somebody switches off ends its machines first. OpenNebula then takes them for powered off.
    SHUTDOWN = 120

    # True if its owner doesn't want it to start by itself.
    def self.unwanted?(machine)
      machine.attribute(WANTED).casecmp?('NO')
    end

    # Machines that went down with the host start elsewhere, too, if the time is known at which it fell `silent`.
    # With the time at which the host was dead, machines that came or started later are left alone: the host must be back.
    # `removed` are IDs of hosts that take none, either. `only` is the number of a machine that doesn't start on the host; the others stay.
    # `held` is true for a forecast where locks stay, and false for any other one. A recovery tries it all the same, and hosts that lacked storage too.
    # `asked` is true if a person wants those too that stay off after a restore.
    def initialize(cloud, host, dead_at: Float::INFINITY, removed: [], only: nil, silent: Float::INFINITY, held: nil, unfit: {}, asked: false)
      @dead_at, @only, @silent, @held, @asked = dead_at, only, silent, held, asked
      super(cloud, host, leaving: [host, *removed], unfit: unfit)
    end

    # Number of machines that start elsewhere, and why the others don't, in one sentence.
    def forecast(host)
      # A machine that just starts or migrates counts at the next look.
      total = moves.size + stuck.size
      return "#{host} has no running VMs" if total.zero?

      lost = stuck.group_by { |_, reason| reason }.map do |reason, pairs|
        names = pairs.map { |machine, _| machine.name }
        names.one? ? "#{names.first} #{reason}" : "#{names.join(', ')}: each #{reason}"
      end
      ["if #{host} fails, #{moves.size} of #{total} virtual machines start elsewhere", *lost].join('; ')
    end

    # Machines that would start elsewhere if another host had room for them.
    def homeless
      stuck.keys.reject { |machine| obstacle(machine) }
    end

    private

    def leaves?(machine)
      (!machine.resting? || machine.fell?(@silent - SHUTDOWN)) && !late?(machine) && [nil, machine.id].include?(@only)
    end

    # A time that is yet to come is that of a clock that was ahead, or is behind now.
    def late?(machine)
      machine.since.between?(@dead_at + LATE + 1, Time.now.to_i)
    end

    # A machine starts anew, so neither its devices nor its processors keep it on the host.
    def obstacle(machine)
      if machine.locked? then Placement::Machine::LOCKED
      elsif !machine.running? && !machine.unknown? && !machine.fell?(@silent - SHUTDOWN) && @only.nil? then 'is in a state that requires `onevm recover`'
      elsif machine.bound_to_disk then machine.bound_to_disk
      elsif Relocation.unwanted?(machine) then "has #{WANTED} = \"NO\""
      elsif !machine.shared? then 'has its disks on this host only'
      elsif !@asked && left_off.include?(machine) then UNCLEAR
      elsif @held then HELD
      end
    end

    def left_off
      @left_off ||= Agreement::LeftOff.new(@cluster_pool.at_xpath("//CLUSTER[ID=#{Reality::CLUSTER}]"))
    end

    def in_order(machines)
      machines.sort_by { |machine| [-machine.attribute(PRIORITY).to_i, -machine.memory] }
    end

    def blind?
      @held.nil?
    end

    # A machine that starts anew can do so with any.
    def processor_of(_host); end
  end
end
