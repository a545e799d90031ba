require 'yaml'
require_relative '../runtime/command'
require_relative 'step'

module Proof
  # OneGate, asked from a hypervisor with the token of a machine there. Only a system inside the machine could go the whole way.
  class Gate
    SETTINGS, PROXY = '/etc/one/oned.conf', '/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf'
    # The address in machines for which each hypervisor has a proxy.
    LOCAL = '169.254.16.9'.freeze
    PORT = 5030
    TOKENS = '/var/lib/one/vms'.freeze
    # The token comes as input, so nobody sees it among the processes.
    ASK = 'command -v curl >/dev/null || { echo "no curl"; exit 0; }; curl -sS -m 20 -o /dev/null -w "%{http_code}" -K -'.freeze

    def initialize(settings = SETTINGS, proxy = PROXY)
      @endpoint = File.read(settings)[/^\s*ONEGATE_ENDPOINT\s*=\s*"([^"]+)"/, 1]
      @address = address(proxy)
    end

    # Attributes of machines that get a token. OpenNebula refuses that where they have no address of OneGate.
    def context
      @endpoint ? { 'CONTEXT' => { 'TOKEN' => 'YES' } } : {}
    end

    # Why nobody can ask it; nil if somebody can.
    def obstacle
      return "VMs don't have OneGate's address: ONEGATE_ENDPOINT or tproxy isn't set" if @address.nil?

      Socket.tcp('127.0.0.1', PORT, connect_timeout: 5).close
      nil
    rescue SystemCallError
      'OneGate is disabled'
    end

    def ask(host)
      token = File.read("#{TOKENS}/#{host.machine.id}/token.txt").strip
      words = { 'url' => "#{@address}/vm", 'header' => ["X-ONEGATE-TOKEN: #{token}", "X-ONEGATE-VMID: #{host.machine.id}"] }
      lines = words.flat_map { |name, values| Array(values).map { |value| %(#{name} = "#{value}"\n) } }
      answer = Command.ssh(host.name, ASK, input: lines.join)
      code = answer.out.strip
      raise Step::Impossible, 'doesn\'t have curl installed' if code == 'no curl'
      raise Problem, "gets no response from #{@address}: #{answer.reason}" unless answer.success?
      raise Problem, "#{@address} rejects the VM's token with status #{code}" unless code == '200'

      "gets a response from #{@address}"
    rescue SystemCallError => e
      raise Problem, "OpenNebula created no token for the VM on this host: #{e.message}"
    end

    private

    def address(proxy)
      return @endpoint&.chomp('/') unless @endpoint&.include?(LOCAL)

      entries = (YAML.safe_load(File.read(proxy), permitted_classes: [Symbol]) || {})[:tproxy] || []
      found = entries.find { |entry| entry[:service_port] == PORT }
      found && "http://#{found[:remote_addr]}:#{found[:remote_port]}"
    rescue SystemCallError, Psych::Exception
      nil
    end
  end
end
