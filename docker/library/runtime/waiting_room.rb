require 'socket'
require_relative 'clock'

# Holds the TCP connections of a port until their clients have said who they are or what they want. Anyone can connect, so a waiting
# client gets no thread, and the number, memory and time of all waiting clients are bounded. A new client is never turned away: genuine
# clients finish at once, so an older one makes room.
class WaitingRoom
  include Clock

  MAX_CLIENTS = 256
  # An address with more waiting clients than this displaces only its own.
  ADDRESS_SHARE = 32
  # Far below MAX_CLIENTS, so that a client is read several times before a flood can displace it.
  ACCEPT_BATCH = 16
  READ_BYTES = 65_536

  # A client has broken the port's protocol or one of its limits.
  class Refusal < IOError
    attr_reader :reason

    def initialize(reason, message)
      super(message)
      @reason = reason
    end
  end

  # A waiting connection. `bytes` has what `read` has received, and `state` belongs to the port's protocol.
  Client = Struct.new(:socket, :address, :deadline, :bytes, :state)

  @refusals = Hash.new(0)

  class << self
    # The number of connections that this process has refused, by port.
    attr_reader :refusals
  end

  # @param listeners [Array<Socket>] of one port
  # @param seconds [Numeric] how long a client may wait
  # @param max_bytes [Integer] what all clients together may have sent
  # @yieldparam client [Client] whose connection is about to be closed, or nil if none could be accepted
  # @yieldparam refusal [Refusal]
  def initialize(listeners, seconds:, max_bytes:, &on_refusal)
    @listeners = listeners
    @seconds = seconds
    @max_bytes = max_bytes
    @on_refusal = on_refusal
    @clients = {}
    @buffer = String.new(capacity: READ_BYTES)
    @port = listeners.first.local_address.ip_port
    WaitingRoom.refusals[@port] += 0
  end

  # Serves until the thread is killed.
  # @yieldparam client [Client] whose socket is readable. The block must not wait for it, and may raise a Refusal
  # @yieldreturn [Boolean] true if the client leaves the room. The block is then responsible for its socket
  def run(&advance)
    loop do
      readable, = IO.select([*@clients.keys, *@listeners], nil, nil, @clients.empty? ? nil : 1)
      readable&.each { |socket| @clients.key?(socket) ? serve(@clients[socket], &advance) : accept(socket) }
      evict
    end
  ensure
    [*@clients.keys, *@listeners].each(&:close)
  end

  # Appends what has arrived to the client's bytes.
  # @return [Boolean] false if the client has finished sending
  def read(client)
    result = client.socket.read_nonblock(READ_BYTES, @buffer, exception: false)
    client.bytes << result if result.is_a?(String)
    !result.nil?
  end

  private

  def accept(listener)
    ACCEPT_BATCH.times do
      socket, peer = listener.accept_nonblock(exception: false)
      break if socket == :wait_readable

      @clients[socket] = Client.new(socket, peer.ip_address, now + @seconds, String.new)
    end
  rescue SystemCallError => e
    @on_refusal.call(nil, Refusal.new(:overloaded, "failed to accept a connection at port #{@port}: #{e.message}"))
    # Without a free file descriptor, the listener stays readable.
    sleep 0.1
  end

  def serve(client)
    @clients.delete(client.socket) if yield(client)
  rescue Refusal => e
    refuse(client, e)
  rescue SystemCallError, EOFError
    # The client has left by itself, as a health check does, or oned after a timeout.
    close(client)
  end

  def evict
    expired = @clients.values.take_while { |client| client.deadline < now }
    expired.each { |client| refuse(client, Refusal.new(:timeout, "it didn't finish within #{@seconds} seconds")) }
    return unless full?

    crowded = @clients.values.group_by(&:address).values.flat_map { |clients| clients[...-ADDRESS_SHARE] }
    while full?
      client = crowded.shift || @clients.first.last
      refuse(client, Refusal.new(:overloaded, 'too many other clients are waiting'))
    end
  end

  def full?
    @clients.size > MAX_CLIENTS || @clients.each_value.sum { |client| client.bytes.bytesize } > @max_bytes
  end

  def refuse(client, refusal)
    WaitingRoom.refusals[@port] += 1
    @on_refusal.call(client, refusal)
    close(client)
  end

  def close(client)
    @clients.delete(client.socket)
    client.bytes.clear
    client.socket.close
  end
end
