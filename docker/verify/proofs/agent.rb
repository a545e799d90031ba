require '/usr/local/lib/opennebula-kubernetes/monitoring/keys'

class Proofs
  # The guards of monitoring.
  module Agent
    def prove_monitoring_key
      FileUtils.mkdir("#{REMOTES}/im/proof.d")
      replace_driver('im/proof.d/probe', 'echo "input=$(cat) environment=$ONE_MONITOR_KEY"')
      output = run('im/run_monitord_client', 'proof', input: '<MONITOR_KEY>abc123</MONITOR_KEY>').output
      [output.include?('environment=abc123'), output.match?(/input=\S*abc123/)]
    end

    def prove_monitoring_seal
      messages = Queue.new
      report(serve { |client| messages << client.read }, 'SEALED', host_key)
      is_readable = messages.pop.include?('SYSTEM_HOST')
      [!is_readable && monitored_attributes.include?('SEALED'), is_readable]
    end

    def prove_monitoring_proxy = %w[SEALED CANARY].map { |name| monitored_attributes.include?(name) }

    def prove_agent_limit_guest_output
      script = 'puts BaseDomain.new("one-0").tap { _1.vm.update(cpu: "short", nettx: "a" * 100_000) }.to_monitor.unpack1("m").lines.map(&:size)'
      short, long = run_ruby('./im/lib/process_list', "require 'base64'; require './im/lib/domain'; #{script}").output.lines.last(2).map(&:to_i)
      [short == %(CPU="short"\n).size, long > 100_000]
    end

    private

    def monitored_host = @monitored_host ||= create(@oneadmin, 'host', 'monitored', 'none', 'kvm', -1)
    def host_key = Monitoring::Keys.load.derive(monitored_host, 'monitored').unpack1('H*')

    def report(port, attribute, key)
      script = "MonitorClient.new('127.0.0.1', #{port}, #{monitored_host}).system_host_tcp(true, '#{attribute}=1')"
      result = run_ruby('./im/lib/monitord_client', script, environment: { 'ONE_MONITOR_KEY' => key })
      raise Problem, "the agent can't send a report" unless result.success?
    end

    def monitored_attributes
      @monitored_attributes ||= await do
        { 'CANARY' => nil, 'SEALED' => host_key }.each { |attribute, key| report(@monitor_port, attribute, key) }
        names = @oneadmin.document('one.host.info', monitored_host).xpath('/HOST/TEMPLATE/*').map(&:name)
        names if names.intersect?(%w[SEALED CANARY])
      end
    end
  end
end
