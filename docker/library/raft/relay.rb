require_relative 'connection'
require_relative 'followers'
require_relative 'http_server'

module Raft
  # Carries this pod's calls to the replicas over TLS. oned has no client certificates, and opens a new connection for each call. So
  # the replicas' names resolve to the loopback address (address_cache.c), and the relay picks the replica by the Host header.
  class Relay
    # The HTTP status for a replica that can't be reached or authenticated.
    UNREACHABLE = 502
    # Idle connections that are kept for each replica.
    POOL_SIZE = 8

    # @param directory [Directory]
    # @param certificate [Certificate]
    # @param followers [Followers]
    def initialize(directory, certificate, followers = Followers.new)
      @followers = followers
      @directory = directory
      @certificate = certificate
      @lock = Mutex.new
      @pools = Hash.new { |pools, ordinal| pools[ordinal] = [] }
      @errors = {}
    end

    # Listens in a thread.
    # @param port [Integer]
    # @return [HttpServer]
    def start(port = PORTS['RAFT'])
      HttpServer.new('127.0.0.1', port) { |request, client| forward(request, client) || [UNREACHABLE, ''] }
    end

    private

    def forward(request, client)
      ordinal = request['Host'].to_s[/\A[^.]+-(\d)\./, 1]&.to_i
      peer = @directory.find(ordinal) || return
      connection = check_out(ordinal, peer) || Connection.new(peer, @certificate)
      # The caller may have given up during the handshake. The next one then finds the connection in the pool.
      return if client.wait_readable(0)

      @followers.observe(ordinal, request.body) { connection.post(request.subject, request.body, client) }.tap { @errors.delete(ordinal) }
    rescue OpenSSL::SSL::SSLError => e
      warn "raft: TLS to replica #{ordinal} at #{peer.address} failed: #{e.message}" unless @errors[ordinal] == peer
      @errors[ordinal] = peer
      nil
    rescue SystemCallError, SocketError, IOError, Timeout::Error
      # ReplicaMonitor reports a replica that stays unreachable.
      nil
    ensure
      check_in(ordinal, connection) if connection
    end

    def check_out(ordinal, peer)
      while (connection = @lock.synchronize { @pools[ordinal].pop })
        return connection if connection.peer == peer && connection.reusable?

        connection.close
      end
    end

    def check_in(ordinal, connection)
      return connection.close unless connection.reusable?

      @lock.synchronize do
        pool = @pools[ordinal].push(connection)
        pool.shift.close if pool.size > POOL_SIZE
      end
    end
  end
end
