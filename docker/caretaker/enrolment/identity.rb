require_relative '../runtime/command'

module Enrolment
  # Recognizes a server under another name. Registered twice, its capacity would count twice, and two agents would compete on it.
  class Identity
    # Cloned servers share their machine ID and host keys, and containers their boot ID. check/probe.rb reads the same files.
    PROBE = 'echo "identity: $(cat /proc/sys/kernel/random/boot_id /etc/machine-id /etc/ssh/ssh_host_*_key.pub 2>/dev/null | sha256sum)"'.freeze

    def initialize(plan, presence)
      @presence = presence
      @declared = plan.hypervisors.to_h { |hypervisor| [hypervisor.name, hypervisor] }
    end

    # Returns, by name, why a new hypervisor can't be registered beside the hosts and the new hypervisors before it.
    def find_duplicates(hypervisors, hosts)
      return {} if hypervisors.empty?

      owners = {}
      hosts.zip(Command.parallel(hosts) { |host| list_keys(host.name) }) { |host, keys| keys.each { |key| owners[key] ||= host } }
      hypervisors.each_with_object({}) do |hypervisor, duplicates|
        keys = list_keys(hypervisor.name)
        other = owners.values_at(*keys).compact.first
        other ? duplicates[hypervisor.name] = describe(other) : keys.each { |key| owners[key] = hypervisor }
      end
    end

    private

    # A server that doesn't respond is known only by its address.
    def list_keys(name)
      declared = @declared[name]
      output = @presence.read_output(name) || Command.ssh(name, PROBE, tries: 1).out
      [output[/^identity: (\h{64})/, 1], [(declared&.ssh_address || name).downcase, declared&.ssh_port || Hypervisor::USUAL_PORT]].compact
    end

    def describe(other)
      return "is the same server as #{other.name}. Remove one of the two from `hypervisors`" if @declared.key?(other.name)

      "is the server that OpenNebula has as host #{other.id}, #{other.name}. Set its `name` to #{other.name}, or rename that host with `onehost rename`"
    end
  end
end
