require 'ipaddr'
require 'monitor'
require_relative '../runtime/cloud'
require_relative 'xml'

module SiteRestore
  # Finds the virtual network for each NIC of a restored VM, and checks that the NIC can keep its addresses there.
  class NetworkMatcher
    Network = Struct.new(:id, :name, :owner_id, :group_id, :clusters)
    NEW_ADDRESSES = 'or allow other addresses with --new-addresses'.freeze

    def initialize(cloud, request, inventory, same_cloud)
      @cloud = cloud
      @inventory = inventory
      @request = request
      @same_cloud = same_cloud
      @networks = read_networks(cloud)
      @by_name = @networks.values.group_by(&:name)
      @usable = {}
      @ranges = {}
      @holders = {}
      @lock = Monitor.new
    end

    # Returns the network for a NIC in the format of VmSummary. Raises a Problem if there is no unambiguous match.
    def match(nic, owner_id)
      name = nic['network']
      return match_mapping(name) if @request.networks.key?(name)
      return @networks[nic['networkId']] if @same_cloud && @networks.key?(nic['networkId'])

      # Any user can create a network with this name, and a matching name gives the owner no access to an administrator's network.
      found = @by_name.fetch(name, []).select { |network| network.owner_id == owner_id || (network.group_id.zero? && usable?(network, owner_id)) }
      return found.first if found.one?

      raise Problem, "#{found.empty? ? 'no network' : 'more than one network'} named #{name} is available to its owner. " \
                     "Select a network with --map-network #{name}=NAME_OR_ID"
    end

    # Returns true if the NIC's address is in the network. Raises a Problem if an address would change without --new-addresses. Yields if
    # only the MAC address changes.
    def check_address(network, nic)
      kind = %w[ip ip6 mac].find { |key| nic[key] } or return false
      range, offset = find_range(network, kind.upcase, nic[kind])
      return reject("network #{network.name} doesn't include its address #{nic[kind]}. Add an address range") if range.nil?

      same_mac = nic['mac'].nil? || range['SHARED'] == 'YES' || to_number(range['MAC']) + offset == to_number(nic['mac'])
      reject("its MAC address #{nic['mac']} would change in network #{network.name}. Set MAC in the address range") unless same_mac
      yield if !same_mac && block_given?
      true
    end

    # Reserves the NIC's address within the plan. `original_id` is the VM whose lease the restored VM takes over, if any.
    def claim_address(network, nic, vm_id, original_id)
      read_ranges(network)
      address = nic.values_at('ip', 'ip6', 'mac').compact.first
      holder = @holders[[network.id, address]]
      return if holder == :shared
      return reject("its address #{address} in network #{network.name} is #{holder}. Release the address") if holder && holder != "leased to VM #{original_id}"

      @holders[[network.id, address]] = "also in the backup of VM #{vm_id}"
    end

    private

    def reject(reason)
      raise Problem, "#{reason}, #{NEW_ADDRESSES}" unless @request.new_addresses?

      false
    end

    def match_mapping(name)
      target = @request.networks[name]
      found = target.match?(/\A\d+\z/) ? [*@networks.slice(target.to_i).values] : @by_name.fetch(target, [])
      return found.first if found.one?

      raise Problem, "--map-network #{name}=#{target} matches #{found.size} networks. Specify an ID from `onevnet list`"
    end

    def read_networks(cloud)
      cloud.everybodys('vn').to_h do |element|
        fields = Xml.index_children(element)
        id, owner_id, group_id = %w[ID UID GID].map { |name| fields[name].text.to_i }
        [id, Network.new(id, fields['NAME'].text, owner_id, group_id, Xml.read_ids(fields['CLUSTERS']))]
      end
    end

    def usable?(network, owner_id)
      owner_id.zero? || @lock.synchronize { @usable[owner_id] ||= read_networks(@cloud.as(owner_id)) }.key?(network.id)
    end

    def find_range(network, kind, address)
      offsets = read_ranges(network).select { |range| range[kind] }.map { |range| [range, to_number(address) - to_number(range[kind])] }
      offsets.find { |range, offset| offset.between?(0, range['SIZE'].to_i - 1) }
    end

    def read_ranges(network)
      @lock.synchronize do
        @ranges[network.id] ||= @cloud.show('vn', network.id).xpath('AR_POOL/AR').map do |element|
          Xml.read_texts(element).tap { |range| record_leases(network, range, Xml.index_children(element)['LEASES']) }
        end
      end
    end

    def record_leases(network, range, leases)
      leases&.element_children&.each do |element|
        lease = Xml.read_texts(element)
        vm_id = lease.fetch('VM', -1).to_i
        next if vm_id >= 0 && @inventory.abandoned?(vm_id)

        holder = vm_id >= 0 ? "leased to VM #{vm_id}" : 'reserved or on hold'
        lease.values_at('IP', 'IP6', 'MAC').compact.each { |address| @holders[[network.id, address]] = range['SHARED'] == 'YES' ? :shared : holder }
      end
    end

    def to_number(address)
      address.match?(/\A\h\h(?::\h\h){5}\z/) ? address.delete(':').hex : IPAddr.new(address).to_i
    rescue IPAddr::Error
      raise Problem, "its address #{address} isn't valid. Restore the VM with `vm-backup restore VM`"
    end
  end
end
