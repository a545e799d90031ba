require_relative '../recovery/host'
require_relative '../recovery/sightings'
require_relative '../runtime/clock'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'
require_relative 'abandoned_allocations'
require_relative 'guard'
require_relative 'host_repair'

module Check
  # Does the steps of findings that still stand. It deletes no disk, and a repair that was killed goes on at the next one.
  class Repair
    include Clock

    # Seconds for which a look counts. Copies take hours, and much changes meanwhile.
    FRESH = 30
    # Seconds to wait for a host's report. oned ignores reports for 30 seconds after a VM's start or stop, so a second one counts.
    REPORT_TIMEOUT = 45

    def initialize(cloud, look)
      @cloud, @look, @time = cloud, look, now
      @guard, @repaired = Guard.new(cloud), []
      @silent_hosts = []
    end

    # Reasons why findings still stand, by their IDs. One that is gone already is repaired.
    def run(ids)
      ids.to_h do |id|
        @look, @time = @look.again, now if now - @time > FRESH
        [id, @look.findings.find { |finding| finding.id == id }&.then { |finding| reason(finding) }]
      end
    end

    private

    # Nil if all steps are done.
    def reason(finding)
      return "this requires manual repair: #{finding.advice}" if finding.repair.to_a.empty?

      case finding.kind
      when 'running-though-off', 'not-running' then correct_state(finding)
      when 'unmerged-overlay' then merge(finding)
      when 'deleted-disk' then final(finding) { restore(finding) }.tap { |reason| release(finding) if reason.nil? }
      when 'disk-elsewhere' then finding.place ? copy(finding) : recover(finding)
      when 'free-address' then final(finding) { hold(*finding.place) }
      when 'host-attributes', 'stale-proxy', 'stale-onegate-url' then final(finding) { finding.place.call(@cloud) }
      when 'unused-disks' then move(finding)
      when 'unused-address', 'used-image' then final(finding) { AbandonedAllocations.new(@cloud).release(**finding.place) }
      end
    rescue Cloud::Silence
      raise
    rescue Problem => e
      e.message
    end

    # Returns nil once oned has changed the VM's state. A report covers all VMs of its host, so they share the attempts.
    def correct_state(finding)
      machine = finding.machine
      return if changed(machine)
      return if !@silent_hosts.include?(machine.host) && 2.times.any? { ask_again(finding) }

      @silent_hosts |= [machine.host]
      "OpenNebula still has the wrong state of #{machine.name}: run `onehost show #{machine.host}` to check the monitoring of #{machine.host_name}"
    end

    # OpenNebula then hears what runs there. For a moment, the host is offline, so this ends by itself if the check is killed.
    def ask_again(finding)
      machine = finding.machine
      final(finding, still_so: -> { out_of_service(machine) }) { Command.must('setsid', '--wait', 'onehost', 'forceupdate', machine.host) }
      within(REPORT_TIMEOUT, every: 1) { changed(machine) }
    end

    # It would be in service afterwards.
    def out_of_service(machine)
      name = machine.host_name
      "#{name} is in maintenance mode: run `npx opennebula-kubernetes hypervisors resume #{name}`, which also makes OpenNebula monitor it" if Hypervisors::Host.new(@cloud.show('host', machine.host)).out_of_service?
    end

    # OpenNebula gives an address that is held to nobody.
    def hold(network, address)
      @cloud.call('vn.hold', network, "LEASES=[#{address.count(':') == 5 ? 'MAC' : 'IP'}=\"#{address}\"]")
      nil
    end

    # Hosts look again beside the disks whether anything has them open: folder_repair.rb. oned refuses what isn't so any more.
    def final(finding, still_so: FinalStep::FINE, ours: FinalStep::FINE, &step)
      FinalStep.take(finding.repair.first, ours: ours, still_so: still_so, memory: -> { Reality.unknown(@cloud) }, way_back: FinalStep::FINE, &step)
    end

    # The folder with a date is the way back.
    def move(finding)
      items, owners = finding.place, @look.owners
      ours = -> { items.lazy.filter_map { |item| owners.doubt(item) }.first }
      final(finding, ours: ours, still_so: -> { items.lazy.filter_map { |item| used(item) }.first }) { HostRepair.move(items) }
    end

    # Somebody may have moved a machine back to where its old disks are.
    def used(item)
      return if item.image?

      machine = Machine.new(@cloud.show('vm', item.place[/\d+\z/].to_i))
      "#{machine.name} now has its disks in #{item.place} on #{item.host}" if !machine.ended? && machine.place == item.place && same_place?(machine, item)
    end

    def same_place?(machine, item)
      machine.home == item.host || @look.stores.mounted?(machine.datastore)
    end

    # It only adds what is missing. Disks that aren't copies are files of their images.
    def restore(finding)
      links = finding.machine.disks.reject(&:cloned).to_h { |disk| [disk.number, disk.source.to_s[%r{/datastores/+(\d+/.+)\z}, 1]] }.compact
      HostRepair.ask(finding.hosts.first, restore: [[finding.machine.place, links]])
    end

    # Where that is too late, the files are kept, which is another finding.
    def merge(finding)
      machine = finding.machine
      reason = alone(finding) { HostRepair.reasons(finding.hosts.first, merge: [[machine.place]])[machine.place] }
      reason unless reason&.include?('/unmerged-')
    end

    def copy(finding)
      machine = finding.machine
      reason = alone(finding) do
        HostRepair.copy(machine.place, *finding.place.values_at(:from, :to), finding.bytes.to_i) { changed(machine) || started(finding) }
      end
      recover(finding) if reason.nil? && machine.unstarted?
      reason
    end

    # Nobody may start the machine meanwhile, or before all is done. What has begun before the lock goes on, such as a backup.
    def alone(finding, &step)
      raise Problem, "#{finding.machine.name} can't be locked: if a user has set a partial lock, run `onevm unlock #{finding.machine.id}`" unless @guard.close(finding)

      reason = final(finding, ours: -> { elsewhere(finding.machine) }, still_so: -> { changed(finding.machine) }, &step)
      release(finding) if reason.nil?
      reason
    end

    # Unless another danger is left.
    def release(finding)
      @repaired << finding.id
      @guard.open(finding.machine) unless other_danger(finding)
    end

    # What else endangers the finding's machine, in a sentence.
    def other_danger(finding)
      others = @look.findings.select { |other| other.danger? && ![finding.id, *@repaired].include?(other.id) }
      others.find { |other| other.machines.map(&:id).include?(finding.machine.id) }&.sentence
    end

    # On shared storage, another host may write to its disks, also one that wasn't compared.
    def elsewhere(machine)
      host = (@look.picture.sightings(machine.id).keys - [machine.host_name]).first
      return "#{machine.name} is running on #{host}" if host
      return if !machine.shared? || machine.running? || (silent = @look.picture.silent.keys).empty?

      others = Recovery::Host.all(@cloud).select { |other| silent.include?(other.name) && other.kvm? }
      lost = others.reject(&:out_of_service?).first and return "#{machine.name} may be running on #{lost.name}, which doesn't respond"
      Recovery::Sightings.new(others).obstacle(machine)&.then { |reason| "it #{reason}" }
    end

    # On the hosts themselves, since a lock of OpenNebula stops nobody there, and a copy takes hours.
    def started(finding)
      host = finding.place.values.find { |name| Hypervisors.runs?(name, finding.machine.id) != false }
      "#{finding.machine.name} may now be running on #{host}" if host
    end

    def changed(machine)
      "OpenNebula is performing an operation on #{machine.name}" unless Machine.new(@cloud.show('vm', machine.id)).mark == machine.mark
    end

    # Back to where its disks are after a failed migration, and otherwise once more what has failed.
    def recover(finding)
      machine = finding.machine
      final(finding, still_so: -> { changed(machine) || other_danger(finding) }) do
        @guard.open(machine)
        @cloud.call('vm.recover', machine.id, machine.stranded? ? RecoverOperation::FAILURE : RecoverOperation::RETRY)
      rescue Cloud::Refusal
        # It is still in danger.
        @guard.close(finding)
        raise
      end
      nil
    end
  end
end
