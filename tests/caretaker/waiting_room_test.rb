require 'json'
require 'net/http'
require_relative 'support'

Image.load('monitoring/listener', 'raft/status_report', 'raft/tls_server')
Process.setrlimit(:NOFILE, [Process.getrlimit(:NOFILE).last, 8192].min)

# The ports that use the waiting room, with clients that never finish. All of them connect from loopback addresses.
class WaitingRoomTest < Minitest::Test
  CROWD = 2000
  Directory = Struct.new(:fingerprint) do
    def trusts?(other) = other == fingerprint
  end

  module Echo
    def self.handle(request) = [200, request.body]
  end

  Inbox = Struct.new(:messages, :drops) do
    def receive(bytes, *) = messages << bytes.dup
    def count_dropped(reason) = drops << reason
  end

  def setup
    @open = []
    @stderr = $stderr
    $stderr = StringIO.new
  end

  def teardown
    @open.each(&:close)
    @thread&.kill&.join
    $stderr = @stderr
  end

  def keep(resource) = resource.tap { @open << resource }
  def connect(port, from: '127.0.0.1', to: '127.0.0.1') = keep(Socket.tcp(to, port, from))
  def wait_until = Timeout.timeout(10) { sleep 0.01 until yield }
  def closed?(socket) = socket.wait_readable(0) && [nil, ''].include?(socket.read_nonblock(1, exception: false))

  # Every second client sends the start of a message. The first half share an address, as behind a load balancer.
  def gather_crowd(port, start, to: '127.0.0.1')
    Array.new(CROWD) do |index|
      from = index < CROWD / 2 ? '127.0.0.1' : "127.1.#{index / 250}.#{(index % 250) + 1}"
      socket = connect(port, from: from, to: to)
      # A reset leaves no port in TIME_WAIT, where other tests couldn't bind it.
      socket.setsockopt(Socket::Option.linger(true, 0))
      socket.tap { socket.write(start) if index.odd? }
    end
  end

  def start_tls_server
    own, @peer = %w[one-0 one-1].map { |name| Raft::Certificate.new(name, "#{Image::ROOT}/tmp/#{name}.pem") }
    keep(Raft::TlsServer.new('127.0.0.1', 0, Directory.new(@peer.fingerprint), own) { |request| Echo.handle(request) }).port
  end

  def shake_hands(socket) = Timeout.timeout(4) { OpenSSL::SSL::SSLSocket.new(socket, @peer.build_context { true }).connect }

  def call(socket)
    Raft::HttpMessage.write(socket, 'POST /RPC2 HTTP/1.1', 'call')
    Raft::HttpMessage.read(socket) { socket.to_io.wait_readable(4) || flunk('no response') }.body
  end

  def start_room(seconds: 30, max_bytes: 1000)
    listener = Socket.tcp_server_sockets('127.0.0.1', 0)
    @reasons = []
    room = WaitingRoom.new(listener, seconds: seconds, max_bytes: max_bytes) { |_, refusal| @reasons << refusal.reason }
    @thread = Thread.new { room.run { |client| room.read(client) ? false : raise(EOFError) } }
    listener.first.local_address.ip_port
  end

  def test_a_replica_shakes_hands_and_calls_behind_a_crowd_that_gets_no_threads
    port = start_tls_server
    established = shake_hands(connect(port))
    assert_equal 'call', call(established)
    threads = Thread.list.size
    gather_crowd(port, "\x16\x03\x01\x02\x00\x01".b)
    assert_operator Thread.list.size, :<=, threads
    assert_equal %w[call call], [call(shake_hands(connect(port))), call(established)]
    assert_equal 1, $stderr.string.lines.size
    Raft::StatusReport.new.update(nil, nil)
    assert_operator JSON.parse(File.read(Raft::StatusReport::FILE)).dig('refusedConnections', port.to_s), :>=, CROWD - WaitingRoom::MAX_CLIENTS
  end

  def test_a_body_above_the_limit_is_refused_before_it_is_sent
    socket = shake_hands(connect(start_tls_server))
    socket.write("POST /RPC2 HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: #{(1 << 30) + 1}\r\n\r\n")
    assert_empty Timeout.timeout(4) { socket.read }
  end

  def test_a_host_reports_behind_a_crowd
    inbox = Inbox.new([], [])
    listener = Monitoring::Listener.new('127.0.0.1', 0, inbox)
    @thread = Thread.new { listener.serve_tcp }
    gather_crowd(listener.port, 'SEALED1')
    Socket.tcp('127.0.0.1', listener.port) { |socket| socket.write('report') }
    wait_until { inbox.messages == ['report'] }
    assert_equal [:overloaded], inbox.drops.uniq
    assert_operator WaitingRoom.refusals[listener.port], :>, inbox.drops.size, 'an idle connection is no dropped message'
  end

  def test_a_flood_from_one_address_does_not_displace_a_slow_client
    port = start_room
    slow = connect(port, from: '127.0.0.2')
    flood = Array.new(2 * WaitingRoom::MAX_CLIENTS) { connect(port) }
    wait_until { @reasons.size > WaitingRoom::MAX_CLIENTS }
    assert closed?(flood.first)
    refute closed?(slow)
  end

  def test_the_oldest_client_makes_room_when_the_memory_is_used_up
    port = start_room
    older, newer = Array.new(2) { connect(port).tap { |socket| socket.write('x' * 600) } }
    wait_until { closed?(older) }
    refute closed?(newer)
  end

  def test_a_client_that_keeps_sending_times_out_and_a_health_check_is_not_counted
    port = start_room(seconds: 0.1, max_bytes: 100_000)
    Socket.tcp('127.0.0.1', port, &:close)
    slow = connect(port)
    assert_raises(Errno::EPIPE, Errno::ECONNRESET) { wait_until { slow.write('x').zero? } }
    assert_equal [[:timeout], 1], [@reasons, WaitingRoom.refusals[port]]
  end
end
