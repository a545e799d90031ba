require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/commands'
require_relative 'guard'
require_relative 'look'
require_relative 'network_paths'
require_relative 'ready_reports'
require_relative 'repair'

module Check
  # Compares OpenNebula with its hypervisors.
  class Task < Commands
    include Clock

    VERSION = 1
    LOCKED = 'The VM is now locked and can\'t be started, migrated or deleted.'.freeze
    # oned takes a while to list thousands of machines.
    TIMEOUT = 120
    LOCK = '/run/one/check.lock'.freeze
    # Seconds in which another check ends, unless it copies disks.
    PATIENCE = 120

    def initialize(cloud = Cloud.new(Oned.new(port: 2633, timeout: TIMEOUT)), pause: Look::PAUSE, patience: PATIENCE)
      @cloud, @pause, @patience = cloud, pause, patience
    end

    command 'check [FINDING...]', 'reports inconsistencies between OpenNebula and its hosts',
            '--machines IDS' => 'checks only these VMs, such as 7,8',
            '--host NAME' => 'checks only this host',
            '--lock' => 'locks VMs with critical findings',
            '--[no-]paths' => 'also tests the network paths from the hosts',
            '--repair' => 'repairs these findings'
    def check(*ids, lock: false, paths: false, repair: false, **only)
      raise Problem, "--repair requires finding IDs, and finding IDs require --repair:\n#{Task.usage}" unless repair == ids.any?

      one_at_a_time(lock || repair) do |alone|
        raise Problem, 'another repair is in progress and may take hours: try again when it has finished' if repair && !alone

        network = NetworkPaths.new(@cloud) if paths && !repair
        look = Look.new(@cloud, pause: @pause)
        Mounts.note(@cloud, look)
        locked = lock && alone ? Guard.new(@cloud).keep(look.findings, look.picture) : []
        result = repair ? Repair.new(@cloud, look).run(ids) : {}
        findings = [*look.findings, *network&.findings].sort.select { |finding| wanted?(finding, **only) }
        { version: VERSION, machines: look.picture.machines.size, hypervisors: look.picture.hosts.size, seconds: look.seconds,
          findings: shown(findings, result, locked), notCompared: look.picture.silent.sort.map { |host, reason| { host: host, reason: reason } },
          **(network ? { warnings: list_warnings(network, look.picture) } : {}), **(repair ? told(result) : {}) }
      end
    end

    private

    def list_warnings(network, picture)
      network.list_warnings(picture.silent.keys) + ReadyReports.new(@cloud, picture.machines).list_warnings
    end

    # What changes something is done by one check at a time. Yields false if another one goes on for too long.
    def one_at_a_time(changes)
      return yield(true) unless changes

      File.open(LOCK, File::RDWR | File::CREAT, 0o600) do |lock|
        yield(within(@patience, every: 1) { lock.flock(File::LOCK_EX | File::LOCK_NB) })
      end
    end

    # Those that still stand.
    def shown(findings, result, locked)
      left = findings.reject { |finding| result.key?(finding.id) && result[finding.id].nil? }
      left.map do |finding|
        safe = finding.danger? && finding.machines.any? && finding.machines.all? { |machine| machine.held? || locked.include?(machine.id) }
        finding.to_h.merge(safe ? { sentence: "#{finding.sentence} #{LOCKED}" } : {})
      end
    end

    def wanted?(finding, machines: nil, host: nil)
      (machines.nil? || finding.machines.any? { |machine| machines.include?(machine.id.to_s) }) && (host.nil? || finding.hosts.include?(host))
    end

    def told(result)
      repaired, failed = result.partition { |_, reason| reason.nil? }
      { repaired: repaired.map(&:first), failed: failed.map { |id, reason| { id: id, reason: reason } } }
    end
  end
end
