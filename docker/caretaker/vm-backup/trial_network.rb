require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative 'names'

module VmBackup
  # A separate network for the machine on trial: a bridge on its host without any other port, so that no other machine is
  # there.
  class TrialNetwork
    extend Clock

    NAME = 'vm-backup-trial'.freeze
    SIZE = 16
    # State of a network that OpenNebula is still making: it has no addresses yet.
    NEW = '2'.freeze

    # The network's number, when it can be used.
    def self.await(cloud, network)
      within(60, every: 1) { cloud.show('vn', network.to_i).at_xpath('STATE')&.text != NEW }
      network.to_i
    end

    def initialize(cloud)
      @cloud = cloud
    end

    # Its ID. Every cluster has it, since the machine may run on any host.
    def ensure
      known = @cloud.managed('vn')
      own = known.find { |network| !network.at_xpath('PARENT_NETWORK_ID')&.text.to_s.empty? }
      id = own ? number(own) : reserve(known.first ? number(known.first) : create)
      clusters = @cloud.list('cluster').map { |cluster| number(cluster) }
      known = @cloud.show('vn', id).xpath('CLUSTERS/ID').map { |cluster| cluster.text.to_i }
      (clusters - known).each { |cluster| @cloud.call('cluster.addvnet', cluster, id) }
      id
    end

    private

    def number(element)
      element.at_xpath('ID').text.to_i
    end

    # By default, all users may use each network of a cluster, but not a reservation. So we reserve all addresses.
    def reserve(network)
      attributes = { 'NAME' => free_name, 'SIZE' => SIZE }
      made(@cloud.call('vn.reserve', made(network), Cloud.template(attributes)))
    rescue Cloud::Refusal => e
      raise Problem, "the restore test network #{network} has addresses in use, but restore tests need all of them: `onevnet show #{network}` lists the leases (#{e.message})"
    end

    # The addresses are those for documentation. A system that gets one switches its interface on, and then has one of IPv6 too.
    def create
      range = { 'TYPE' => 'IP4', 'IP' => '192.0.2.10', 'SIZE' => SIZE }
      attributes = { 'NAME' => free_name, 'VN_MAD' => 'bridge', 'NETWORK_MASK' => '255.255.255.0', 'MANAGED_BY' => Cloud::MARK, 'AR' => range }
      Integer(@cloud.call('vn.allocate', Cloud.template(attributes), Cloud::ALL))
    end

    def made(network)
      TrialNetwork.await(@cloud, network)
    end

    def free_name
      Names.free(NAME, Names.taken(@cloud, 'vn'))
    end
  end
end
