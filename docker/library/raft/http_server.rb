require 'socket'
require_relative '../runtime/clock'
require_relative '../runtime/waiting_room'
require_relative 'http_message'

module Raft
  # An HTTP server of the raft container. A connection gets a thread when its request is complete, and is closed after the response.
  class HttpServer
    include Clock

    MAX_THREADS = 500
    # Seconds within which a request must arrive.
    READ_TIMEOUT = 30
    # Seconds between two log lines about rejected clients.
    LOG_PERIOD = 60

    # Listens, and serves in a thread.
    # @param address [String, nil] nil for all addresses
    # @param port [Integer]
    # @param seconds [Numeric] how long a connection may wait for its thread
    # @yieldparam request [HttpMessage]
    # @yieldparam client [Socket, OpenSSL::SSL::SSLSocket]
    # @yieldreturn [Array(Integer, String)] the status and the body of the response
    def initialize(address, port, seconds: READ_TIMEOUT, &handler)
      @handler = handler
      @slots = SizedQueue.new(MAX_THREADS)
      @logged = -Float::INFINITY
      @listeners = Socket.tcp_server_sockets(address, port)
      # Accepted sockets inherit the option.
      @listeners.each { |listener| listener.setsockopt(:TCP, :NODELAY, true) }
      @port = @listeners.first.local_address.ip_port
      @room = WaitingRoom.new(@listeners, seconds: seconds, max_bytes: 2 * HttpMessage::MAX_BODY) { |client, refusal| log_refusal(client, refusal) }
      @thread = Thread.new { @room.run { |client| admit?(client) && start_thread(client) } }
      @thread.abort_on_exception = true
    end

    # @return [Integer]
    attr_reader :port

    # Stops listening. Requests that have arrived are completed.
    def close
      @thread.kill.join
      @listeners.each(&:close)
    end

    private

    def admit?(client)
      @room.read(client) || raise(EOFError)
      client.state ||= HttpMessage.take_head(client.bytes, client.socket)
      client.state&.complete?
    end

    def start_thread(client)
      @slots.push(true)
      Thread.new do
        serve(client.socket, client.state)
      rescue SystemCallError, IOError
        # The client has dropped the connection, as oned does after each timeout.
        nil
      ensure
        client.socket.close
        @slots.pop
      end
    end

    def serve(socket, request)
      respond(socket, *@handler.call(request, socket), 'close')
    end

    def respond(socket, status, body, connection)
      HttpMessage.write(socket, "HTTP/1.1 #{status} #{status == 200 ? 'OK' : 'Error'}\r\nConnection: #{connection}", body)
    end

    def log_refusal(client, refusal)
      return if now - @logged < LOG_PERIOD

      @logged = now
      return warn "raft: #{refusal.message}" if client.nil?

      warn "raft: rejected a connection from #{client.address} to port #{port}, because #{refusal.message}. Set `access` to keep other clients out"
    end
  end
end
