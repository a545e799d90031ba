require 'json'
require 'open3'
require 'openssl'
require 'socket'
require 'tmpdir'

module Paths
  # Runs on a host, as oneadmin, and tests one path to the front-end or to a proxy target. Hosts may have Ruby 2.5.
  class Probe
    # Several packets, even with jumbo frames. The forced command in identity/path-test.sh returns this much.
    STREAM_BYTES = 32_768
    # The largest datagram of monitoring/sender.rb.
    DATAGRAM_BYTES = 1200
    DATAGRAMS = 3
    SSH_OPTIONS = %w[BatchMode=yes ControlPath=none ForwardAgent=no Compression=no CheckHostIP=no UpdateHostKeys=no].freeze
    # The default key exchange takes several times the CPU time, and hosts in FIPS mode have no Curve25519.
    PINNED_OPTIONS = %w[KexAlgorithms=ecdh-sha2-nistp256 HostKeyAlias=front-end StrictHostKeyChecking=yes GlobalKnownHostsFile=/dev/null].freeze
    # A host may exclude the type of the test key, which the drivers don't use.
    TEST_KEY_OPTIONS = %w[IdentitiesOnly=yes IdentityAgent=none PubkeyAcceptedKeyTypes=+ecdsa-sha2-nistp256].freeze

    # Tests all paths of a request concurrently, and returns their results.
    def self.run_all(request)
      Dir.mktmpdir('opennebula-paths') do |directory|
        File.write("#{directory}/key", request['key'], perm: 0o600)
        File.write("#{directory}/known_hosts", "front-end #{request['hostKey']}")
        probes = request['paths'].map { |path| new(path, request, directory) }
        threads = probes.map { |probe| Thread.new { probe.run } }
        Thread.new { threads.each(&:join) }.join(request['seconds'] + 0.5)
        probes.map(&:result)
      end
    end

    def initialize(path, request, directory)
      @kind, @port, @token = path.values_at('kind', 'port', 'token')
      # OpenNebula's agent does the same.
      @address = path['address'] == 'auto' ? ENV.fetch('SSH_CLIENT').split.first : path['address']
      @seconds, @instance, @host_key, @is_enrolling = request.values_at('seconds', 'instance', 'hostKey', 'enrolling')
      @key_types = request['keyTypes']
      @directory = directory
      record('unresolved', 'no response from DNS')
    end

    # Returns the outcome so far. Each step first records what it means if the step never returns.
    def result
      { outcome: @outcome, answer: @answer, ip: @ip }
    end

    def run
      case @kind
      when 'ssh' then log_in
      when 'udp' then send_datagrams
      when 'tcp' then send_report
      when 'onegate' then request_onegate
      else connect(:INET) { record('ok') }
      end
    rescue SocketError
      record('unresolved')
    rescue SystemCallError => e
      record('unreachable', e.class.new.message.downcase)
    end

    private

    def record(outcome, answer = nil)
      @outcome = outcome
      @answer = answer&.b&.delete('^ -~')
    end

    # The agent and the proxy use only a name's first address, and the proxy supports only IPv4.
    def resolve(family, type)
      target = Addrinfo.getaddrinfo(@address, @port, family, type).first
      @ip = target.ip_address
      record('unreachable', 'no response')
      target
    end

    def connect(family, &block)
      resolve(family, :STREAM).connect(&block)
    end

    def send_datagrams
      target = resolve(nil, :DGRAM)
      socket = Socket.new(target.afamily, :DGRAM)
      DATAGRAMS.times { socket.send("PROBE #{@token}".ljust(DATAGRAM_BYTES), 0, target) }
      record('ok')
    end

    def send_report
      connect(nil) { |socket| socket.write("PROBE #{@token}".ljust(STREAM_BYTES)) }
      record('ok')
    end

    # Each bridge's daemon has the name of its network namespace. An enrollment starts dead daemons itself.
    def proxy_stopped?
      inner = Dir.glob('/run/netns/one_tproxy_*').map { |file| File.basename(file) }
      return false if inner.empty? || @is_enrolling

      (['one_tproxy', *inner] - Open3.capture2('ps', '--no-headers', '-wwo', 'cmd', '-C', 'ruby,tproxy').first.b.lines.map(&:strip)).any?
    end

    # The hosts' relay needs TLS from end to end, which an HTTP proxy on the way would break. The answer identifies the pod.
    def connect_encrypted
      connect(:INET) do |socket|
        record('unreachable', 'an open port, but no TLS handshake')
        yield OpenSSL::SSL::SSLSocket.new(socket).connect
      rescue OpenSSL::SSL::SSLError
        record('foreign', 'no valid TLS response')
      end
    end

    def request_onegate
      return record('stopped') if proxy_stopped?

      connect_encrypted do |socket|
        record('unreachable', 'an open port, but no HTTP response')
        socket.write("GET /path-test HTTP/1.1\r\nHost: 169.254.16.9:5030\r\nConnection: close\r\n\r\n")
        status = socket.gets("\n", 200) or next
        record('foreign', status)
        record('ok') if socket.gets("\r\n\r\n", STREAM_BYTES).to_s.include?(@instance)
      end
    end

    # Uses the host's SSH configuration, as the drivers do. It may have another port or a jump host.
    def log_in
      data = Random.new.bytes(STREAM_BYTES)
      record('unreachable', 'no response')
      echo, log, status = run_ssh(pinned_options + test_key_options, data)
      @ip = log.scan(/^debug1: Connecting to \S+ \[([\h.:]+)\]/).flatten.last
      outcome = echo.end_with?(data) ? ['ok'] : diagnose_login(log, status)
      record(*((imitate_drivers if %w[ok copy].include?(outcome.first)) || outcome))
    end

    # The drivers depend on the host's known_hosts, and on a forwarded agent or the host's own key. Only a login shows whether an
    # unusual setup works. Returns the outcome if it doesn't.
    def imitate_drivers
      return if !lacks_agent? && (@is_enrolling || host_key_known?)

      _, log, status = run_ssh(driver_options, '')
      return ['untrusted'] if log.include?('Host key verification failed')
      return (['agentless'] if lacks_agent?) if log.include?('Permission denied (')

      diagnose_login(log, status) unless status.success?
    end

    # The setting has another name before OpenSSH 8.5.
    def lacks_agent?
      accepted = ssh_settings.values_at('pubkeyacceptedalgorithms', 'pubkeyacceptedkeytypes').join
      !ENV.key?('SSH_AUTH_SOCK') || @key_types&.none? { |type| accepted.include?(type) }
    end

    # ssh adds an unknown host key to the first file.
    def driver_options
      trust = @is_enrolling ? pinned_options : ["UserKnownHostsFile=#{@directory}/accepted #{list_known_hosts_files.join(' ')}"]
      lacks_agent? ? trust : trust + test_key_options
    end

    def host_key_known?
      host, port, key_alias = ssh_settings.values_at('hostname', 'port', 'hostkeyalias')
      name = key_alias || (port == '22' ? host : "[#{host}]:#{port}")
      entries = list_known_hosts_files.flat_map { |file| Open3.capture3('ssh-keygen', '-F', name, '-f', file.sub(/\A~/, Dir.home)).first.b.lines }
      ours = entries.select { |entry| entry.include?(@host_key.split[1]) }
      ours.any? && ours.none? { |entry| entry.start_with?('@') }
    end

    def list_known_hosts_files
      ssh_settings['userknownhostsfile'].to_s.split - ['none']
    end

    def ssh_settings
      @ssh_settings ||= Open3.capture3('ssh', '-G', '-l', 'oneadmin', '--', @address).first.scrub.scan(/^(\S+) (.*)$/).to_h
    end

    def pinned_options
      [*PINNED_OPTIONS, "UserKnownHostsFile=#{@directory}/known_hosts"]
    end

    def test_key_options
      [*TEST_KEY_OPTIONS, "IdentityFile=#{@directory}/key"]
    end

    def run_ssh(options, input)
      arguments = (SSH_OPTIONS + options).flat_map { |option| ['-o', option] }
      Open3.capture3('timeout', @seconds.to_s, 'ssh', '-v', *arguments, '-l', 'oneadmin', '--', @address, 'cat', stdin_data: input, binmode: true)
    end

    # ssh has one exit code for all failures.
    def diagnose_login(log, status)
      timed_out = status.exitstatus == 124
      server = log[/remote software version (.*)/, 1]
      return ['foreign', [server, log[/Server host key: \S+ (\S+)/, 1]].compact.join(', ')] if log.match?(/^Host key verification failed|^Unable to negotiate/)
      return ['copy'] if log.include?('Permission denied (')
      return ['unresolved'] if log.include?('Could not resolve hostname')
      return ['stalled'] if server && timed_out
      return ['unreachable', 'an open port, but no SSH session'] if log.include?('Connection established')
      return ['unreachable', 'no response'] if timed_out

      ['unreachable', log.lines.last.to_s.sub(/.* port \d+: /, '').downcase]
    end
  end
end

if $PROGRAM_NAME == __FILE__
  puts JSON.generate(Paths::Probe.run_all(JSON.parse(DATA.read)))
  $stdout.flush
  # A normal exit would wait for a DNS query that hangs.
  exit!(0)
end
