require_relative '../runtime/clock'
require_relative '../vm-backup/trial_network'
require_relative 'hypervisor'
require_relative 'large_packets'
require_relative 'step'
require_relative 'tiny_machine'

module Proof
  # A virtual network of our own between hypervisors. Without a system, a machine looks for one in its network when it starts. That is
  # enough: the bridge of each other hypervisor learns the address of its card.
  class Network
    include Clock

    NAME = 'cloud-proof'.freeze
    # What makes such a network work in this cloud.
    KIND = %w[PHYDEV VXLAN_MODE VXLAN_TEP VXLAN_MC MTU GUEST_MTU IP_LINK_CONF].freeze
    # Seconds for a machine to be heard, and between two looks.
    PATIENCE, POLL = 60, 3
    # Addresses that the bridge has learned, each with its device.
    LOOK = 'PATH=$PATH:/usr/sbin:/sbin bridge fdb show br'.freeze
    # The driver takes a device such as "bond0.150" for that of its network, whatever it is, and deletes it in the end. By that one, others may
    # reach the hypervisor or their machines.
    DEVICES = 'ls /sys/class/net'.freeze
    # Networks that others may make meanwhile.
    AHEAD = 100
    # A machine's number, and bridge and address of its card.
    Card = Struct.new(:machine, :bridge, :address)

    def initialize(cloud)
      @cloud, @cards = cloud, {}
    end

    # Why there can't be one; nil if there can.
    def obstacle
      'the cloud has no vxlan network, and tenants would see the test VMs in any other network' if model.nil?
    end

    # Starts a machine in it on each of these hosts. Where none starts, `look` says why.
    def join(hosts)
      devices = hosts.zip(Command.parallel(hosts) { |host| devices(host) }).to_h
      silent, hosts = hosts.partition { |host| devices[host].nil? }
      silent.each { |host| @cards[host] = Problem.new("doesn't list its network devices") }
      return if hosts.empty?

      network = make(hosts, devices.values.compact.flatten)
      Command.parallel(hosts) do |host|
        @cards[host] = start(host, network)
      rescue Problem => e
        @cards[host] = e
      end
      # Now that all listen, each looks for its system once more.
      @cards.each_value { |card| @cloud.call('vm.action', 'reboot-hard', card.machine) unless card.is_a?(Problem) }
    end

    # Waits until the host has heard the machines of these others.
    def look(host, others)
      own = @cards.fetch(host)
      raise own if own.is_a?(Problem)

      cards = @cards.slice(*others).reject { |_, card| card.is_a?(Problem) }
      raise Step::Impossible, others.empty? ? 'is the only host in its cluster' : 'has no peer host with a test VM' if cards.empty?

      listen(host, own, cards)
      @packets ||= LargePackets.new(model.at_xpath('TEMPLATE/GUEST_MTU')&.text)
      "receives traffic from the VMs on #{Hypervisor.list(cards.keys)}#{@packets.try(host, own.bridge, cards.transform_values(&:bridge))}"
    end

    def clean
      VmBackup::Remains.of(@cloud, 'vn', NAME).each { |network| @cloud.call('vn.delete', network) }
    end

    private

    # A network of an administrator that leads from hypervisor to hypervisor.
    def model
      @model ||= @cloud.list('vn').find { |network| network.at_xpath('VN_MAD')&.text == 'vxlan' }
    end

    # DEVICES are those that the hypervisors have.
    def make(hosts, devices)
      id = allocate(hosts, 'AUTOMATIC_VLAN_ID' => 'YES')
      number = other_number(id, devices)
      if number
        @cloud.call('vn.delete', id)
        id = allocate(hosts, 'VLAN_ID' => number)
      end
      known = @cloud.show('vn', id).xpath('CLUSTERS/ID').map { |cluster| cluster.text.to_i }
      (hosts.map(&:cluster_id).uniq - known).each { |cluster| @cloud.call('cluster.addvnet', cluster, id) }
      id
    end

    # With as many addresses as machines, nobody else gets one.
    def allocate(hosts, vlan)
      kind = KIND.to_h { |key| [key, model.at_xpath("TEMPLATE/#{key}")&.text] }.compact
      name = VmBackup::Names.free(NAME, VmBackup::Names.taken(@cloud, 'vn'))
      fields = { 'NAME' => name, 'VN_MAD' => 'vxlan', **vlan, **kind, 'AR' => { 'TYPE' => 'ETHER', 'SIZE' => hosts.size } }
      VmBackup::Remains.make(@cloud, 'vn', NAME) do |mark|
        VmBackup::TrialNetwork.await(@cloud, @cloud.call('vn.allocate', Cloud.template(fields.merge(mark)), Cloud::ALL))
      end
    end

    # A free number if somebody else has that of the network. OpenNebula only knows those that it has chosen.
    def other_number(id, devices)
      own, others = @cloud.everybodys('vn').partition { |network| network.at_xpath('ID').text.to_i == id }
      number, card = own.first.at_xpath('VLAN_ID').text.to_i, own.first.at_xpath('PHYDEV')&.text
      used = others.flat_map { |network| network.xpath('VLAN_ID | OUTER_VLAN_ID').map { |one| one.text.to_i } } +
             devices.filter_map { |name| name.delete_prefix("#{card}.").to_i if name.start_with?("#{card}.") }
      (number + AHEAD..).find { |each| !used.include?(each) } if used.include?(number)
    end

    def devices(host)
      found = Command.ssh(host.name, DEVICES)
      found.out.split if found.success?
    end

    def start(host, network)
      machine = TinyMachine.make(@cloud, "#{NAME}-network-#{host.id}", 'NIC' => { 'NETWORK_ID' => network, 'MODEL' => 'virtio' }, 'OS' => { 'BOOT' => 'nic0' })
      machine.deploy(host.id)
      Card.new(machine.id, *%w[BRIDGE MAC].map { |key| machine.info.at_xpath("TEMPLATE/NIC/#{key}").text })
    end

    def listen(host, own, cards)
      deadline = now + PATIENCE
      loop do
        heard = Command.ssh(host.name, "#{LOOK} #{own.bridge}").out
        missing = cards.reject { |_, card| heard.include?(card.address) }.keys
        return if missing.empty?

        refuse(missing, heard.include?(own.address)) if now > deadline
        sleep POLL
      end
    end

    def refuse(missing, speaks)
      raise Step::Impossible, "its VM sends no traffic because QEMU on the host doesn't support network boot" unless speaks

      raise Problem, "receives no traffic from the VMs on #{missing.join(', ')}: check that the network between the hosts allows VXLAN (UDP port 8472)"
    end
  end
end
