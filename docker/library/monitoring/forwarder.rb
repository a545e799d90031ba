require 'socket'
require_relative 'backlog'

module Monitoring
  # Queues accepted messages for onemonitord, which may be waiting for its database. It uses TCP, because a datagram would be lost then.
  class Forwarder
    RETRY_SECONDS = 0.1

    def initialize(port)
      @port = port
      @queue = Queue.new
      @backlog = Backlog.new
    end

    # Returns false if too many messages of this host and type are waiting.
    def push(message)
      source = [message.host_id, message.type]
      line = message.to_s
      @backlog.reserve(source, line).tap { |reserved| @queue << [source, line] if reserved }
    end

    def run
      loop do
        source, line = @queue.pop
        deliver(line)
        @backlog.release(source, line)
      end
    end

    private

    def deliver(line)
      TCPSocket.open('127.0.0.1', @port) do |socket|
        socket.write(line)
        socket.close_write
        # Waits until a thread has taken the message. onemonitord's listen backlog is tiny, and an overflow costs a second.
        socket.read
      end
    rescue SystemCallError
      # onemonitord is starting. If it exits, so does the proxy.
      sleep RETRY_SECONDS
      retry
    end
  end
end
