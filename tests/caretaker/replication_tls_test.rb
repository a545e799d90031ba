require 'minitest/mock'
require 'net/http'
require_relative 'support'

Image.load('raft/directory', 'raft/relay', 'raft/tls_server')

# Replicas with real sockets and TLS, each at its own loopback address. Only the Kubernetes API is a fake.
class ReplicationTlsTest < Minitest::Test
  Members = Struct.new(:own) do
    def others = [0, 1, 2] - [own]
    def pod(ordinal) = "one-#{ordinal}"
  end

  class FakeApi
    def patches = @patches ||= []
    def patch_own_pod(metadata) = patches << metadata
  end

  # Echoes each call with the client's port, which identifies the connection. The call "hang" never returns.
  module Echo
    def self.handle(request, client = nil)
      CLIENTS.push(client)
      client.to_io.wait_readable(5) && ABANDONED.push(true) if request.body == 'hang'
      [200, "#{client&.to_io&.remote_address&.ip_port} ".b + request.body]
    end
  end
  ABANDONED = Queue.new
  CLIENTS = [] # rubocop:disable Style/MutableConstant

  def setup
    ENV['OPENNEBULA_POD_UID'] = 'uid'
    @folder = Dir.mktmpdir
    @subnet = "127.#{rand(1..254)}.#{rand(1..254)}"
    @certificates = Array.new(3) { |ordinal| create_certificate(ordinal) }
    @api = FakeApi.new
    @caller, @callee = [0, 1].map { |own| create_directory(own) }
    [@caller, @callee].product([0, 1, 2]) { |directory, ordinal| directory.update(ordinal, build_pod(ordinal)) }
    @servers = [Raft::Relay.new(@caller, @certificates[0]).start(0)]
    serve(@certificates[1])
  end

  def teardown
    @servers.each(&:close)
    FileUtils.rm_rf(@folder)
  end

  def address(ordinal) = "#{@subnet}.#{ordinal + 1}"
  def create_certificate(name) = Raft::Certificate.new("one-#{name}", "#{@folder}/#{name}.pem")
  def create_directory(own) = Raft::Directory.new(Members.new(own), @api, @certificates[own].fingerprint, "#{@folder}/#{own}.json")

  def serve(certificate, ordinal = 1)
    @servers << Raft::TlsServer.new(address(ordinal), Raft::PORTS['RAFT_TLS'], @callee, certificate, &Echo.method(:handle))
  end

  def build_pod(ordinal, certificate: @certificates[ordinal])
    { 'metadata' => { 'uid' => 'uid', 'annotations' => { Raft::Directory::ANNOTATION => certificate&.fingerprint } },
      'status' => { 'podIP' => address(ordinal) } }
  end

  def call(body = 'call', ordinal: 1, timeout: 5)
    Net::HTTP.start('127.0.0.1', @servers.first.port, read_timeout: timeout) do |http|
      http.post('/RPC2', body, 'Host' => "one-#{ordinal}.one-headless:2635", 'Content-Type' => 'text/xml')
    end
  end

  def assert_new_connection(earlier)
    response = call
    assert_equal '200', response.code
    refute_equal earlier, response.body
  end

  def wait_until
    Timeout.timeout(5) { sleep 0.01 until yield }
  end

  def test_relays_calls_unchanged_over_one_connection
    bodies = ['small', "größer\r\n\r\n", Random.new(1).bytes(2_000_000)]
    ports, echoed = bodies.map { |body| call(body).body.split(/ /n, 2) }.transpose
    assert_equal bodies.map(&:b), echoed
    assert_equal 1, ports.uniq.size
  end

  def test_sends_nothing_to_a_server_with_the_certificate_of_another_replica
    serve(@certificates[1], 2)
    assert_output(nil, /TLS to replica 2 at #{address(2)} failed: .*certificate verify failed/) { assert_equal '502', call(ordinal: 2).code }
  end

  def test_rejects_a_client_with_an_unknown_certificate
    @callee.update(0, build_pod(0, certificate: create_certificate('other')))
    assert_output(nil, /rejected a connection from .*certificate verify failed/) do
      assert_equal '502', call.code
      wait_until { $stderr.string.include?('rejected') }
    end
  end

  def test_rejects_clients_without_a_certificate_and_logs_only_the_first
    _, log = capture_io do
      [{ use_ssl: true, verify_mode: OpenSSL::SSL::VERIFY_NONE }, {}].each do |options|
        assert_raises(OpenSSL::SSL::SSLError, EOFError, SystemCallError, Net::HTTPBadResponse) do
          Net::HTTP.start(address(1), Raft::PORTS['RAFT_TLS'], options) { |http| http.post('/RPC2', 'call', 'Content-Type' => 'text/xml') }
        end
      end
    end
    assert_equal 1, log.scan('rejected a connection').size
  end

  def test_revokes_the_open_connection_of_a_deleted_pod
    assert_equal '200', call.code
    @callee.update(0, nil)
    assert_equal '403', call.code
  end

  def test_follows_a_replaced_pod_to_its_new_address_and_certificate
    first = call.body
    certificate = create_certificate('new')
    serve(certificate, 2)
    @caller.update(1, build_pod(2, certificate: certificate))
    assert_new_connection(first)
  end

  def test_accepts_a_certificate_from_a_node_with_a_wrong_clock
    certificate = Time.stub(:now, Time.now + 86_400) { create_certificate('early') }
    serve(certificate, 2)
    @caller.update(2, build_pod(2, certificate: certificate))
    assert_equal '200', call(ordinal: 2).code
  end

  def test_reconnects_without_a_failed_call_after_the_replica_has_closed_the_connection
    first = call.body
    CLIENTS.last.to_io.shutdown
    assert_new_connection(first)
  end

  def test_drops_a_call_when_its_caller_times_out
    # On a busy machine, the short timeout would otherwise end during the handshake.
    call
    assert_raises(Net::ReadTimeout) { call('hang', timeout: 0.2) }
    assert Timeout.timeout(3) { ABANDONED.pop }
    assert_equal '200', call.code
  end

  def test_asks_for_the_body_of_a_client_that_expects_a_100_response
    Socket.tcp('127.0.0.1', @servers.first.port) do |socket|
      socket.write("POST /RPC2 HTTP/1.1\r\nhost: one-1.one-headless\r\nExpect: 100-continue\r\ncontent-length: 4\r\n\r\n")
      assert_equal "HTTP/1.1 100 Continue\r\n\r\n", Timeout.timeout(5) { socket.gets("\r\n\r\n") }
      socket.write('call')
      assert_match(/ 200 OK.* call\z/m, socket.read)
    end
  end

  def test_drops_malformed_requests_and_keeps_serving
    random = Random.new(1)
    heads = ['', "POST / HTTP/1.1\r\nContent-Length: -1", "POST / HTTP/1.1\r\nContent-Length: 9"] + Array.new(50) { random.bytes(200) }
    assert_output('', /\Araft: rejected a connection .*Content-Length.*\n\z/) do
      [*heads.map { |head| "#{head}\r\n\r\n" }, 'x' * (Raft::HttpMessage::MAX_HEAD + 1)].each do |request|
        Socket.tcp('127.0.0.1', @servers.first.port) do |socket|
          socket.write(request)
          socket.close_write
          assert_empty socket.read
        end
      end
    end
    assert_equal '200', call.code
  end

  def test_reports_a_replica_that_is_down_or_unknown
    assert_equal %w[502 502], [call(ordinal: 2).code, call(ordinal: 4).code]
  end

  def test_calls_no_replica_that_has_not_published_its_certificate
    @caller.update(1, build_pod(1, certificate: nil))
    assert_equal '502', call.code
  end

  def test_a_restarted_container_keeps_its_key_and_its_tls_peers_without_the_api
    @caller.update(2, build_pod(2, certificate: nil))
    assert_equal @certificates[0].fingerprint, create_certificate(0).fingerprint
    assert_equal 0o600, File.stat("#{@folder}/0.pem").mode & 0o777
    restarted = create_directory(0)
    assert_equal [@caller.find(1), nil], [restarted.find(1), restarted.find(2)]
  end

  def test_publishes_its_certificate_before_it_counts_as_synchronized
    directory = create_directory(2)
    [0, 1].each { |ordinal| directory.update(ordinal, nil) }
    directory.update(2, build_pod(2, certificate: @certificates[0]))
    assert_equal [{ annotations: { Raft::Directory::ANNOTATION => @certificates[2].fingerprint } }], @api.patches
    refute_predicate directory, :synchronized?
    directory.update(2, build_pod(2))
    assert_predicate directory, :synchronized?
  end
end
