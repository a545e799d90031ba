require 'timeout'
require_relative 'support'

Image.load('edge/ssh_gate', 'metrics/refusals', 'metrics/exposition')
Process.setrlimit(:NOFILE, [Process.getrlimit(:NOFILE).last, 8192].min)

# tests/image/sshAccess.spec.ts has the real sshd. Like that one, this server waits for the login in a second process.
class SshGateTest < Minitest::Test
  SERVER = 'echo SSH-2.0-server; (read -r _ && read -r _) || exit; echo "Accepted publickey" >&2; echo welcome; exec cat'.freeze

  def setup
    @stderr = $stderr
    $stderr = StringIO.new
    @sockets = [Socket.tcp_server_sockets('127.0.0.1', 0).first]
    @thread = Thread.new { Edge::SshGate.new([@sockets.first], ['sh', '-c', SERVER]).run }
  end

  def teardown
    @thread.kill.join
    @sockets.each(&:close)
    $stderr = @stderr
  end

  def connect(text, from: '127.0.0.1')
    Socket.tcp('127.0.0.1', @sockets.first.local_address.ip_port, from).tap do |socket|
      @sockets << socket
      socket.write(text)
    end
  end

  def read_line(socket) = Timeout.timeout(4) { socket.gets(chomp: true) }

  def log_in(**options)
    socket = connect("SSH-2.0-client\nkey\n", **options)
    assert_equal %w[SSH-2.0-server welcome], Array.new(2) { read_line(socket) }
    socket
  end

  def fill_logins = Array.new(Edge::SshGate::MAX_LOGINS) { connect("SSH-2.0-stranger\n") }.each { |socket| read_line(socket) }

  def test_starts_few_servers_for_clients_that_send_no_version
    strangers = Array.new(500) { |number| connect(number.even? ? '' : 'SSH-') }
    log_in
    assert_includes(1..Edge::SshGate::SILENT_LOGINS, strangers.count { |socket| socket.wait_readable(0) })
  end

  def test_greets_a_client_that_waits_for_the_server
    assert_equal 'SSH-2.0-server', read_line(connect(''))
  end

  def test_displaces_a_stranger_with_all_its_processes_and_never_a_session
    session = log_in
    strangers = fill_logins
    log_in(from: '127.0.0.3')
    strangers.each { |socket| socket.write("key\n") }
    Timeout.timeout(10) { sleep 0.1 until strangers.count { |socket| socket.wait_readable(0) } >= strangers.size - 1 }
    session.puts('still here')
    assert_equal 'still here', read_line(session)
    refute(strangers.all? { |socket| socket.wait_readable(0.2) })
  end

  def test_counts_timeouts_and_overload_but_not_clients_that_leave
    refused = Metrics::Refused.new
    port = refused.listen(0).local_address.ip_port
    UDPSocket.open do |socket|
      ['2633 cR', '2633 sQ', '2633 CR', 'other cR', 'login sQ'].each { |message| socket.send(message, 0, '127.0.0.1', port) }
    end
    measure = -> { Metrics::Exposition.new.tap { |metrics| refused.measure(metrics) }.to_s }
    Timeout.timeout(4) { sleep 0.01 until measure.call.include?('refused_logins_total{} 1') }
    assert_equal ['{port="22"} 0', '{port="2633"} 2'], measure.call.scan(/^opennebula_refused_connections_total(.*)/).flatten
  end
end
