require_relative 'machines'

module Simulation
  # OpenNebula's driver for virtual machines on hypervisors that don't exist. Messages are "ACTION MACHINE DATA", where the data are
  # XML in Base64, and answers are "ACTION RESULT MACHINE TEXT".
  class MachineDriver
    # Number of a snapshot, and the name and MiB of a backup, as they are stored in OpenNebula.
    TEXTS = { 'SNAPSHOTCREATE' => 'simulated', 'DISKSNAPSHOTCREATE' => 'simulated', 'BACKUP' => 'simulated 1024' }.freeze
    # Elements that an answer repeats.
    REPEATED = { 'UPDATESG' => 'SECURITY_GROUP_ID', 'UPDATENIC' => 'VIRTUAL_NETWORK_ID' }.freeze

    def initialize(machines = Machines.new, input: $stdin, output: $stdout)
      @machines, @input, @output = machines, input, output
      @running = {}
      # Each answer leaves at once and whole.
      output.sync = true
    end

    def run
      # A block, so that each thread keeps its own variables.
      @input.each_line do |line|
        action, machine, data = line.split(' ', 3)
        case action
        when 'INIT' then say('INIT', 'SUCCESS')
        when 'FINALIZE' then return
        when 'DRIVER_CANCEL' then @running.delete(machine)&.kill
        when nil then next
        else @running[machine] = Thread.new { attend(action, machine, data.to_s.unpack1('m')) }
        end
      end
    end

    private

    def attend(action, machine, xml)
      order = @machines.order(action)
      return if order == 'silence'
      return say(action, 'FAILURE', machine, 'This failure was injected.') if order == 'failure'

      sleep order.to_f
      say(action, 'SUCCESS', machine, perform(action, machine, xml))
    rescue Machines::Refusal => e
      say(action, 'FAILURE', machine, e.message)
    end

    # Text of the answer.
    def perform(action, machine, xml)
      host, target = %w[HOST MIGR_HOST].map { |name| field(xml, name) }
      case action
      when 'DEPLOY', 'RESTORE' then @machines.start(machine, host)
      when 'SHUTDOWN', 'CANCEL', 'SAVE' then @machines.stop(machine, host)
      when 'MIGRATE' then @machines.move(machine, host, target)
      when 'CLEANUP' then [host, target].compact.each { |each| @machines.stop(machine, each) }
      end
      TEXTS[action] || field(xml, REPEATED[action]) || "one-#{machine}"
    end

    def field(xml, name)
      xml[%r{<#{name}>([^<]+)</#{name}>}, 1]
    end

    def say(action, result, machine = '-', text = '-')
      @output.write("#{action} #{result} #{machine} #{text}\n")
    end
  end
end

Simulation::MachineDriver.new.run if $PROGRAM_NAME == __FILE__
