require_relative '../runtime/clock'
require_relative '../runtime/command'
require_relative 'delivery'
require_relative 'hosts'
require_relative 'monitor_log'

module Enrolment
  # Waits until hosts are monitored.
  class Monitoring
    include Clock

    def initialize(names, seconds)
      @names, @seconds = names, seconds
      @tried = []
    end

    # Returns the reasons, by name, of hosts that aren't monitored in time.
    def await
      deadline = now + @seconds
      until (missing = unmonitored).empty? || now > deadline
        # If the Job is gone, this fails, and the enrolment ends too.
        puts "waiting for #{missing.map { |host| "#{host.name} (#{host.state})" }.join(', ')}"
        try_again(missing.select(&:failed?))
        sleep 5
      end
      missing.map(&:name).zip(Command.parallel(missing) { |host| reason(host) }).to_h
    end

    private

    def unmonitored
      Hosts.new.select { |host| @names.include?(host.name) && !host.monitored? && !host.out_of_service? }
    end

    # OpenNebula tries a host in error only every few minutes, and the enrolment may have corrected the reason just now. So hosts that
    # let oneadmin in are tried at once, but one time each: a state that changes again and again would call hooks each time.
    def try_again(failed)
      new = failed.reject { |host| @tried.include?(host.id) }
      @tried.concat(new.map(&:id))
      open = new.zip(Command.parallel(new) { |host| Command.ssh(host.name, 'true', tries: 1) }).filter_map { |host, login| host if login.success? }
      return if open.empty?

      puts "restarting monitoring on #{open.map(&:name).join(', ')}"
      restart(open)
    end

    # This takes a host out of service for a moment, and it mustn't stay so.
    def restart(hosts)
      Hosts.restart_monitoring(hosts)
    rescue Problem => e
      puts e.message
      Hosts.try_to_enable(hosts)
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
      "#{host.state} after #{@seconds} s: #{reasons.join('; ')}"
    end
  end
end
