require 'fileutils'
require_relative 'control'
require_relative 'driver_relay'
require_relative 'forwarder'
require_relative 'hosts'
require_relative 'keys'
require_relative 'listener'
require_relative 'receiver'
require_relative 'settings'

module Monitoring
  # The monitoring proxy. oned starts it instead of onemonitord, and restarts it if it exits. See README.md.
  class Proxy
    MONITORD = '/usr/local/bin/onemonitord'.freeze
    CONFIGURATION = "#{Control::DIRECTORY}/monitord.conf".freeze
    LOG = '/var/log/one/monitor.log'.freeze

    # oned closes a driver's stderr, so the proxy writes to onemonitord's log.
    def self.log(text, level = 'W')
      File.write(LOG, "#{Time.now.strftime('%c')} [Z0][PRX][#{level}]: #{text}\n", mode: 'a')
    end

    def initialize
      @settings = Settings.new
      @keys = Keys.load
      @renamed = []
      @hosts = Hosts.new(@keys) { |host| @renamed << host }
      @forwarder = Forwarder.new(@settings.internal_port)
      @receiver = Receiver.new(@hosts, Proxy.method(:log), unsealed: @settings.create_unsealed_decoder) { |message| @forwarder.push(message) }
      @lock = Mutex.new
    end

    # Returns when onemonitord has exited.
    def run
      Thread.abort_on_exception = true
      FileUtils.rm_rf(Control::DIRECTORY)
      FileUtils.mkdir_p(Control::DIRECTORY, mode: 0o700)
      listener = Listener.new(@settings.address, @settings.port, @receiver)
      pid = start_monitord
      control = UNIXServer.new(Control::SOCKET)
      tasks = [listener.method(:serve_udp), listener.method(:serve_tcp), @forwarder.method(:run), method(:relay_oned), -> { loop { answer(control.accept) } }]
      tasks.each { |task| Thread.new(&task) }
      Process.wait(pid)
    end

    private

    # onemonitord inherits stdout, so its messages to oned don't pass through the proxy.
    def start_monitord
      commands = @settings.list_driver_commands
      File.write(CONFIGURATION, @settings.format_internal { |index| serve_driver(index, commands[index]) })
      input, @monitord = IO.pipe
      # The path is relative to /etc/one.
      spawn(MONITORD, "-c ../..#{CONFIGURATION}", in: input, err: File::NULL).tap { input.close }
    end

    # Returns a script that connects onemonitord to the driver.
    def serve_driver(index, command)
      server = UNIXServer.new("#{Control::DIRECTORY}/driver-#{index}")
      values = @settings.method(:list_host_values)
      Thread.new { loop { DriverRelay.new(command, values, @hosts, @receiver).serve(server.accept) } }
      "#{server.path}.sh".tap { |script| File.write(script, "exec nc -N -U #{server.path}\n") }
    end

    def relay_oned
      $stdin.binmode.each_line do |line|
        observe(line)
        write_to_monitord(line)
        # A host's key depends on its name. onemonitord must know the new name before it starts the agent.
        restart_agents(@renamed.slice!(0..))
      end
      @monitord.close
    end

    def observe(line)
      @hosts.observe(line)
    rescue Rejection => e
      Proxy.log("can't read a message from oned, because #{e.message}")
    end

    def write_to_monitord(line)
      @lock.synchronize { @monitord.write(line) }
    rescue Errno::EPIPE, IOError
      # onemonitord has exited, which ends the proxy.
      nil
    end

    def answer(client)
      request = JSON.parse(client.gets.to_s)
      @receiver.probes.expect(request['test'], request['probes']) if request.key?('probes')
      restart_agents(request.fetch('restart', []).filter_map { |id| @hosts[id] })
      submit(*request['submit'].values_at('type', 'host', 'payload')) if request.key?('submit')
      probes = @receiver.probes.list_arrived(request['test'])
      client.puts(JSON.generate({ keys: @keys.fingerprint, probes: probes, refusedConnections: WaitingRoom.refusals.dup, **@receiver.status }))
    rescue JSON::ParserError, SystemCallError
      # The client was killed.
      nil
    ensure
      client.close
    end

    def restart_agents(hosts)
      hosts.reject(&:offline).each do |host|
        host.starting = true
        write_to_monitord("START_MONITOR - #{host.id} \n")
      end
    end

    # Without a date, onemonitord accepts the report for any host ID, and whatever the host has sent before.
    def submit(type, host_id, payload)
      @receiver.count_dropped(:overloaded) unless @forwarder.push(Message.new(type, 'SUCCESS', host_id, payload, time: 0))
    end
  end
end

begin
  Monitoring::Proxy.new.run
rescue StandardError => e
  Monitoring::Proxy.log("the monitoring proxy failed: #{e.full_message(highlight: false)}", 'E')
  exit(1)
end
