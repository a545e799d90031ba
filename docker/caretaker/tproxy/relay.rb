require 'digest'
require 'io/wait'
require 'openssl'
require 'socket'
require 'yaml'

module Tproxy
  # Runs on a host, as oneadmin, between the transparent proxy and OneGate. It encrypts the guests' requests, and holds them while the
  # front-end restarts. sync.rb starts it. Hosts may have Ruby 2.5.
  class Relay
    ONEGATE_PORT = 5030
    # A guest gives up after three failed connections, and waits a little longer than this for each.
    TIMEOUT_SECONDS = 45
    CONNECT_SECONDS = 5
    REFRESH_SECONDS = 30
    # Ends the connection of a front-end that has vanished.
    KEEPALIVE = { TCP_KEEPIDLE: 30, TCP_KEEPINTVL: 10, TCP_KEEPCNT: 3 }.freeze
    FAILURES = [SystemCallError, IOError, SocketError, OpenSSL::SSL::SSLError].freeze

    # `directory` has the network drivers' settings. Both of its files are read for each connection, so a change needs no restart.
    def initialize(directory, timeout_seconds: TIMEOUT_SECONDS)
      @directory = directory
      @timeout_seconds = timeout_seconds
      @addresses = {}
    end

    # Serves until the settings have no entry for OneGate.
    def serve(server)
      Thread.new { loop { accept(server) } }.abort_on_exception = true
      while (entry = read_entry)
        refresh(entry[:remote_addr])
        sleep REFRESH_SECONDS
      end
    end

    # Relays one connection of a guest, and closes it.
    def relay(guest)
      front_end = await_front_end
      requests = Thread.new { copy(guest, front_end) }
      copy(front_end, guest)
      requests.join
    rescue *FAILURES => e
      warn "OneGate is unreachable: #{e.message}"
    ensure
      guest.close
    end

    private

    def now
      Process.clock_gettime(Process::CLOCK_MONOTONIC)
    end

    def accept(server)
      Thread.new(server.accept) { |guest| relay(guest) }
    rescue SystemCallError, ThreadError => e
      warn "failed to accept a guest's connection: #{e.message}"
      sleep 1
    end

    def read_entry
      Array(YAML.load_file("#{@directory}/OpenNebulaNetwork.conf")[:tproxy]).find { |entry| entry[:service_port] == ONEGATE_PORT }
    rescue Errno::ENOENT
      nil
    end

    # Keeps the previous address during a DNS outage.
    def refresh(name)
      @addresses[name] = Addrinfo.getaddrinfo(name, nil, :INET, :STREAM).first.ip_address
    rescue SocketError => e
      warn "failed to resolve OneGate's address: #{e.message}"
    end

    def await_front_end
      deadline = now + @timeout_seconds
      begin
        connect
      rescue *FAILURES
        raise if now > deadline

        sleep 1
        retry
      end
    end

    def connect
      entry = read_entry or raise IOError, 'the settings have no entry for it'
      name = entry[:remote_addr]
      address = @addresses[name] || refresh(name) or raise SocketError, 'its name has no address'
      socket = Socket.tcp(address, entry[:remote_port], connect_timeout: CONNECT_SECONDS)
      socket.setsockopt(:SOCKET, :KEEPALIVE, true)
      KEEPALIVE.merge(TCP_NODELAY: 1).each { |option, value| socket.setsockopt(:TCP, option, value) }
      # After `migrate back`, the proxy's daemon still leads here, and the packaged OneGate has no TLS.
      entry[:encrypted] ? authenticate(OpenSSL::SSL::SSLSocket.new(socket)) : socket
    rescue *FAILURES
      socket&.close
      raise
    end

    # The front-end's key arrives with the drivers, so no CA or name is involved.
    def authenticate(tls)
      tls.sync = tls.sync_close = true
      tls.to_io.wait_readable(CONNECT_SECONDS) or raise IOError, 'no answer to the TLS handshake' until tls.connect_nonblock(exception: false) == tls
      return tls if Digest::SHA256.hexdigest(tls.peer_cert.public_key.to_der) == File.read("#{@directory}/onegate-key").chomp

      raise IOError, "the server doesn't have this cloud's key"
    end

    # Like OpenNebula's proxy, this ends both directions when one ends.
    def copy(source, destination)
      loop { destination.write(source.readpartial(65_536)) }
    rescue *FAILURES
      [source, destination].each { |stream| stream.to_io.close }
    end
  end
end

if $PROGRAM_NAME == __FILE__
  $PROGRAM_NAME, address, port = ARGV
  Process.setrlimit(:NOFILE, Process.getrlimit(:NOFILE).last)
  begin
    server = TCPServer.new(address, Integer(port))
  rescue Errno::EADDRINUSE
    # An outdated relay may still be exiting.
    abort "#{address}:#{port} is in use, so guests can't reach OneGate. Stop the program that listens there." if (attempts = attempts.to_i + 1) > 20
    sleep 0.1
    retry
  end
  Tproxy::Relay.new("#{File.dirname(__dir__)}/etc/vnm").serve(server)
end
