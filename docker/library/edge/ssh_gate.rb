require 'socket'
require_relative '../runtime/clock'
require_relative 'refusals'

module Edge
  # Accepts SSH connections, and starts an `sshd -i` for each. sshd's own listener turns new clients away while old ones idle. Here a
  # client that hasn't logged in makes room for a newer one, and a client that has sent nothing costs no process.
  class SshGate
    include Clock

    # Connections without a login, and the seconds that each may last.
    MAX_CLIENTS = 4096
    MAX_SECONDS = 120
    # sshd processes without a login.
    MAX_LOGINS = 96
    # Room is kept for clients that have sent their SSH version within the last second. One that has waited longer starts only while
    # fewer logins than this are within their grace, and a silent one only while there are few logins at all.
    FRESH = 1
    STALE_LOGINS = 48
    SILENT_LOGINS = 8
    # A login can be displaced after this many seconds, or by another address if its own has more than this share.
    GRACE = 5
    ADDRESS_SHARE = 32
    # The only sign that sshd gives of a login. It escapes line breaks in what a client sends.
    ACCEPTED = /^Accepted /

    # `greeted` is when the client sent its version. `log` is the pipe from its sshd.
    Client = Struct.new(:socket, :address, :accepted, :greeted, :started, :pid, :log, :line)

    # @param listeners [Array<Socket>]
    # @param command [Array<String>] serves one connection on its standard input and output
    def initialize(listeners, command)
      @listeners = listeners
      @command = command
      @port = listeners.first.local_address.ip_port
      # Each has clients in their order of arrival, by socket.
      @clients, @unread, @greeted, @silent, @logins = Array.new(5) { {}.compare_by_identity }
      @logs = {}
    end

    def run
      loop do
        readable, = IO.select([*@logs.keys, *@unread.keys, *@listeners], nil, nil, @clients.empty? ? nil : 0.2)
        readable&.each { |io| handle(io) }
        expire
        nil while admit
      end
    end

    private

    def handle(io)
      if @logs.key?(io) then copy_log(@logs[io])
      elsif @unread.key?(io) then read_version(@unread[io])
      elsif @listeners.include?(io) then accept(io)
      end
    end

    def accept(listener)
      64.times do
        socket, peer = listener.accept_nonblock(exception: false)
        break if socket == :wait_readable

        @clients[socket] = @unread[socket] = @silent[socket] = Client.new(socket, peer.ip_address, now)
      end
    rescue SystemCallError => e
      warn "failed to accept a connection at port #{@port}: #{e.message}"
      sleep 0.1
    end

    # A real client sends its version in one piece, so there is only one look.
    def read_version(client)
      @unread.delete(client.socket)
      bytes = client.socket.recv_nonblock(256, Socket::MSG_PEEK, exception: false)
      return release(client) if bytes.nil? || bytes == ''
      return unless bytes.match?(/\ASSH-.*\n/n)

      client.greeted = now
      @greeted[client.socket] = @silent.delete(client.socket)
    rescue SystemCallError
      release(client)
    end

    def expire
      while (_, client = @clients.first)
        break unless @clients.size > MAX_CLIENTS || now - client.accepted > MAX_SECONDS

        Refusals.report(@port, Refusals::TIMEOUT)
        stop(client)
        release(client)
      end
    end

    # Starts one login if there is room for it.
    def admit
      shares = @logins.each_value.map(&:address).tally
      client = pick_client(shares)
      start(client) if client && (@logins.size < MAX_LOGINS || displace_login(client, shares))
    end

    # Prefers the newest client, because a real one doesn't wait long.
    def pick_client(shares)
      newest = @greeted.values.reverse!
      fresh = newest.take_while { |client| now - client.greeted < FRESH }
      return fresh.min_by { |client| shares.fetch(client.address, 0) } unless fresh.empty?
      return newest.first if !newest.empty? && @logins.each_value.count { |client| now - client.started <= GRACE } < STALE_LOGINS

      # Some clients wait for the server's version before they send theirs.
      @silent.values.last if @logins.size < SILENT_LOGINS
    end

    # The displaced connection stays open until its timeout. Its client would otherwise come back at once, as a fresh one.
    def displace_login(newcomer, shares)
      logins = @logins.values
      victim = logins.find { |client| now - client.started > GRACE } ||
               logins.find { |client| shares[client.address] > [ADDRESS_SHARE, shares.fetch(newcomer.address, 0) + 1].max }
      stop(victim) if victim
    end

    def start(client)
      [@unread, @greeted, @silent].each { |clients| clients.delete(client.socket) }
      client.log, writer = IO.pipe
      client.pid = spawn(*@command, in: client.socket, out: client.socket, err: writer, pgroup: true)
      client.started = now
      client.line = String.new
      @logs[client.log] = @logins[client.socket] = client
    rescue SystemCallError => e
      warn "failed to start sshd for #{client.address}: #{e.message}"
      client.log&.close
      release(client)
      false
    ensure
      writer&.close
    end

    # Returns true if the client was logging in. sshd's second process would keep waiting for the client.
    def stop(client)
      return false unless @logins.delete(client.socket)

      Process.kill(:KILL, -client.pid)
      true
    end

    def copy_log(client)
      chunk = client.log.read_nonblock(4096, exception: false)
      return finish(client) if chunk.nil?
      return if chunk == :wait_readable

      lines, separator, client.line = (client.line << chunk).rpartition("\n")
      $stderr.write(lines, separator)
      release(client) if lines.match?(ACCEPTED)
    end

    def finish(client)
      @logs.delete(client.log).log.close
      Process.detach(client.pid)
      release(client) if @logins.key?(client.socket)
    end

    # Forgets a client. Its sshd has its own copy of the socket.
    def release(client)
      [@clients, @unread, @greeted, @silent, @logins].each { |clients| clients.delete(client.socket) }
      client.socket.close
    end
  end
end

if $PROGRAM_NAME == __FILE__
  Process.setrlimit(:NOFILE, [Process.getrlimit(:NOFILE).last, 4 * Edge::SshGate::MAX_CLIENTS].min)
  Edge::SshGate.new(Socket.tcp_server_sockets(Integer(ARGV.first)), ARGV.drop(1)).run
end
