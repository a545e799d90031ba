require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/states'
require_relative 'host'

module Recovery
  # Has OpenNebula monitor a host anew, which it does by itself only after minutes. Until then, the host gets no virtual machines, and
  # those that it had don't start again.
  class Monitoring
    include Clock

    # Why the host is out of service meanwhile.
    ANEW = 'monitoring'.freeze
    # Seconds in which a host that is new in service has been measured. The order to do so may have ended with a former leader.
    FIRST = 60
    # Seconds between two orders, so that OpenNebula takes notice of both, and by which a host's uptime is roughly right.
    PAUSE, SLACK = 0.5, 10

    def initialize(cloud)
      @cloud, @since, @begun = cloud, {}, {}
    end

    # For a host that has been silent for so many seconds. If only its network was away, its monitoring has gone on.
    def resume(host, silence)
      uptime = host.uptime
      restart(host.id) if uptime && uptime < silence + SLACK
    end

    # IDs of hosts that have waited for their first measurements for too long, each once, and of those where `restart` was interrupted.
    def overdue(hosts)
      new = hosts.select { |host| host.state == 'init' }.map(&:id)
      @since = new.to_h { |id| [id, @since.fetch(id, now)] }
      late = new.select { |id| now - @since[id] > FIRST }.each { |id| @since[id] = Float::INFINITY }
      late + hosts.select { |host| host.maintenance == ANEW }.map(&:id) - @begun.keys
    end

    # OpenNebula begins anew only with hosts that were offline. Somebody may take the host out of service meanwhile, and then it stays so.
    def restart(id)
      @begun[id] = true
      host = Host.show(@cloud, id)
      return forget(host) if host.disabled? || (host.offline? && host.maintenance != ANEW)

      @cloud.update('host', id, Host::REASON => ANEW)
      @cloud.call('host.status', id, HostStatus::OFFLINE)
      sleep PAUSE
      host = Host.show(@cloud, id)
      @cloud.call('host.status', id, HostStatus::ENABLED) if host.offline? && host.maintenance == ANEW
      forget(host)
    rescue Problem => e
      puts "monitoring of host #{id} can't be restarted: #{e.message}"
    ensure
      @begun.delete(id)
    end

    private

    # Another reason than ours is somebody else's.
    def forget(host)
      host.note(@cloud, Host::REASON => '') if host.maintenance == ANEW
    end
  end
end
