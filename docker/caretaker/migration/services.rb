require 'fileutils'
require 'json'
require_relative 'fence'

module Migration
  # Stops and starts the old front-end's daemons, under systemd or supervisord.
  module Services
    # Which units were enabled, and which were running, before the cutover.
    RECORD = '/var/lib/opennebula-kubernetes/units.json'.freeze
    UNITS = %w[opennebula opennebula-hem opennebula-flow opennebula-gate opennebula-fireedge].map { |name| "#{name}.service" }.freeze
    # The exporters also belong to a host, which this server may be as well.
    HOST_UNIT = /exporter/
    PROGRAMS = %w[oned fireedge oneflow onegate].freeze
    DAEMON = %r{\A(\S*/)?(oned|onemonitord|mm_sched)( |\z)|\A\S*(ruby|node)\S* /usr/lib/one/(one(hem|flow|gate|form|ks)|fireedge)/}
    # The Helm chart's liveness probe runs `oneuser show`, and would restart the container in the middle of a copy.
    PROBE = '/usr/local/bin/oneuser'.freeze
    PROBE_SCRIPT = "#!/bin/sh\n# Passes the liveness probe while a migration has stopped oned.\n".freeze

    class << self
      # Waits for the action of a killed command that still runs. The lock lasts until this process exits.
      def lock
        (@lock ||= File.open('/etc/one')).flock(File::LOCK_EX)
      end

      def stop(id)
        lock
        Server.run_as_oneadmin { Fence.create(id) }
        suspend_probe if chart?
        units = systemd? ? record_units.values.flatten.uniq : []
        if units.any?
          Server.run('systemctl', 'disable', *units)
          Server.run('systemctl', 'stop', '--no-block', *units)
        end
        supervisor = Thread.new { Server.query('supervisorctl', 'stop', *PROGRAMS) unless systemd? }
        # Only oned has data to finish writing. It may then wait for a driver forever, and the API is down meanwhile.
        end_daemons('TERM', 5, 'oned')
        all_ended = end_daemons('KILL', 10)
        raise Failure, "the processes #{list_daemons.join(', ')} don't stop. Check the server." unless all_ended

        supervisor.join
        return if units.empty?

        # This also ends the drivers that oned has left.
        Server.query('systemctl', 'kill', '--signal=KILL', *units)
        Server.run('systemctl', 'stop', *units)
      end

      # `fence` is the fence that the caller has seen, if any.
      def start(fence = nil)
        lock
        is_stopped = !running?('oned')
        Server.run_as_oneadmin do
          raise Failure, 'another command has fenced the server meanwhile.' unless [nil, fence].include?(Fence.read['fence'])

          protect_keys
          Fence.remove
          # A killed oned leaves this file, and the next one refuses to start.
          FileUtils.rm_f('/var/lock/one/one') if is_stopped
        end
        if systemd?
          start_units
        else
          start_programs
        end
      end

      # Returns true if any daemon runs, or one with this text in its command line.
      def running?(text = '')
        list_daemons(text).any?
      end

      # The chart's fsGroup makes the files group-writable in each new pod, and ssh then rejects them.
      def protect_keys
        Server.run('chmod', '-R', 'go-rwx', "#{Server::HOME}/.ssh") if chart?
      end

      private

      def start_units
        enabled, active = read_record.values_at('enabled', 'active')
        # Without recorded units, a stopped server starts the standard ones.
        enabled = active = UNITS & list_units if active.empty? && !running?
        Server.run('systemctl', 'enable', *enabled) if enabled.any?
        Server.query('systemctl', 'reset-failed', 'opennebula*')
        Server.run('systemctl', 'start', *active) if active.any?
        FileUtils.rm_f(RECORD)
      end

      def start_programs
        File.delete(PROBE) if File.file?(PROBE) && File.read(PROBE) == PROBE_SCRIPT
        Server.query('supervisorctl', 'start', *PROGRAMS)
      end

      def read_record
        return { 'enabled' => [], 'active' => [] } unless File.exist?(RECORD)

        JSON.parse(File.read(RECORD))
      end

      def chart?
        !systemd? && ENV.key?('KUBERNETES_SERVICE_HOST')
      end

      def suspend_probe
        File.write(PROBE, PROBE_SCRIPT, perm: 0o755) unless File.exist?(PROBE)
      end

      def systemd?
        File.directory?('/run/systemd/system')
      end

      def list_units
        Server.query('systemctl', 'list-unit-files', '--no-legend', 'opennebula*').scan(/^\S+/).grep_v(HOST_UNIT)
      end

      # A repeated stop keeps the first record, and adds the units that were started since.
      def record_units
        units = list_units
        record = read_record
        record.each_key { |state| record[state] |= units.select { |unit| Server.query('systemctl', "is-#{state}", unit).match?(/\A(#{state}|activating)$/) } }
        FileUtils.mkdir_p(File.dirname(RECORD))
        File.write("#{RECORD}.new", JSON.generate(record))
        File.rename("#{RECORD}.new", RECORD)
        record
      end

      # Returns true if no daemon with this text in its command line is left after these seconds.
      def end_daemons(signal, seconds, text = '')
        list_daemons(text).each { |pid| Server.query('sh', '-c', "kill -#{signal} #{pid}") }
        (seconds * 10).times do
          break unless running?(text)

          sleep 0.1
        end
        !running?(text)
      end

      # The server may also be a Kubernetes node, whose pods are in other PID namespaces.
      def list_daemons(text = '')
        depth = read_depth('self')
        Dir.children('/proc').grep(/\A\d+\z/).select do |pid|
          command = File.binread("/proc/#{pid}/cmdline").tr("\0", ' ')
          DAEMON.match?(command) && command.include?(text) && read_depth(pid) == depth
        rescue Errno::ENOENT, Errno::ESRCH
          false
        end
      end

      def read_depth(pid)
        File.binread("/proc/#{pid}/status")[/^NSpid:.*/].to_s.split.size
      end
    end
  end
end
