require_relative '../runtime/clock'
require_relative '../runtime/oned'
require_relative '../runtime/states'
require_relative 'hypervisor'
require_relative 'machines'

module Simulation
  # OpenNebula's information driver for hypervisors that don't exist. The monitor daemon starts it instead of the driver
  # that logs in to hosts, and it reports for all of them. Messages are "TYPE RESULT ID TIME PAYLOAD".
  class Hypervisors
    include Clock

    # Seconds between two reports.
    PERIOD = 30
    # Many hosts that begin together are one question to oned.
    PAUSE = 0.5

    def initialize(oned, machines = Machines.new, input: $stdin, output: $stdout)
      @oned, @machines, @input, @output = oned, machines, input, output
      @begun, @known, @lock = [], [], Mutex.new
    end

    def run
      Thread.new { report_forever }
      while (line = @input.gets)
        type, _, id = line.split(' ', 4)
        case type
        when 'INIT' then say('INIT', 'SUCCESS', '-')
        when 'START_MONITOR' then @lock.synchronize { @begun |= [id] }
        when 'STOP_MONITOR' then stop(id)
        when 'FINALIZE' then return
        end
      end
    end

    # Reports of the hosts that begin now, and of all if it is time for that.
    def report(all:)
      begun = @lock.synchronize { @begun.dup }
      ids = all ? begun | @known : begun
      return if ids.empty?

      machines, places = machines_by_host, @machines.all
      found = @oned.document('one.hostpool.info').xpath('/HOST_POOL/HOST').to_h { |xml| [xml.at_xpath('ID').text, xml] }
      ids.each { |id| tell(id, found[id], machines.fetch(id, []), places, begun.include?(id)) }
      @lock.synchronize do
        @begun -= begun
        @known = ids & found.keys | @known & found.keys
      end
    end

    private

    def report_forever
      last = now
      loop do
        sleep PAUSE
        is_time = now - last >= PERIOD
        last = now if is_time
        report(all: is_time)
      rescue Oned::Silent
        # The monitor daemon begins before oned answers.
      end
    end

    def machines_by_host
      @oned.document('one.vmpool.info', -2, -1, -1, -1).xpath('/VM_POOL/VM').group_by { |xml| xml.at_xpath('HISTORY_RECORDS/HISTORY/HID')&.text }
    end

    def tell(id, xml, machines, places, begins)
      return say('START_MONITOR', 'FAILURE', id, 'The host no longer exists.') if xml.nil?

      # Nobody hears a host without power, and oned can't log in to it.
      unless @machines.on?(xml.at_xpath('NAME').text)
        say('START_MONITOR', 'FAILURE', id, 'No route to host') if begins
        return
      end

      running = machines.select { |machine| machine.at_xpath('LCM_STATE').text.to_i == ActiveState::RUNNING }
      report_host(id, xml, Hypervisor.new(xml, running), begins) && report_states(id, Hypervisor.new(xml, machines).states(places))
    end

    # False if the host is down.
    def report_host(id, xml, host, begins)
      if host.failure
        say('MONITOR_HOST', 'FAILURE', id, host.failure)
        return false
      end
      # A host of a restored database keeps its known system.
      say('SYSTEM_HOST', 'SUCCESS', id, host.system) unless xml.at_xpath('STATE').text.to_i == HostState::MONITORED
      say('MONITOR_HOST', 'SUCCESS', id, host.load)
      running = host.measurements
      say('MONITOR_VM', 'SUCCESS', id, running) unless running.empty?
      say('START_MONITOR', 'SUCCESS', id) if begins
      true
    end

    def report_states(id, states)
      say('STATE_VM', 'SUCCESS', id, states) unless states.empty?
    end

    def stop(id)
      @lock.synchronize do
        @begun.delete(id)
        @known.delete(id)
      end
      say('STOP_MONITOR', 'SUCCESS', id)
    end

    def say(type, result, id, text = '')
      payload = text.empty? ? '' : [Zlib::Deflate.deflate(text)].pack('m0')
      @lock.synchronize do
        @output.puts "#{type} #{result} #{id} #{Time.now.to_i} #{payload}"
        @output.flush
      end
    end
  end
end

Simulation::Hypervisors.new(Oned.new(url: ENV.fetch('ONE_XMLRPC'))).run if $PROGRAM_NAME == __FILE__
