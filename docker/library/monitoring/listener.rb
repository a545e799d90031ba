require 'socket'
require_relative '../runtime/waiting_room'
require_relative 'workers'

module Monitoring
  # Reads messages from the monitoring port: one from each datagram and each TCP connection.
  class Listener
    MAX_MESSAGE_BYTES = 4 * 1024 * 1024
    MAX_BUFFERED_BYTES = 32 * 1024 * 1024
    TIMEOUT_SECONDS = 30
    DATAGRAM_BYTES = 65_536
    # Holds a burst. The kernel lowers the size to net.core.rmem_max.
    SOCKET_BUFFER_BYTES = 4 * 1024 * 1024

    def initialize(address, port, receiver)
      @receiver = receiver
      @workers = Workers.new
      @tcp = bind(Addrinfo.tcp(address, port))
      @tcp.listen(Socket::SOMAXCONN)
      @udp = bind(Addrinfo.udp(address, self.port))
      @udp.setsockopt(:SOCKET, :RCVBUF, SOCKET_BUFFER_BYTES)
      @room = WaitingRoom.new([@tcp], seconds: TIMEOUT_SECONDS, max_bytes: MAX_BUFFERED_BYTES) { |client, refusal| count_refusal(client, refusal) }
    end

    def port
      @tcp.local_address.ip_port
    end

    def serve_udp
      buffer = String.new(capacity: DATAGRAM_BYTES)
      loop { @receiver.receive(@udp.recv(DATAGRAM_BYTES, 0, buffer), @workers) }
    end

    def serve_tcp
      @room.run do |client|
        open = @room.read(client)
        raise WaitingRoom::Refusal.new(:oversized, "its message exceeds #{MAX_MESSAGE_BYTES} bytes") if client.bytes.bytesize > MAX_MESSAGE_BYTES
        next false if open

        client.socket.close
        @receiver.receive(client.bytes, @workers) unless client.bytes.empty?
        true
      end
    end

    private

    def bind(address)
      socket = Socket.new(address.afamily, address.socktype)
      socket.setsockopt(:IPV6, :V6ONLY, false) if address.ipv6?
      socket.setsockopt(:SOCKET, :REUSEADDR, true) if address.socktype == Socket::SOCK_STREAM
      socket.bind(address)
      socket
    end

    # An idle connection is no dropped message.
    def count_refusal(client, refusal)
      @receiver.count_dropped(refusal.reason == :timeout ? :malformed : refusal.reason) unless client&.bytes&.empty?
    end
  end
end
