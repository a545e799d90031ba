require_relative '../monitoring/control'
require_relative '../runtime/clock'
require_relative '../runtime/command'
require_relative 'delivery'
require_relative 'hosts'
require_relative 'monitor_log'

module Enrolment
  # Waits until hosts are monitored.
  class Monitoring
    include Clock

    POLL_SECONDS, PROGRESS_SECONDS = 0.25, 5
    # After its agent was restarted, a host leaves the error state within this time, or its probes fail for a reason that stays.
    RECOVERY_SECONDS = 30

    def initialize(names, seconds)
      @names, @seconds = names, seconds
      @tried, @restarted = [], {}
    end

    # Returns the reasons, by name, of hosts that aren't monitored in time.
    def await
      start = progress = now
      until (missing = unmonitored).all? { |host| failed_again?(host) } || now > start + @seconds
        if now >= progress
          # If the Job is gone, this fails, and the enrolment ends too.
          puts "waiting for #{missing.map { |host| "#{host.name} (#{host.state})" }.join(', ')}"
          progress = now + PROGRESS_SECONDS
        end
        try_again(missing.select(&:failed?))
        # oned takes longer to list more hosts.
        sleep [POLL_SECONDS + (@names.size / 100.0), PROGRESS_SECONDS].min
      end
      puts 'the hosts are monitored' if missing.empty? && progress > start
      @waited = [now - start, @seconds].min.round
      missing.map(&:name).zip(Command.parallel(missing) { |host| reason(host) }).to_h
    end

    private

    def unmonitored
      @proxy = ::Monitoring::Control.read_status
      Hosts.new.select { |host| @names.include?(host.name) && !host.out_of_service? && (!host.monitored? || @proxy['starting'].include?(host.id)) }
    end

    # OpenNebula tries a host in error only every few minutes, and the enrolment may have corrected the reason just now. So hosts that
    # let oneadmin in are tried at once, but one time each: a state that changes again and again would call hooks each time.
    def try_again(failed)
      new = failed.reject { |host| @tried.include?(host.id) || @proxy['starting'].include?(host.id) }
      @tried.concat(new.map(&:id))
      open = new.zip(Command.parallel(new) { |host| Command.ssh(host.name, 'true', tries: 1) }).filter_map { |host, login| host if login.success? }
      return if open.empty?

      puts "restarting monitoring on #{open.map(&:name).join(', ')}"
      Hosts.restart_monitoring(open)
      open.each { |host| @restarted[host.id] = now }
    end

    def failed_again?(host)
      return false unless @restarted.key?(host.id)

      @restarted[host.id] = now if !host.failed? || @proxy['starting'].include?(host.id)
      now > @restarted[host.id] + RECOVERY_SECONDS
    end

    # OpenNebula doesn't say why its drivers can't be copied.
    def untold(host, told)
      Delivery.obstacle(host.name) if told.nil? || told.include?('remotes')
    end

    # If monitoring didn't even start, only OpenNebula's log has the reason.
    def reason(host)
      login = Command.ssh(host.name, 'true')
      told = host.error || MonitorLog.text.to_s.scan(/Start monitor failed for host #{host.id}: (.*)/).flatten.last&.strip
      reasons = [told, login.success? ? untold(host, told) : "ssh #{host.name}: #{login.reason}"].compact
      reasons << 'OpenNebula reports no reason' if reasons.empty?
      "#{host.state} after #{@waited} s: #{reasons.join('; ')}"
    end
  end
end
