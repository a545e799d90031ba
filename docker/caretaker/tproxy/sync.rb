require 'digest'
require 'json'
require 'open3'
require 'socket'

# Runs on a host, as oneadmin, and makes its transparent proxy forward to the configured targets. OpenNebula's driver does that only
# when a NIC starts, and its daemon keeps the first target of each port even then. Hosts may have Ruby 2.5.
module Tproxy
  # Where the proxy forwards an entry that is `encrypted`: see relay.rb.
  RELAY_ADDRESS = '127.0.0.1'.freeze
  RELAY_PORT = 25_030

  # The proxy's nftables maps and daemons on this host.
  class System
    BRIDGE = /\A[\w.-]{1,15}\z/
    DAEMON_TIMEOUT_SECONDS = 20
    # Sends the frames of the listed ports to the local proxy, whichever MAC address the guest has cached. Entries outlast those caches.
    REDIRECTION = <<~NFT.freeze
      add table bridge one_tproxy
      add map bridge one_tproxy arrivals { type iface_index : ether_addr; timeout 30m; }
      add chain bridge one_tproxy arrivals { type filter hook prerouting priority filter; }
      flush chain bridge one_tproxy arrivals
      add rule bridge one_tproxy arrivals ip daddr 169.254.16.9 ether daddr set iif map @arrivals
    NFT

    # `remotes` is the directory with OpenNebula's drivers.
    def initialize(remotes)
      @remotes = remotes
    end

    def bridge?(name)
      BRIDGE.match?(name) && File.directory?("/sys/class/net/#{name}/bridge")
    end

    # Returns [address, port] by service port, for each bridge that has a proxy.
    def read_maps
      return {} if Dir.glob('/run/netns/one_tproxy_*').empty?

      out, err, status = Open3.capture3('sudo', '-n', 'nft', '-j', 'list', 'maps', 'ip')
      raise "nft can't list the proxy's maps: #{err.lines.last}" unless status.success?

      names = JSON.parse(out)['nftables'].map { |item| item['map'] }.compact.select { |map| map['table'] == 'one_tproxy' }.map { |map| map['name'] }
      names.map { |name| [name.sub(/\Aep_/, ''), read_map(name)] }.to_h
    end

    def resolve(name)
      Addrinfo.getaddrinfo(name, nil, :INET, :STREAM).map(&:ip_address)
    rescue SocketError
      []
    end

    # `vlan_id` is the outer VLAN of a QinQ bridge, which filters the traffic of its ports.
    def write_map(bridge, targets, vlan_id)
      return remove_proxy(bridge) if targets.empty? || !bridge?(bridge)

      endpoints = targets.map { |port, (address, remote_port)| { service_port: port, remote_addr: address, remote_port: remote_port } }
      driver.enable_tproxy({ bridge: bridge }, endpoints)
      system('sudo', '-n', 'bridge', 'vlan', 'add', 'dev', "#{bridge}b", 'vid', vlan_id.to_s, 'pvid', 'untagged') or raise 'bridge vlan add failed' if vlan_id

      redirect_ports('one-*', bridge)
    end

    # Each proxy has its own MAC address, so a guest that has used another one is cut off until its ARP entry expires.
    def redirect_ports(pattern, only_bridge = nil)
      ports = Dir.glob("/sys/class/net/#{pattern}/master").group_by { |link| File.basename(File.readlink(link)) }
      elements = ports.flat_map do |bridge, links|
        next [] unless [nil, bridge].include?(only_bridge) && File.exist?("/run/netns/one_tproxy_#{bridge}")

        address = driver.ip_netns_exec(bridge, "ip -j link show dev #{bridge}a", expect_json: true).first.first.fetch('address')
        links.map { |link| "#{Integer(File.read("#{File.dirname(link)}/ifindex"))} : #{address}" }
      end
      driver.nft("#{REDIRECTION}add element bridge one_tproxy arrivals { #{elements.join(', ')} }\n") if elements.any?
    rescue Errno::ENOENT, Errno::ENODEV, Errno::EINVAL
      # A VM has stopped meanwhile.
      retry if (attempts = attempts.to_i + 1) < 3
      raise
    end

    # One daemon connects to the targets, and one for each bridge accepts the VMs' connections.
    def list_daemons
      list_programs.grep(/\Aone_tproxy(_\S+)?\z/)
    end

    # Each bridge with a proxy has a network namespace with the name of its daemon. Unlike the maps, these are visible without sudo.
    def list_dead_daemons
      inner = Dir.glob('/run/netns/one_tproxy_*').map { |file| File.basename(file) }
      inner.empty? ? [] : ['one_tproxy', *inner] - list_daemons
    end

    def relay_running?
      list_programs.include?(name_relay)
    end

    # Replaces a relay that has started with another script. It must not inherit a driver's lock or its SSH session.
    def start_relay
      return if relay_running?

      system('pkill', '-f', '^opennebula-relay ')
      command = ['setsid', 'sh', '-c', 'ruby "$@" 2>&1 | logger -t opennebula-tproxy', 'sh', locate_relay, name_relay, RELAY_ADDRESS, RELAY_PORT.to_s]
      Process.detach(spawn(*command, %i[in out err] => [File::NULL, 'r+'], chdir: '/', close_others: true))
    end

    # Leaves running daemons and their connections alone.
    def start_daemons
      driver.run_tproxy('start')
    end

    # `tproxy restart` doesn't wait for the old daemons, and then takes them for running.
    def restart_daemons
      driver.run_tproxy('stop')
      deadline = Time.now + DAEMON_TIMEOUT_SECONDS
      sleep 0.1 until list_daemons.empty? || Time.now > deadline
      raise "the proxy's daemons didn't stop within #{DAEMON_TIMEOUT_SECONDS} s" unless list_daemons.empty?

      start_daemons
    end

    private

    # From OpenNebula 7.6, the daemons have the name of their script.
    def list_programs
      Open3.capture2('ps', '--no-headers', '-wwo', 'cmd', '-C', 'ruby,tproxy').first.b.lines.map(&:strip)
    end

    def locate_relay
      "#{@remotes}/vnm/onegate_relay.rb"
    end

    def name_relay
      "opennebula-relay #{Digest::SHA256.file(locate_relay).update(File.realpath(@remotes)).hexdigest[0, 16]}"
    end

    def remove_proxy(bridge)
      driver.disable_tproxy({ bridge: bridge }, [])
      # The map doesn't record which bridge an entry belongs to.
      driver.nft("#{REDIRECTION}flush map bridge one_tproxy arrivals\n")
      redirect_ports('one-*')
    end

    def read_map(name)
      out, = Open3.capture2('sudo', '-n', 'nft', '-j', 'list', 'map', 'ip', 'one_tproxy', name)
      JSON.parse(out)['nftables'].flat_map { |item| item.dig('map', 'elem') || [] }.to_h.transform_values { |target| target['concat'] }
    end

    def driver
      require 'rubygems'
      require 'load_opennebula_paths'
      require "#{@remotes}/vnm/vnmmad"
      VNMMAD::TProxy
    end
  end

  # Compares the proxy with the `:tproxy` entries, and corrects it.
  class Sync
    # The targets with which the daemons were last started, which nothing else shows. A reboot removes them.
    RECORD = '/run/one/tproxy-targets.json'.freeze
    # The NICs by bridge, while a name doesn't resolve. The maps lack its port, and the probe that restores it knows no NICs.
    PENDING = '/run/one/tproxy-pending.json'.freeze
    # When a NIC starts, the driver creates the namespace first, and then starts the daemons itself.
    DRIVER_SECONDS = 5

    # `nics` are those of the host's running VMs. Without them, bridges keep their ports, and only the targets change.
    def initialize(system, entries, nics)
      @system = system
      @entries = entries.uniq { |entry| entry['service_port'] }.map { |entry| redirect(entry) }
      @nics = nics.group_by { |nic| nic['bridge'] }.select { |bridge, _| system.bridge?(bridge) }
      @recorded = File.exist?(RECORD) ? JSON.parse(File.read(RECORD)) : nil
      @pending = File.exist?(PENDING) ? JSON.parse(File.read(PENDING)).select { |bridge, _| system.bridge?(bridge) } : {}
      @addresses = @entries.map { |entry| [entry['service_port'], resolve(entry)] }.to_h
    end

    # Returns true if the entries and their addresses are those of the last correction. This needs no sudo, which logs each call.
    def unchanged?
      @recorded == build_record
    end

    # Returns a sentence for each difference.
    def list_differences
      maps = @system.read_maps
      differences = build_maps(maps).flat_map { |bridge, targets| compare(bridge, maps.fetch(bridge, {}), targets) }
      return differences unless differences.empty?
      return ['its daemon still uses a previous target'] if maps.any? && @recorded && !unchanged?

      list_dead_programs(maps).map { |name| "its #{name} isn't running" }
    end

    def correct
      maps = @system.read_maps
      changed = build_maps(maps).reject { |bridge, targets| compare(bridge, maps.fetch(bridge, {}), targets).empty? }
      # After a kill, the next run must restart the daemons although the maps are right.
      File.write(RECORD, '[]') if changed.any?
      changed.each { |bridge, targets| @system.write_map(bridge, targets.select { |_, target| target.first }, find_outer_vlan(bridge)) }
      @system.restart_daemons if changed.any? || (maps.any? && !unchanged?) || (list_needed_daemons(maps) - @system.list_daemons).any?
      revive_relay
      save(PENDING, list_unresolved_nics)
      save(RECORD, @recorded = build_record)
    end

    # Starts the daemons that have exited, which OpenNebula does only when a NIC starts.
    def revive
      revive_relay
      return if @system.list_dead_daemons.empty?

      sleep DRIVER_SECONDS
      dead = @system.list_dead_daemons
      return if dead.empty?

      warn "starting #{dead.join(' and ')} again"
      @system.start_daemons
    end

    private

    def redirect(entry)
      entry['encrypted'] ? entry.merge('remote_addr' => RELAY_ADDRESS, 'remote_port' => RELAY_PORT) : entry
    end

    def list_dead_programs(maps)
      daemons = (list_needed_daemons(maps) - @system.list_daemons).map { |name| "daemon #{name}" }
      maps.any? && encrypted? && !await_relay ? [*daemons, 'relay to OneGate'] : daemons
    end

    def encrypted?
      @entries.any? { |entry| entry['encrypted'] }
    end

    def revive_relay
      @system.start_relay if encrypted? && @system.list_daemons.any?
    end

    # A relay that has just been started takes a moment.
    def await_relay
      20.times.any? { @system.relay_running? || !sleep(0.1) }
    end

    # Returns the NICs whose ports the next run must add, because a name has no address yet.
    def list_unresolved_nics
      @addresses.values.any?(&:empty?) ? @pending.merge(@nics) : {}
    end

    def save(file, content)
      File.write("#{file}.new", JSON.generate(content))
      File.rename("#{file}.new", file)
    end

    # Returns the entry's addresses, the one to use first. That stays the same while it is valid, and during a DNS outage.
    def resolve(entry)
      _, _, previous = (@recorded || []).find { |port, name| port == entry['service_port'] && name == entry['remote_addr'] }
      addresses = @system.resolve(entry['remote_addr'])
      addresses.empty? ? [previous].compact : (addresses & [previous]) | addresses
    end

    def build_record
      @entries.map { |entry| [entry['service_port'], entry['remote_addr'], @addresses[entry['service_port']].first, entry['remote_port']] }
    end

    def build_maps(maps)
      (maps.keys | @nics.keys | @pending.keys).map do |bridge|
        entries = @entries.select { |entry| wanted?(entry, bridge, maps.fetch(bridge, {})) }
        [bridge, entries.map { |entry| [entry['service_port'], [@addresses[entry['service_port']].first, entry['remote_port']]] }.to_h]
      end.to_h
    end

    def wanted?(entry, bridge, map)
      return applies?(entry, @nics[bridge]) if @nics.key?(bridge)

      map.key?(entry['service_port']) || (@pending.key?(bridge) && applies?(entry, @pending[bridge]))
    end

    def applies?(entry, nics)
      networks = Array(entry['networks']).map(&:to_s)
      networks.empty? || nics.any? { |nic| (networks & nic.values_at('network', 'network_id')).any? }
    end

    def compare(bridge, actual, wanted)
      (actual.keys | wanted.keys).map do |port|
        subject = "port #{port} on #{bridge}"
        next "#{subject} is still forwarded" unless wanted.key?(port)
        next "#{subject} has no target, because the host can't resolve it" if @addresses[port].empty?
        next "#{subject} isn't forwarded" unless actual.key?(port)
        next if @addresses[port].include?(actual[port].first) && actual[port].last == wanted[port].last

        # The addresses may be Pulumi secrets.
        "#{subject} is forwarded to another target"
      end.compact
    end

    def list_needed_daemons(maps)
      bridges = maps.reject { |_, targets| targets.empty? }.keys
      bridges.empty? ? [] : ['one_tproxy', *bridges.map { |bridge| "one_tproxy_#{bridge}" }]
    end

    def find_outer_vlan(bridge)
      @pending.merge(@nics).fetch(bridge, []).map { |nic| nic['outer_vlan'] }.compact.first
    end
  end

  # Handles a request of the front-end, and prints the remaining differences. The probe passes only `remotes`, and uses the host's entries.
  def self.run(request)
    File.open("#{Sync::RECORD}.lock", File::RDWR | File::CREAT, 0o600) do |lock|
      is_probe = !request.key?('entries')
      next unless lock.flock(File::LOCK_EX | (is_probe ? File::LOCK_NB : 0))

      sync = Sync.new(System.new(request['remotes']), is_probe ? read_entries(request['remotes']) : request['entries'], request.fetch('nics', []))
      next sync.unchanged? ? sync.revive : sync.correct if is_probe

      sync.correct if request['correct']
      puts JSON.generate(sync.list_differences)
    end
  end

  def self.read_entries(remotes)
    require 'yaml'
    settings = YAML.load_file("#{remotes}/etc/vnm/OpenNebulaNetwork.conf") || {}
    JSON.parse(JSON.generate(settings[:tproxy] || []))
  end
end

if $PROGRAM_NAME == __FILE__
  ENV['PATH'] = "#{ENV.fetch('PATH')}:/usr/sbin:/sbin"
  if ENV.key?('ARRIVED_DOMAIN')
    Tproxy::System.new(File.dirname(__dir__)).redirect_ports("#{ENV.fetch('ARRIVED_DOMAIN')}-*")
  else
    Tproxy.run(defined?(DATA) ? JSON.parse(DATA.read) : { 'remotes' => File.dirname(__dir__) })
  end
end
