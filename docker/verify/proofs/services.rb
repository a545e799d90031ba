class Proofs
  # The guards of logins, Sunstone, OneFlow and OneGate.
  module Services
    def prove_fireedge
      is_guarded = system('timeout', TIMEOUT_SECONDS.to_s, 'node', "#{__dir__}/../fireedge.js", @fireedge_port, @password, out: :err)
      [true, !is_guarded]
    end

    # Without the guard, the driver drops the login, and oned waits for its answer.
    def prove_login_limit
      create(@oneadmin, 'user', 'external', 'none', 'ssh')
      home = Dir.mktmpdir
      FileUtils.mkdir("#{home}/.one")
      File.write("#{home}/.one/one_auth", 'external:')
      [accepted? { @member.call('one.user.info', -1) },
       accepted? { Oned.new(url: ENV.fetch('ONE_XMLRPC'), home: home, timeout: 60).call('one.user.info', -1) }]
    end

    def prove_secrets
      script = 'warn "export RESTIC_PASSWORD=canary", "export NAME=visible"'
      output, = Open3.capture2e('bash', '-c', 'LIBRARY=$1; . "$1/runtime/logs.sh"; ruby -e "$2"', 'bash', Changes::LIBRARY, script)
      %w[visible canary].map { |text| output.include?(text) }
    end

    # oned refuses the member's change of oneadmin's template.
    def prove_oneflow
      template = create(@oneadmin, 'template', 'NAME=role CPU=1 MEMORY=1')
      body = JSON.generate(name: 'service', roles: [{ name: 'role', type: 'vm', template_id: template }])
      id = JSON.parse(call_oneflow('oneadmin', '/service_template', body).body).dig('DOCUMENT', 'ID')
      chmod = JSON.generate(action: { perform: 'chmod', params: { octet: '604' } })
      %w[oneadmin member].map { |user| call_oneflow(user, "/service_template/#{id}/action", chmod).is_a?(Net::HTTPSuccess) }
    end

    def prove_onegate
      id = create(@oneadmin, 'vm', 'CPU=1 MEMORY=1 CONTEXT=[TOKEN=YES]', true)
      cipher = OpenSSL::Cipher.new('aes-256-cbc').encrypt
      cipher.key = read('user', 0, 'TEMPLATE/TOKEN_PASSWORD')[0, 32]
      token = [cipher.update("#{id}:#{read('vm', id, 'STIME')}") + cipher.final].pack('m0')
      headers = { 'X-OneGate-Token' => token, 'X-OneGate-VMID' => id.to_s, 'Content-Type' => 'text/plain' }
      %w[READY USER_PRIORITY].map { |name| Net::HTTP.new('127.0.0.1', @onegate_port, nil).put('/vm', "#{name}=1", headers).is_a?(Net::HTTPSuccess) }
    end

    private

    def call_oneflow(user, path, body)
      headers = { 'Authorization' => "Basic #{["#{user}:#{@password}"].pack('m0')}", 'Content-Type' => 'application/json' }
      Net::HTTP.new('127.0.0.1', @oneflow_port, nil).post(path, body, headers)
    end
  end
end
