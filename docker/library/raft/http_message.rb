require 'io/wait'
require_relative '../runtime/waiting_room'

module Raft
  # An HTTP/1.1 request or response with a Content-Length, which is all that oned and the replicas send. Every log record passes
  # through two servers and a client here. With WEBrick, that takes more than twice the CPU time.
  class HttpMessage
    MAX_HEAD = 16_384
    # oned's own limit, MESSAGE_SIZE. With a lower one, a large log record would stop replication for good.
    MAX_BODY = 1 << 30

    # Reads one message.
    # @param socket [Socket, OpenSSL::SSL::SSLSocket]
    # @yield when the socket has no data; the block must wait for more, or raise
    # @return [HttpMessage]
    # @raise [IOError] if the message is malformed, too large or incomplete
    def self.read(socket, &wait)
      data = String.new
      data << receive(socket, &wait) until (message = take_head(data, socket))
      data << receive(socket, &wait) until message.complete?
      message
    end

    # Removes the head from the start of a message. The rest becomes the body, to which the caller appends until it is complete.
    # @param data [String]
    # @param socket [Socket, OpenSSL::SSL::SSLSocket]
    # @return [HttpMessage, nil] nil if the head is incomplete
    # @raise [WaitingRoom::Refusal] if the message is malformed or too large
    def self.take_head(data, socket)
      length = data.index("\r\n\r\n")
      raise WaitingRoom::Refusal.new(:oversized, "the HTTP header exceeds #{MAX_HEAD} bytes") if (length || data.bytesize) > MAX_HEAD
      return if length.nil?

      message = new(data.slice!(0, length + 4), data)
      size = message['Content-Length']
      raise WaitingRoom::Refusal.new(:malformed, 'the HTTP message has no valid Content-Length') unless size&.match?(/\A\d+\z/)
      raise WaitingRoom::Refusal.new(:oversized, "the HTTP body exceeds #{MAX_BODY} bytes") if size.to_i > MAX_BODY

      socket.write("HTTP/1.1 100 Continue\r\n\r\n") if message['Expect']
      message
    end

    # Writes one message.
    # @param socket [Socket, OpenSSL::SSL::SSLSocket]
    # @param head [String] the first line, and any further header lines
    # @param body [String]
    def self.write(socket, head, body)
      socket.write("#{head}\r\nContent-Type: text/xml\r\nContent-Length: #{body.bytesize}\r\n\r\n".b << body.b)
    end

    def self.receive(socket)
      until (data = socket.read_nonblock(16_384, exception: false)).is_a?(String)
        raise EOFError, 'the connection was closed' if data.nil?

        yield
      end
      data
    end
    private_class_method :receive

    # @return [String] the path of a request, or the status code of a response
    attr_reader :subject
    # @return [String]
    attr_reader :body

    # @param head [String]
    # @param body [String]
    def initialize(head, body)
      first, *lines = head.split("\r\n")
      @subject = first.to_s.split[1].to_s
      @headers = lines.to_h { |line| line.partition(':').then { |name, _, value| [name.downcase, value.strip] } }
      @body = body
    end

    # @param name [String]
    # @return [String, nil] the value of a header
    def [](name)
      @headers[name.downcase]
    end

    # @return [Boolean] whether the whole body has arrived
    def complete?
      body.bytesize >= self['Content-Length'].to_i
    end
  end
end
