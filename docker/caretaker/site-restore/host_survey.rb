require_relative '../check/hypervisors'
require_relative '../placement/room'

module SiteRestore
  # Asks the hosts over SSH which VMs they run. Offline hosts are never contacted, because they may be the first site's.
  class HostSurvey
    DATASTORES = '/var/lib/one/datastores'.freeze

    Domain = Struct.new(:id, :uuid, :host) do
      def to_s = "one-#{id} on #{host}"
    end

    # `directories` lists the VM directories to look for, by host name.
    def initialize(cloud, request, directories)
      @request = request
      @hosts = cloud.list('host').map { |element| [Placement::Room.new(element), element] }
      unknown = request.target_hosts - @hosts.map { |host, _| host.name }
      raise Problem, "--target-host #{unknown.first} isn't an OpenNebula host. Run `onehost list` for the host names" if unknown.any?

      @answers = ask_all(directories)
      @domains = @answers.flat_map { |name, answer| answer.sightings.map { |sighting| Domain.new(sighting.machine, sighting.uuid.to_s.downcase, name) } }
      @running = @domains.to_h { |domain| [domain.id, domain.host] }
    end

    # Returns the domains that aren't VMs of the database, such as those of a restore before the database was replaced.
    def list_unknown_domains(vms)
      @domains.reject { |domain| belongs_to?(domain, vms[domain.id]) }
    end

    # The hosts that can take restored VMs, each with its XML element.
    def targets
      @hosts.select { |host, _| host.monitored? && responds?(host.name) && target?(host) }
    end

    def unavailable_hosts
      @hosts.map(&:first).reject { |host| responds?(host.name) }
    end

    def responds?(host_name)
      @answers.key?(host_name)
    end

    # Returns why a VM in this cloud's database isn't lost, or nil. Such a VM has newer data than its backup.
    def find_survivor_reason(id, state, summary)
      return "it is running on #{@running[id]}" if @running.key?(id)

      undeployed = [MachineState::STOPPED, MachineState::UNDEPLOYED].include?(state)
      return 'it is undeployed, and the front-end has its disks' if undeployed && Dir["#{DATASTORES}/#{summary['directory']}/disk.*"].any?

      answer = @answers[summary['host']]
      return unless answer

      "its host #{summary['host']} is available" if undeployed || may_have_disks?(answer, id, summary['directory'])
    end

    private

    # Only a complete answer proves that the disks are gone.
    def may_have_disks?(answer, id, directory)
      return true unless answer.runs?(id) == false
      return true if answer.folders.nil?

      answer.folders.any? { |folder| folder.place == directory }
    end

    # Without both UUIDs, the ID decides.
    def belongs_to?(domain, record)
      return false unless record
      return true if [domain.uuid, record.uuid].include?('')

      domain.uuid == record.uuid
    end

    def target?(host)
      @request.target_hosts.empty? || @request.target_hosts.include?(host.name)
    end

    # Returns the answers of the hosts that respond, by host name.
    def ask_all(directories)
      hosts = @hosts.map(&:first).reject(&:offline?)
      hosts.select! { |host| target?(host) } if @request.isolated
      answers = Command.parallel(hosts, at_once: Check::Hypervisors::AT_ONCE) { |host| ask(host, directories.fetch(host.name, [])) }
      hosts.map(&:name).zip(answers).to_h.compact
    end

    # Returns nil if the host doesn't respond. The plan then lists the host as unavailable.
    def ask(host, directories)
      Check::Hypervisors.answer(host.name, directories, tries: 1)
    rescue Problem => e
      warn "#{host.name} is unavailable: #{e.message}"
      nil
    end
  end
end
