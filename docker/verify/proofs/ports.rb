class Proofs
  # The guards of the gates, and of the connections to other replicas and the database.
  module Ports
    # The first packet of a MySQL server that has no TLS.
    GREETING = [10, '8.0.0', 1, 'saltsalt', 0xf7ff, 33, 2, 8, 21, 'saltsaltsalt', 'mysql_native_password'].pack('CZ*VZ*vCvvCx10Z*Z*').freeze

    def prove_gates
      paths = []
      port = serve { |client| client.gets&.then { |line| (paths << line.split[1]) && client.write("HTTP/1.1 204 No Content\r\n\r\n") } }
      gate = spawn({ 'LIBRARY' => Changes::LIBRARY, 'ROLE' => 'oned', 'TMPDIR' => create_directory },
                   'bash', '-c', %(. "$LIBRARY/load" edge/gate; supervise_gate #{port}/rest/1), out: :err, pgroup: true)
      clients = [send_to_gate(port, '/incomplete', ''), send_to_gate(port, '/complete', 'a')]
      clients.last.wait_readable(TIMEOUT_SECONDS)
      %w[/complete /incomplete].map { |path| paths.include?(path) }
    ensure
      Process.kill('KILL', -gate) if gate
    end

    def prove_raft_relay
      ports = Array.new(3) { TCPServer.new('127.0.0.1', 0) }.map { |server| server.addr[1].tap { server.close } }
      script = <<~RUBY
        %w[relay tls_server directory].each { |name| require "#{Changes::LIBRARY}/raft/\#{name}" }
        require 'net/http'
        Raft.send(:remove_const, :PORTS).then { |ports| Raft::PORTS = ports.merge('RAFT_TLS' => #{ports.first}) }
        replica, stranger = %w[replica stranger].map { |name| Raft::Certificate.new(name, "#{create_directory}/\#{name}") }
        File.write(peers = '#{create_directory}/peers', JSON.generate([[0, '127.0.0.1', replica.fingerprint]]))
        directory = Raft::Directory.new(nil, nil, nil, peers)
        Raft::TlsServer.new('127.0.0.1', #{ports.first}, directory, replica) { [200, 'answer'] }
        [replica, stranger].zip(#{ports.drop(1)}) do |certificate, port|
          Raft::Relay.new(directory, certificate).start(port)
          puts "status \#{Net::HTTP.new('127.0.0.1', port, nil).post('/RPC2', '', 'Host' => 'one-0.one').code}"
        end
      RUBY
      run('ruby', '-e', script).output.scan(/^status (\d+)/).map { |status| status == ['200'] }
    end

    # `verify_oned_preloads` shows that oned's calls go to this library.
    def prove_failures
      is_sent = sends_login?
      FileUtils.mkdir_p('/run/one/mysql')
      FileUtils.cp('/etc/ssl/certs/ca-certificates.crt', '/run/one/mysql/ca.crt')
      [is_sent, sends_login?]
    ensure
      FileUtils.rm_f('/run/one/mysql/ca.crt')
    end

    private

    def send_to_gate(port, path, body)
      client = await do
        TCPSocket.new('127.0.0.2', port)
      rescue Errno::ECONNREFUSED
        nil
      end
      client << "PROXY TCP4 127.0.0.1 127.0.0.2 1 1\r\nPOST #{path} HTTP/1.1\r\nHost: proof\r\nContent-Length: 1\r\n\r\n#{body}"
    end

    def sends_login?
      answer = +''
      port = serve { |client| answer << (client << [GREETING.bytesize].pack('V') << GREETING).recv(1024).to_s }
      environment = { 'LD_PRELOAD' => "#{Changes::LIBRARY}/mysql/failures.so", 'OPENNEBULA_DB_TLS_ONLY' => '1' }
      run_ruby('mysql2', "Mysql2::Client.new(host: '127.0.0.1', port: #{port}, username: 'canary')", environment: environment)
      answer.include?('canary')
    end
  end
end
