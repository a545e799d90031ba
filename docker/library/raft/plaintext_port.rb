require_relative 'http_server'
require_relative 'status'

module Raft
  # The port at which replicas with an image that predates TLS call this pod. It is open only while such a replica exists, during an
  # upgrade or a rollback. TLS has another port, so that a plaintext client is refused before it has sent its password.
  class PlaintextPort
    PERIOD = 0.2
    # Anyone can send a request here, and the server keeps it in memory.
    MAX_BODY = 16 << 20

    # @param members [Members]
    # @param directory [Directory]
    # @param proxy [RaftProxy]
    def initialize(members, directory, proxy)
      @members = members
      @directory = directory
      @proxy = proxy
    end

    # Opens and closes the port in a thread.
    def start
      Thread.new do
        loop do
          update
          sleep PERIOD
        end
      end.abort_on_exception = true
    end

    # Opens or closes the port, as the replicas' images require.
    def update
      pods = @directory.list_plaintext_pods
      pods.empty? ? close : listen(pods)
    end

    private

    # Relay has the same port on the loopback address.
    def listen(pods)
      address = @directory.find(@members.own)&.address
      return if @server || address.nil?

      warn "raft: replication with #{pods.join(', ')} is unencrypted, because their image predates TLS"
      @server = HttpServer.new(address, PORTS['RAFT'], max_body: MAX_BODY) { |request| @proxy.handle(request) }
    rescue Errno::EADDRNOTAVAIL, Errno::EADDRINUSE => e
      # After a reboot of the node, the pod's status has the previous address for a moment.
      warn "raft: failed to open the plaintext port: #{e.message}"
      sleep 1
    end

    def close
      return if @server.nil?

      @server.close
      @server = nil
      warn 'raft: closed the plaintext port'
    end
  end
end
