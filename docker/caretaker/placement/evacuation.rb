require_relative 'clusters'
require_relative 'groups'
require_relative 'machine'
require_relative 'room'

module Placement
  # Finds a new host for each virtual machine of a host. All of them are planned before any moves. OpenNebula's `onehost flush` stops
  # running machines to move them, unless oned.conf says otherwise, and doesn't say which can't leave.
  class Evacuation
    LACKS = [:cluster, :group, :requirements, :processor, :device, :memory, :cpu, :disk, :storage].freeze

    # The new hosts, by machine; reasons why machines can't move; and machines that are moving already.
    attr_reader :moves, :stuck, :changing

    # `leaving` are IDs of hosts that have to become empty, and `unfit` names of hosts to which a machine couldn't move, by its number.
    def initialize(cloud, host, leaving: [host], only_running: false, unfit: {})
      @unfit, @only_running = unfit, only_running
      datastores = cloud.document('datastorepool.info')
      shared, @datastores = ['[TEMPLATE/SHARED="YES"]', ''].map { |which| datastores.xpath("//DATASTORE#{which}/ID").map(&:text) }
      rooms = cloud.document('hostpool.info').element_children.map { |element| Room.new(element) }
      @rooms = rooms.select { |room| room.monitored? && !leaving.include?(room.id) }
      machines = Machine.all(cloud, shared: shared)
      # During a migration, OpenNebula already names the new host, and the machine still runs on the old one.
      own = rooms.find { |room| room.id == host }
      @own, @processor, held = own, processor_of(own), own.machines
      here = machines.select { |machine| (machine.here?(host) || (machine.changing? && held.include?(machine.id))) && leaves?(machine) }
      @moves, @stuck = {}, {}
      @changing, settled = here.partition(&:changing?)
      @cluster_pool = cloud.document('clusterpool.info')
      @clusters = Clusters.new(@cluster_pool)
      @groups = Groups.new(cloud.document('vmgrouppool.info', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL))
      @places = machines.select { |machine| @rooms.any? { |room| machine.here?(room.id) } }.to_h { |machine| [machine.id, machine.host] }
      in_order(settled).each { |machine| place(machine) }
    end

    def empty?
      [moves, stuck, changing].all?(&:empty?)
    end

    private

    # Large ones first, since small ones find room more easily.
    def in_order(machines)
      machines.sort_by { |machine| -machine.memory }
    end

    # Reason why a machine can't leave the host, or nil.
    def obstacle(machine)
      machine.obstacle
    end

    # The processor that a running machine has to find on its next host too.
    def processor_of(host)
      host.processor
    end

    # False for machines on the host that stay.
    def leaves?(machine)
      !@only_running || !machine.resting?
    end

    def place(machine)
      reason = obstacle(machine) || lost_datastore(machine) || @clusters.obstacle(machine)
      return stuck[machine] = reason if reason

      rooms = @rooms.reject { |each| @unfit[machine.id]&.include?(each.name) }
      lacks = rooms.to_h { |room| [room, lack(machine, room)] }
      room = rooms.select { |each| lacks[each].nil? }.max_by { |each| [sees?(machine, each) ? 1 : 0, each.memory] }
      return stuck[machine] = missing(machine, lacks.values) if room.nil?

      room.take(machine)
      @places[machine.id] = room.id
      moves[machine] = room
    rescue Requirement::Unreadable => e
      stuck[machine] = "has scheduling requirements that can't be parsed: #{e.message}"
    end

    def lack(machine, room)
      if !@clusters.allow?(machine, room.cluster_id) then :cluster
      elsif !@groups.allow?(machine.id, room.id, @places) then :group
      else room.lacks(machine, @processor) || (:storage unless sees?(machine, room) || blind?)
      end
    end

    def sees?(machine, room)
      [@own, room].all? { |each| each.sees?(machine.datastore) }
    end

    # True if a host that seemed to lack the machine's storage is better than none.
    def blind?
      false
    end

    # OpenNebula deletes a system datastore though machines have their disks there.
    def lost_datastore(machine)
      return if @datastores.include?(machine.datastore)

      "has its disks in the deleted datastore #{machine.datastore}: assign another one with `onevm migrate #{machine.id} HOST DATASTORE`"
    end

    # Names what the most suitable other host lacks.
    def missing(machine, lacks)
      case lacks.max_by { |lack| LACKS.index(lack) }
      when nil then 'has no other available host'
      when :cluster then 'has networks or disks that aren\'t in the cluster of any other host'
      when :group then 'is in a VM group whose affinity rules no other host satisfies'
      when :requirements then 'has scheduling requirements that no other host meets'
      when :processor then 'uses its host\'s CPU model (CPU_MODEL), which no other host has; power it off to migrate it'
      when :device then 'needs a PCI device that no other host has free'
      when :memory then "needs #{machine.memory / 1024} MB of memory, which no other host has free"
      when :cpu then "needs #{machine.cpu / 100.0} CPUs, which no other host has free"
      when :disk then "has #{machine.disks} MB of local disks, for which no other host has enough free space"
      when :storage then "has its disks in datastore #{machine.datastore}, which no other host can access: run `npx opennebula-kubernetes check` for the reason"
      end
    end
  end
end
