require 'timeout'
require_relative 'certificate'
require_relative 'http_server'

module Raft
  # An HTTP server with persistent connections, which only the current replicas can call. A connection gets a thread after its handshake.
  class TlsServer < HttpServer
    HANDSHAKE_TIMEOUT = 5

    # @param address [String, nil] nil for all addresses
    # @param port [Integer]
    # @param directory [Directory]
    # @param certificate [Certificate]
    def initialize(address, port, directory, certificate, &handler)
      @directory = directory
      @context = certificate.build_context { |fingerprint| directory.trusts?(fingerprint) }
      super(address, port, seconds: HANDSHAKE_TIMEOUT, &handler)
    end

    private

    # The server's part of the handshake fits in the socket's buffer, so it never waits to write.
    def admit?(client)
      client.state ||= OpenSSL::SSL::SSLSocket.new(client.socket, @context)
      client.state.accept_nonblock(exception: false) == client.state
    rescue OpenSSL::SSL::SSLError => e
      raise WaitingRoom::Refusal.new(:unauthenticated, "it didn't authenticate as a replica: #{e.message}")
    end

    def serve(socket, tls)
      fingerprint = Certificate.compute_fingerprint(tls.peer_cert)
      loop do
        request = HttpMessage.read(tls) { socket.wait_readable(READ_TIMEOUT) || raise(Errno::ETIMEDOUT) }
        # The client's pod may have been deleted since the handshake.
        return respond(tls, 403, '', 'close') unless @directory.trusts?(fingerprint)

        respond(tls, *@handler.call(request, tls), 'keep-alive')
      end
    rescue OpenSSL::SSL::SSLError
      # The replica has dropped the connection, and makes a new one for its next call.
      nil
    end
  end
end
