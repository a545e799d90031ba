require_relative 'support'
require 'minitest/mock'
Image.load('proof/network')

# The network that `check --all` makes for its machines. On the hypervisors, its driver takes a device by its name.
class ProofNetworkTest < Minitest::Test
  Host = Struct.new(:name, :cluster_id)
  Answer = Struct.new(:out, :success?)

  # OpenNebula numbers VXLANs by their networks.
  class Networks
    attr_reader :made

    def initialize(*others)
      @made = others.each_with_index.to_h { |vlan, id| [id, { 'VLAN_ID' => vlan }] }
    end

    def call(method, *values)
      return @made.delete(values.first) if method == 'vn.delete'

      vlan = Nokogiri::XML(values.first).at_xpath('/TEMPLATE/VLAN_ID')&.text
      @made[@last = (@last || 147) + 1] = { 'VLAN_ID' => vlan || (@last + 2) }
      @last
    end

    def show(_kind, id) = everybodys('vn').find { |one| one.at_xpath('ID').text == id.to_s }
    def update(*) = nil

    def everybodys(_kind)
      texts = @made.map do |id, fields|
        "<VNET><ID>#{id}</ID><NAME>n#{id}</NAME><STATE>1</STATE><VN_MAD>vxlan</VN_MAD><PHYDEV>bond0</PHYDEV><VLAN_ID>#{fields['VLAN_ID']}</VLAN_ID>" \
          '<CLUSTERS><ID>0</ID></CLUSTERS><TEMPLATE><PHYDEV>bond0</PHYDEV></TEMPLATE></VNET>'
      end
      Nokogiri::XML("<POOL>#{texts.join}</POOL>").root.element_children
    end
    alias list everybodys
  end

  # Numbers of the VXLANs in which machines start, by hypervisor, and why none starts there. DEVICES has what each has.
  def join(networks, devices)
    started, hosts = {}, devices.keys.map { |name| Host.new(name, 0) }
    network = Proof::Network.new(networks)
    network.define_singleton_method(:start) do |host, id|
      started[host.name] = networks.made[id]['VLAN_ID'].to_i
      raise Problem, 'far enough'
    end
    Command.stub(:ssh, ->(host, *) { Answer.new(devices[host].to_s, !devices[host].nil?) }) { network.join(hosts) }
    [started, hosts.to_h { |host| [host.name, assert_raises(Problem) { network.look(host, []) }.message] }]
  end

  def test_it_has_a_number_that_no_other_network_and_no_hypervisor_has
    assert_equal({ 'kvm1' => 150 }, join(Networks.new(7), 'kvm1' => 'lo bond0 bond0.151 bond1.150').first)
    # Somebody has chosen it.
    assert_equal({ 'kvm1' => 250 }, join(Networks.new(150), 'kvm1' => 'lo bond0').first)
    # By that one, the hypervisor is reached.
    assert_equal({ 'kvm1' => 251, 'kvm2' => 251 }, join(Networks.new(7, 250), 'kvm1' => 'lo bond0', 'kvm2' => 'bond0 bond0.150').first)
  end

  def test_nothing_starts_where_nobody_knows_the_devices
    started, reasons = join(Networks.new(7), 'kvm1' => 'lo bond0', 'kvm2' => nil)
    assert_equal [%w[kvm1], "doesn't list its network devices"], [started.keys, reasons['kvm2']]
  end
end
