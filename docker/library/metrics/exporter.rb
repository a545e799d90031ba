require_relative 'data_volume'
require_relative 'datastores'
require_relative 'exposition'
require_relative 'failover'
require_relative 'hosts'
require_relative 'interruptions'
require_relative 'machines'
require_relative 'monitoring'
require_relative 'network_paths'
require_relative 'oned'
require_relative 'refusals'
require_relative 'replicas'
require_relative 'results'
require_relative 'stalled_placement'
require_relative 'vm_backups'
require_relative 'writable'
require_relative 'zone'

module Metrics
  # Collects all metrics for one scrape. Whether oned answers is a metric too. OpenNebula's own exporter asks systemd which daemons run,
  # and there is none in a container.
  class Exporter
    OTHERS = [DataVolume, LastBackup, LastCopies, LastComparison, Interruptions, Certificate, MonitoringProxy, NetworkPaths, Replicas, Writable].map(&:new).freeze

    attr_reader :refused

    def initialize(oned, front_end:)
      @oned, @front_end = oned, front_end
      @hosts, @zone = Hosts.new(oned), Zone.new(oned)
      @parts = [@hosts, MachineStates.new(oned), Datastores.new(oned), @zone, VmBackups.new(oned), Failover.new(oned), StalledPlacement.new(oned)]
      @refused = Refused.new
      @lock = Mutex.new
    end

    # One scrape at a time, since each asks oned for a lot.
    def scrape
      @lock.synchronize do
        metrics = Exposition.new(front_end: @front_end)
        answers = succeeds? { ask }
        metrics.gauge('oned_up', 'Whether oned responds', answers ? 1 : 0)
        [*(answers ? @parts : []), *OTHERS, @refused].each { |part| succeeds? { part.measure(metrics) } }
        @oned.seconds.each do |method, seconds|
          metrics.gauge('api_seconds', 'Duration of the last call to an API method', seconds.round(6), method: method)
        end
        metrics.to_s
      end
    end

    private

    # Several servers answer lists without a leader too, and other calls only with one. oned logs each call.
    def ask
      @oned.call('one.system.version') unless @zone.alone?
      @hosts.read
    end

    # If a part fails, only its metrics are missing.
    def succeeds?
      yield
      true
    rescue Problem, Oned::Silent, JSON::ParserError, OpenSSL::X509::CertificateError, ArgumentError => e
      warn "metrics are missing: #{e.message}"
      false
    end
  end
end
