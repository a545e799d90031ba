require_relative 'support'
Image.load('tproxy/relay', 'monitoring/keys')

# tests/long/engine/hosts/onegate.spec.ts has the real proxy and gate.
class OnegateRelayTest < Minitest::Test
  DIRECTORY = Image.path('/var/lib/one/remotes/etc/vnm')

  def setup
    FileUtils.mkdir_p([DIRECTORY, Image.path('/etc/one'), File.dirname(Monitoring::Keys::GENERATION)])
    @port = TCPServer.open('127.0.0.1', 0) { |server| server.addr[1] }
    write_entry(encrypted: true)
    @received = Queue.new
  end

  def teardown = @server&.close

  def write_entry(**more)
    File.write("#{DIRECTORY}/OpenNebulaNetwork.conf", { tproxy: [{ service_port: 5030, remote_addr: '127.0.0.1', remote_port: @port, **more }] }.to_yaml)
  end

  # Returns the key and the certificate of a pod that starts, and leaves the key's digest in the drivers.
  def create_identity(generation)
    File.write(Monitoring::Keys::GENERATION, generation)
    system('ruby', "#{ENV.fetch('LIBRARY')}/onegate/identity.rb", Monitoring::Keys::SSH_KEY, exception: true)
    File.read(Image.path('/etc/one/onegate.pem'))
  end

  def start_gate(pem)
    context = OpenSSL::SSL::SSLContext.new.add_certificate(OpenSSL::X509::Certificate.new(pem), OpenSSL::PKey.read(pem))
    @server = OpenSSL::SSL::SSLServer.new(TCPServer.new('127.0.0.1', @port), context)
    Thread.new do
      loop { @server.accept.tap { |client| @received << client.gets << client.write('answer') }.close }
    rescue IOError, SystemCallError, OpenSSL::SSL::SSLError
      nil
    end
  end

  def ask(timeout_seconds)
    guest, accepted = UNIXSocket.pair
    guest.puts 'canary'
    capture_io { Tproxy::Relay.new(DIRECTORY, timeout_seconds: timeout_seconds).relay(accepted) }
    guest.read
  rescue Errno::ECONNRESET
    ''
  end

  def test_a_request_waits_for_another_pod_of_the_same_cloud
    pem = create_identity('1')
    create_identity('1')
    Thread.new { start_gate(pem) if sleep 0.3 }
    assert_equal %W[answer canary\n], [ask(10), @received.pop]
  end

  def test_the_entry_of_a_package_installation_gets_the_plain_request
    write_entry
    @server = TCPServer.new('127.0.0.1', @port)
    Thread.new { @server.accept.tap { |client| client.write(client.gets.upcase) }.close }
    assert_equal "CANARY\n", ask(0)
  end

  def test_a_server_with_another_key_gets_nothing
    start_gate(create_identity('1'))
    create_identity('2')
    assert_equal '', ask(0)
    refute_includes Array.new(@received.size) { @received.pop }, "canary\n"
  end
end
