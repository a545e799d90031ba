class Proofs
  # The guards of Sunstone, OneFlow and OneGate.
  module Services
    def prove_fireedge
      is_guarded = system('timeout', TIMEOUT_SECONDS.to_s, 'node', "#{__dir__}/../fireedge.js", @fireedge_port, @password, out: :err)
      [true, !is_guarded]
    end

    # The proof above has updated a user.
    def prove_fireedge_log
      log = Dir.glob(['/tmp/fireedge.log', '/var/log/one/fireedge.log']).map { |file| File.read(file) }.join
      %w[user.update CANARY].map { |text| log.include?(text) }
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
