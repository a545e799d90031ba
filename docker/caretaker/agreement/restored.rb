require 'json'
require_relative '../enrolment/host'
require_relative '../runtime/cloud'
require_relative '../runtime/program'
require_relative '../runtime/reality'
require_relative 'comparison'
require_relative 'left_off'
require_relative 'planned_actions'

module Agreement
  # The first comparison after a restore. It ends when every hypervisor has said what runs there, or is known to be off.
  class Restored
    # Attributes of cluster 0, in the database like the mark of the restore: the backup's time with the hosts that are known to be off since.
    OFF = 'RESTORED_HOSTS_OFF'.freeze
    # Numbers of machines that wait until then. The restore writes the first one, before oned starts.
    HELD = 'RESTORED_MACHINES_HELD'.freeze
    # And of those whose planned actions wait until they are unlocked.
    PLANNED = 'RESTORED_PLANS_HELD'.freeze
    # Names of the hypervisors that the component has declared, from the pod that has the recovery's settings.
    DECLARED = '/run/one/declared-hypervisors'.freeze
    # Seconds in which that pod has come to this front-end, an attribute of hosts that it has watched, and a file from the time of the first comparison.
    COMES, WATCHED, BEGAN = 180, 'RECOVERY_FORECAST', '/run/one/first-comparison'.freeze

    # Names of declared hypervisors that aren't among these hosts, since they came after the backup.
    def self.unlisted(hosts)
      declared = File.exist?(DECLARED) ? File.readlines(DECLARED, chomp: true) : []
      declared - hosts.map(&:name)
    end

    def initialize(cloud)
      @cloud = cloud
    end

    # True for a host that came after the backup.
    def lacks?(name)
      !Reality.unknown(@cloud).nil? && Restored.unlisted([]).include?(name)
    end

    # Names of hosts that are known to be off, by their power control or a person. Those of an earlier restore don't count.
    def off
      backup, *names = attribute(OFF).split
      backup == attribute(Reality::MARK) ? names : []
    end

    def note_off(name)
      return if off.include?(name)

      @cloud.update('cluster', Reality::CLUSTER, OFF => [attribute(Reality::MARK), *off, name].join(' '))
      Agreement.ask_soon
    end

    # Holds machines of the backup that wait for a host since somebody has resumed them. They may run by now.
    def hold
      waiting = @cloud.document('vmpool.infoextended', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL, MachineState::PENDING).element_children
      ids = waiting.select { |machine| machine.at_xpath('STIME').text.to_i <= attribute(Reality::MARK).to_i }.map { |machine| machine.at_xpath('ID').text.to_i }
      return if ids.empty?

      @cloud.update('cluster', Reality::CLUSTER, HELD => (held | ids).join(' '))
      order('hold', ids)
    end

    # Ends it if the role check has compared all that it must, and returns nil; else what is missing, in words.
    def finish(compared)
      return 'the host monitoring pod has not reported the declared hosts yet' if declaration_comes?

      dead, missing = missing(compared.fetch('notCompared')).partition { |name, _| off.include?(name) }
      return Restored.advice(missing) unless missing.empty?

      # Those that run by now were locked by the comparison, and stay.
      order('release', held)
      locked = PlannedActions.new(@cloud).resume
      left = LeftOff.numbers(@cloud, compared, dead.map(&:first))
      # The mark goes last: until then, the next leader begins anew.
      @cloud.update('cluster', Reality::CLUSTER, OFF => '', HELD => '', PLANNED => locked.join(' '),
                                                  LeftOff::LIST => left.join(' '), LeftOff::ENDED => Time.now.to_i)
      Reality.compared(@cloud)
      nil
    end

    # Has the planned actions of machines count again that were locked when the comparison ended.
    def resume_plans
      locked = attribute(PLANNED).split.map(&:to_i)
      left = locked.reject { |id| PlannedActions.new(@cloud).resumed?(id) }
      @cloud.update('cluster', Reality::CLUSTER, PLANNED => left.join(' ')) if left != locked
    end

    def self.advice(missing)
      names = missing.map { |name, reason| "#{name} (#{reason})" }.join(', ')
      "#{names} can't be queried for running VMs. Bring each host back online, or confirm that it is powered off and run `npx opennebula-kubernetes hypervisors dead HOST`"
    end

    private

    # Hypervisors that came after the backup run machines which the database has elsewhere.
    def declaration_comes?
      return false if File.exist?(DECLARED) || @cloud.list('host').none? { |host| host.at_xpath("TEMPLATE/#{WATCHED}") }

      File.write(BEGAN, '') unless File.exist?(BEGAN)
      Time.now - File.mtime(BEGAN) < COMES
    end

    def held
      @cloud.show('cluster', Reality::CLUSTER).xpath("TEMPLATE/#{HELD}").flat_map { |list| list.text.scan(/\d+/) }.map(&:to_i)
    end

    def order(action, ids)
      ids.each do |id|
        @cloud.call('vm.action', action, id)
      rescue Cloud::Refusal => e
        raise if e.leaderless?

        # Somebody has locked, started or deleted it.
        warn "VM #{id}: `onevm #{action}` failed: #{e.message}" unless e.missing?
      end
    end

    def attribute(name)
      Reality.attribute(@cloud, name)
    end

    # Reasons by name: hosts that haven't answered, and those that came after the backup. Of hosts with other drivers, nobody can compare anything.
    def missing(silent)
      hosts = @cloud.list('host').map { |element| Enrolment::Host.new(element) }
      others = hosts.reject(&:kvm?).map(&:name)
      new = Restored.unlisted(hosts).to_h do |name|
        [name, "it was added after the backup: add it again with `npx opennebula-kubernetes one onehost create #{name} --im kvm --vm kvm`"]
      end
      { **silent.to_h { |one| one.values_at('host', 'reason') }.except(*others), **new }
    end
  end
end

# restored.rb: says why nothing may start by itself, if that is so. restored.rb FILE: has the answer of the role check in a file, and says what it
# lacks.
if $PROGRAM_NAME == __FILE__
  Program.run do
    cloud = Cloud.new(Oned.new(port: 2633))
    restored = Agreement::Restored.new(cloud)
    next puts(restored.finish(JSON.parse(File.read(ARGV.first)))) unless ARGV.empty?

    unknown = Reality.unknown(cloud)
    unknown ? restored.hold : restored.resume_plans
    puts unknown
  end
end
