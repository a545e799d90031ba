require 'json'
require 'securerandom'
require_relative '../confinement/grant'
require_relative '../monitoring/control'
require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative 'configuration'
require_relative 'path'

module Paths
  # Runs probe.rb on hosts, and repeats what fails.
  class Survey
    include Clock

    PROBE = File.read(File.join(__dir__, 'probe.rb')).freeze
    # identity/path-test.sh creates these two.
    KEY = '/run/one/path-test-key'.freeze
    INSTANCE = '/run/one/public/instance'.freeze
    HOST_KEY = '/etc/opennebula/hostkey/ssh_host_key.pub'.freeze
    REFUSALS = %w[foreign copy untrusted agentless].freeze
    OUTCOMES = (%w[ok unresolved unreachable stalled stopped] + REFUSALS).freeze
    # The default key exchange takes several times the CPU time. The host learns whether it gets an agent, but nothing is behind it.
    SSH_SETTINGS = %w[KexAlgorithms=^ecdh-sha2-nistp256 ForwardAgent=/dev/null].freeze
    # Each host logs in to the front-end, whose SSH gate must keep room for image transfers.
    AT_ONCE = 50
    # A retry outlasts the timeout of a dead DNS server, which is 5 seconds.
    FIRST_SECONDS = 3
    RETRY_SECONDS = 8
    LOGIN_SECONDS = 20
    ARRIVAL_SECONDS = 2
    PAUSE_SECONDS = 2

    # The reason for each host on which the probe didn't run, by name.
    attr_reader :untested

    # `paths` has the paths to test by host name. A failed test is repeated at least once, and until `grace_seconds` have passed.
    # sshd and fail2ban block clients for refused logins, so a refusal is repeated only at the end, and not at all in a `periodic` test.
    # While `enrolling`, hosts have yet to get the front-end's host key.
    def initialize(paths, grace_seconds: 0, periodic: false, enrolling: false)
      @results = {}
      @untested = {}
      @refusing = []
      @periodic = periodic
      @enrolling = enrolling
      deadline = now + grace_seconds
      attempt(paths, FIRST_SECONDS)
      until (pending = select_failed(paths, refused: false)).empty?
        sleep PAUSE_SECONDS
        attempt(pending, RETRY_SECONDS)
        break if now >= deadline
      end
      return if periodic || (refused = select_failed(paths, refused: true)).empty?

      sleep [deadline - now, PAUSE_SECONDS].max
      attempt(refused, RETRY_SECONDS)
    end

    def results
      @results.values.reject { |result| @untested.key?(result.host) }
    end

    private

    def attempt(paths, seconds)
      return if paths.empty?

      tokens = paths.flat_map { |host, list| [host].product(list.select(&:monitoring?)) }.to_h { |test| [test, SecureRandom.hex(16)] }
      Monitoring::Control.expect_probes(tokens.values) do |list_arrived|
        answers = run_probes(paths, tokens, seconds)
        results = answers.flatten.to_h { |result| [[result.host, result.path], result] }
        sent = results.select { |test, result| tokens.key?(test) && result.ok? }
        confirm_arrival(sent.transform_keys(tokens), list_arrived)
        @results.update(results)
      end
    end

    # Returns the paths that haven't passed yet, by host.
    def select_failed(paths, refused:)
      failed = paths.to_h { |host, list| [host, list.select { |path| !@results[[host, path]]&.ok? && refused?(host, path) == refused }] }
      failed.reject { |_, list| list.empty? }
    end

    # Right after a leader change, the other OneGate may be the previous leader's.
    def refused?(host, path)
      @refusing.include?(host) || (REFUSALS.include?(@results[[host, path]]&.outcome) && (@periodic || path.kind == 'ssh'))
    end

    # ssh asks a host for agent forwarding only if it has an agent itself.
    def run_probes(paths, tokens, seconds)
      Confinement::Grant.open do |empty|
        @settings = [*SSH_SETTINGS, "IdentityAgent=#{empty.socket}"]
        Command.parallel(paths.to_a, at_once: AT_ONCE) { |host, list| run_probe(host, list, tokens, seconds) }
      end
    end

    def run_probe(host, paths, tokens, seconds)
      request = { key: File.read(KEY), hostKey: File.read(HOST_KEY), instance: File.read(INSTANCE).chomp, seconds: seconds,
                  enrolling: @enrolling, keyTypes: (Confinement::Grant::TYPES.values unless Confinement::Grant.forwarding?),
                  paths: paths.map { |path| { **path.to_h, token: tokens[[host, path]] } } }
      input = "#{PROBE}__END__\n#{JSON.generate(request)}\n"
      command = Command.ssh(host, 'ruby', '--disable=gems', '-', input: input, tries: 1, silence: LOGIN_SECONDS + seconds, settings: @settings)
      @refusing << host if command.refused? || command.err.include?('Host key verification failed')
      raise Problem, command.reason unless command.success?

      @untested.delete(host)
      paths.zip(parse_answers(command.out, paths.size)).map { |path, answer| build_result(host, path, answer) }
    rescue Problem => e
      @untested[host] = sanitize(e.message, 300)
      []
    end

    def parse_answers(output, count)
      answers = JSON.parse(output.lines.last.to_s)
      return answers if answers.is_a?(Array) && answers.size == count && answers.all? { |answer| answer.is_a?(Hash) && OUTCOMES.include?(answer['outcome']) }

      raise Problem, "the host's answer is incomplete"
    rescue JSON::ParserError
      raise Problem, "the host's answer isn't valid JSON"
    end

    def build_result(host, path, answer)
      Result.new(host, path, answer['outcome'], sanitize(answer['answer'], 120), answer['ip'].to_s[/\A[\h.:]{1,45}\z/])
    end

    # Neither a host nor the server that it reached is trusted to send printable text.
    def sanitize(text, length)
      text.to_s[0, length].scrub.delete('^ -~') if text
    end

    # A report gets no reply, so only the monitoring proxy knows whether it has arrived. `sent` has the results by token.
    def confirm_arrival(sent, list_arrived)
      within(ARRIVAL_SECONDS, every: 0.1) { (sent = sent.except(*list_arrived.call)).empty? }
      sent.each_value do |result|
        result.outcome = 'unreachable'
        result.answer = "an open port, but a full-sized report didn't arrive" if result.path.kind == 'tcp'
      end
    end
  end
end
