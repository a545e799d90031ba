require 'openssl'
require 'socket'
require 'timeout'
require_relative '../runtime/clock'
require_relative 'http_message'
require_relative 'status'

module Raft
  # A persistent HTTP connection to the raft container of a replica. Unlike Net::HTTP, it can stop waiting when its caller disconnects.
  class Connection
    include Clock

    # The caller no longer waits for the response.
    class Abandoned < IOError; end

    # Seconds within which the replica's kernel must accept the connection, and acknowledge data. Without the second limit, a failed
    # node would look like a slow replica, which causes no early election. Peers must get the error within its timeout of 1 s.
    NETWORK_TIMEOUT = 0.8
    HANDSHAKE_TIMEOUT = 5
    # Seconds without a request after which the connection isn't reused. The replica closes it after 30 s.
    IDLE_TIMEOUT = 20

    # @return [Directory::Peer]
    attr_reader :peer

    # Connects, and authenticates both ends.
    # @param peer [Directory::Peer]
    # @param certificate [Certificate]
    def initialize(peer, certificate)
      @peer = peer
      @socket = Socket.tcp(peer.address, PORTS['RAFT_TLS'], connect_timeout: NETWORK_TIMEOUT)
      @socket.setsockopt(:TCP, :NODELAY, true)
      @socket.setsockopt(:TCP, :USER_TIMEOUT, (NETWORK_TIMEOUT * 1000).to_i)
      start_tls(certificate)
      @used = now
    ensure
      close unless @used
    end

    # Sends a request. It is never repeated, because the replica may have executed it.
    # @param path [String]
    # @param body [String]
    # @param client [IO] the caller's socket, which becomes readable when the caller disconnects
    # @return [Array(Integer, String)] the status and the body of the response
    def post(path, body, client)
      @used = nil
      HttpMessage.write(@socket, "POST #{path} HTTP/1.1\r\nHost: replica", body)
      response = HttpMessage.read(@socket) { raise Abandoned if IO.select([@socket, client]).first.include?(client) }
      @used = now unless response['Connection'] == 'close'
      [response.subject.to_i, response.body]
    end

    # @return [Boolean] whether the last exchange was completed recently, and the replica hasn't closed the connection since
    def reusable?
      !@used.nil? && now - @used < IDLE_TIMEOUT && @socket.read_nonblock(1, exception: false) == :wait_readable
    rescue SystemCallError, IOError, OpenSSL::SSL::SSLError
      false
    end

    # Closes the connection without a TLS alert, whose write could block.
    def close
      @socket&.to_io&.close
    end

    private

    def start_tls(certificate)
      @socket = OpenSSL::SSL::SSLSocket.new(@socket, certificate.build_context { |fingerprint| fingerprint == @peer.fingerprint })
      Timeout.timeout(HANDSHAKE_TIMEOUT) { @socket.connect }
    end
  end
end
