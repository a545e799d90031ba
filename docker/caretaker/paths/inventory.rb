require_relative '../enrolment/host'
require_relative '../runtime/cloud'
require_relative '../simulation/probe'

module Paths
  # The hosts, networks and datastores that determine which paths a cloud uses.
  class Inventory
    # The monitoring drivers that log in to a real server.
    AGENT_DRIVERS = %w[kvm qemu lxc].freeze
    # The transfer drivers with which hosts fetch images from the front-end.
    FETCHING_DRIVERS = %w[local fs_lvm_ssh].freeze
    IMAGE_DATASTORE = '0'.freeze

    # `names` are the name and the ID, either of which an entry may use.
    Network = Struct.new(:names, :cluster_ids, :leases)
    # `transfers` is true if hosts use `hostname` for it.
    Datastore = Struct.new(:cluster_ids, :filled, :transfers)

    def initialize(cloud)
      @cloud = cloud
      @hosts = cloud.list('host').map { |element| Enrolment::Host.new(element) }.to_h { |host| [host.name, host] }
    end

    # Returns the names of the real hosts that run VMs or may get some.
    def list_active_hosts
      return [] if Simulation::Probe.present

      @hosts.values.select { |host| AGENT_DRIVERS.include?(host.im_driver) && !resting?(host.name) }.map(&:name)
    end

    # Returns true if a host is offline, or disabled and without VMs.
    def resting?(name)
      host = @hosts[name] or return false
      host.offline? || (host.disabled? && host.machines.empty?)
    end

    # Returns the paths that a host uses now or will use.
    def select_needed(paths, name)
      paths.select { |path| rate_usage(path, name) }
    end

    def list_unknown_networks(path)
      path.networks.to_a.reject { |name| networks.any? { |network| network.names.include?(name) } }
    end

    # Returns :used if a host depends on the path now, :idle if it will with the first image or NIC, and otherwise nil.
    def rate_usage(path, name)
      return :used if path.monitoring?

      path.kind == 'ssh' ? rate_transfers(@hosts[name]) : rate_proxy(path, @hosts[name])
    end

    private

    def rate_transfers(host)
      stores = select_in_cluster(datastores, host)
      transferring = stores.select(&:transfers)
      return if stores.any? && transferring.empty?
      return :idle if unused?(stores, host)

      :used if transferring.any?(&:filled)
    end

    def unused?(stores, host)
      stores.empty? || (stores.none?(&:filled) && (host.nil? || host.machines.empty?))
    end

    def rate_proxy(path, host)
      listed = select_networks(path)
      attached = select_in_cluster(listed, host)
      return if path.networks.any? && listed.any? && attached.empty?

      attached.any? { |network| network.leases.positive? } ? :used : :idle
    end

    # A host that isn't registered yet may join any cluster.
    def select_in_cluster(objects, host)
      objects.select { |object| host.nil? || object.cluster_ids.include?(host.cluster_id) }
    end

    def read_cluster_ids(element)
      element.xpath('CLUSTERS/ID').map { |id| id.text.to_i }
    end

    def datastores
      @datastores ||= @cloud.list('datastore').filter_map do |element|
        if element.xpath('TYPE').text == IMAGE_DATASTORE
          Datastore.new(read_cluster_ids(element), !element.at_xpath('IMAGES/ID').nil?, FETCHING_DRIVERS.include?(element.xpath('TM_MAD').text))
        elsif element.at_xpath('TEMPLATE/RESTIC_SFTP_SERVER[string()]')
          Datastore.new(read_cluster_ids(element), true, true)
        end
      end
    end

    def select_networks(path)
      networks.select { |network| path.networks.empty? || (path.networks & network.names).any? }
    end

    def networks
      @networks ||= @cloud.everybodys('vn').map do |network|
        Network.new(network.xpath('ID|NAME').map(&:text), read_cluster_ids(network), network.xpath('USED_LEASES').text.to_i)
      end
    end
  end
end
