require_relative 'path'

module Paths
  # One cause of broken paths. `fault` is what each of its hosts experiences, and `usage` is from Inventory#rate_usage.
  Finding = Struct.new(:input, :cause, :paths, :hosts, :usage, :fault, :sentence, :advice, keyword_init: true) do
    def id
      [input, cause, *paths.map { |path| path.service_port || path.kind }].join('-')
    end

    def message
      "#{sentence} #{advice}"
    end
  end

  # Turns the results of a survey into one finding for each cause.
  class Diagnosis
    SHOWN = 3
    FAULTS = {
      'unreachable' => "can't reach %<target>s",
      'stalled' => "can't exchange full-sized packets with %<target>s",
      'foreign' => 'reached %<stranger>s at %<target>s',
      'copy' => "reached another server with this front-end's host key at %<target>s",
      'untrusted' => "don't trust this front-end's host key at %<target>s",
      'agentless' => 'get no forwarded SSH agent to log in to %<target>s',
      'uncertified' => 'refuse a login with a certificate from %<target>s',
      'stopped' => 'have a stopped proxy daemon for %<target>s'
    }.freeze
    # The causes that no other address would remove.
    ADVICE = {
      'stalled' => 'Lower the MTU on the route, or let ICMP "fragmentation needed" pass. An overloaded front-end has the same effect.',
      'stopped' => 'Run `npx opennebula-kubernetes check --repair`. /var/log/one_tproxy*.log on the host shows why a daemon exits.',
      'untrusted' => "Run the `enrolCommand` output on each host as root, which adds the key to oneadmin's known_hosts.",
      'agentless' => "Set `AllowAgentForwarding yes` in each host's sshd_config, remove any restriction from oneadmin's authorized_keys, " \
                     "and let the host's SSH client use Ed25519 or ECDSA certificates.",
      'uncertified' => "Let each host's sshd read oneadmin's ~/.ssh/authorized_keys, and add the certificates of the type of oneadmin's key, " \
                       'such as rsa-sha2-512-cert-v01@openssh.com, to its `PubkeyAcceptedAlgorithms`.'
    }.freeze

    # Returns "a", "a and b", or "a, b, c and 4 more".
    def self.format_list(items)
      *first, last = items.size > SHOWN ? [*items.first(SHOWN), "#{items.size - SHOWN} more"] : items
      first.empty? ? last : "#{first.join(', ')} and #{last}"
    end

    # `facts` are those of Configuration.
    def initialize(results, inventory, facts)
      @results = results
      @inventory = inventory
      @load_balancer, @is_secret = facts.values_at('loadBalancer', 'secret')
    end

    # Returns the findings for these failed results.
    def explain(failures = @results.reject(&:ok?))
      symptoms = failures.group_by(&:host).values.flat_map { |results| group_by_cause(results) }
      symptoms.group_by { |results| [results.first.outcome, results.map(&:path), rate_usage(results)] }.map { |key, all| build_finding(*key, all.flatten) }
    end

    # Returns a finding for each path whose `networks` don't all exist.
    def find_unknown_networks(paths)
      paths.filter_map do |path|
        names = @inventory.list_unknown_networks(path)
        next if names.empty?

        sentence = "tproxy: the entry for port #{path.service_port} lists virtual networks that don't exist (#{format_list(names.map(&:inspect))}), " \
                   'so no VM gets the service there.'
        Finding.new(input: 'tproxy', cause: 'networks', paths: [path], hosts: [], usage: :idle, sentence: sentence,
                    advice: 'Correct its `networks`, or create them. `onevnet list` has the names.')
      end
    end

    private

    def format_list(items)
      Diagnosis.format_list(items)
    end

    # Replaces the addresses of these results, if any input's address is a Pulumi secret.
    def hide(text, results)
      return text unless @is_secret

      addresses = [@load_balancer, *results.flat_map { |result| [result.path.address, result.ip] }].compact
      text.gsub(/(?<![\w.-])#{Regexp.union(addresses.sort_by { |address| -address.size })}(?![\w-])/, '[secret]')
    end

    # OneGate's target defaults to `monitorAddress`, so a wrong address there is one cause for three paths.
    def group_by_cause(results)
      results.group_by do |result|
        path = result.path
        [result.outcome, path.address, path.monitoring? || path.kind == 'onegate' ? :monitor_address : path]
      end.values
    end

    def rate_usage(results)
      results.any? { |result| @inventory.rate_usage(result.path, result.host) == :used } ? :used : :idle
    end

    def build_finding(cause, paths, usage, results)
      path = paths.first
      hosts = results.map(&:host).uniq.sort
      total = @results.count { |result| result.path == path }
      fault = describe_fault(cause, paths, results)
      effects = paths.map { |each| describe_effect(each, cause) }.uniq.join(', and ')
      answers = results.filter_map(&:answer).uniq.first(SHOWN)
      sentences = ["#{path.input}: #{hosts.size} of #{total} hosts #{fault}, so #{effects}."]
      sentences << "Affected: #{format_list(hosts)}." if hosts.size < total
      sentences << "Received: #{answers.join('; ')}." if answers.any?
      texts = { fault: fault, sentence: sentences.join(' '), advice: advise(cause, path, results) }
      Finding.new(input: path.input, cause: cause, paths: paths, hosts: hosts, usage: usage, **texts.transform_values { |text| hide(text, results) })
    end

    def describe_fault(cause, paths, results)
      path = paths.first
      ips = results.filter_map(&:ip).uniq - [path.address]
      target = "#{path.address}#{" (#{format_list(ips)})" if ips.any?} on #{format_list(paths.map(&:format_port))}"
      return "can't resolve #{path.address}#{' to an IPv4 address' if path.service_port}" if cause == 'unresolved'

      stranger = path.kind == 'ssh' ? 'another SSH server' : "a server that isn't this cloud's OneGate"
      format(FAULTS.fetch(cause), target: target, stranger: stranger)
    end

    def describe_effect(path, cause)
      case path.kind
      when 'ssh' then cause == 'uncertified' ? "VMs can't migrate to them" : 'VMs fail to deploy'
      when 'onegate' then "VMs can't reach OneGate"
      when 'proxy' then "VMs can't use port #{path.service_port} of the proxy"
      else cause == 'unresolved' ? "monitoring agents keep their previous address, or can't start without one" : 'VM states and metrics are minutes late'
      end
    end

    def advise(cause, path, results)
      return "Check the entry's `remoteAddr` and `remotePort`, and that the service runs." unless path.front_end?
      return ADVICE[cause] if ADVICE.key?(cause)

      return advise_address(cause, path) if cause == 'unresolved' || results.any? { |result| !right_address?(result) }
      return 'Make the load balancer or NAT rule forward that port to the front-end.' unless cause == 'unreachable'

      "Check the firewalls on the route, the load balancer#{', the `onegate` container' if path.kind == 'onegate'} and `access.hypervisorRanges`."
    end

    def advise_address(cause, path)
      input = path.kind == 'onegate' ? 'tproxy.onegateRemoteAddr' : path.input
      balancer = "The load balancer's address is #{@load_balancer}. " if @load_balancer
      return "#{balancer}Create the DNS record, or correct `#{input}`." if cause == 'unresolved'

      "#{balancer}Correct `#{input}`, or the DNS record, NAT rule or firewall behind it."
    end

    # Behind NAT, the address is right if another path or host gets through it.
    def right_address?(result)
      @right_addresses ||= [@load_balancer, *@results.select { |each| each.ok? && each.path.front_end? }.map(&:ip)].compact.uniq
      @right_addresses.include?(result.ip) || @right_addresses.include?(result.path.address)
    end
  end
end
