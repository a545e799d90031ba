module Admission
  # Compares a VM's NIC with its network.
  class Nic
    # These must be the network's current values. oned updates a NIC when they change, except for BRIDGE.
    WIRING = %w[BRIDGE CVLANS OUTER_VLAN_ID PHYDEV QINQ_TYPE VLAN_ID VLAN_TAGGED_ID].freeze
    # oned copies these from the network once.
    OPTIONS = %w[AWS_ALLOCATION_ID BRIDGE_CONF CONF EXTERNAL_IP FILTER IP_LINK_CONF OVS_BRIDGE_CONF SPOOFCHK TRUST VULTR_IP_ID VXLAN_MC VXLAN_MODE
                 VXLAN_TEP].freeze
    # No network has these, and the drivers use the last two for their own notes.
    LOCAL = %w[SCRIPT TAP VLAN_DEV].freeze
    FILTERS = %w[FILTER_IP_SPOOFING FILTER_MAC_SPOOFING].freeze
    # The spoofing filters admit these.
    ADDRESSES = %w[IP IP6 IP6_GLOBAL IP6_ULA MAC].flat_map { |name| [name, "VROUTER_#{name}"] }.freeze

    # @param machine [Machine]
    # @param element [Nokogiri::XML::Element]
    def initialize(machine, element)
      @machine = machine
      @element = element
    end

    # @return [Array<Nokogiri::XML::Element>] the attributes that the network doesn't explain
    def find_foreign
      return select(*WIRING, *OPTIONS, *LOCAL, 'VN_MAD') + find_foreign_target if network.nil?

      @machine.report_unassigned(@element, 'network') if leases.empty? && !@machine.administrators?
      disabled = select(*FILTERS).reject { |filter| filter.text.casecmp?('YES') || list_values(filter.name).empty? }
      (select(*WIRING, *OPTIONS, *LOCAL) + disabled).reject { |attribute| inherited?(attribute) } + find_foreign_target + find_foreign_addresses
    end

    # @return [Array<Nokogiri::XML::Element>] the attributes that stay valid if the network changes
    def list_inherited_options = network ? select(*OPTIONS).select { |attribute| inherited?(attribute) } : []

    private

    def read(name) = @element.at_xpath(name)&.text.to_s
    def select(*names) = @element.element_children.select { |attribute| names.include?(attribute.name) && !attribute.text.empty? }
    def network = @machine.look_up('vn', read('NETWORK_ID'))
    def inherited?(attribute) = list_values(attribute.name).include?(attribute.text)
    def find_foreign_target = select('TARGET').reject { |target| target.text.start_with?("one-#{@machine.id}-") }

    # A user who reserves addresses can edit that reservation, so the network that it comes from decides.
    def list_values(name)
      parent = @machine.look_up('vn', network.at_xpath('PARENT_NETWORK_ID').text) unless @machine.administrators?(network)
      (parent || network).xpath("#{name} | TEMPLATE/#{name} | AR_POOL/AR/#{name}").map(&:text)
    end

    def leases
      @leases ||= begin
        router = @machine.look_up('vrouter', @machine.read('TEMPLATE/VROUTER_ID'))
        of_router = " or VROUTER=#{router.at_xpath('ID').text}" if router&.at_xpath("VMS[ID=#{@machine.id}]")
        network.xpath("AR_POOL/AR/LEASES/LEASE[VM=#{@machine.id}#{of_router}]")
      end
    end

    # A lease's IPv6 addresses follow the prefixes of its range, which may have changed.
    def find_foreign_addresses
      return [] if leases.empty?

      select(*ADDRESSES).reject do |address|
        leased = leases.xpath(address.name.delete_prefix('VROUTER_')).map(&:text)
        leased.include?(address.text) || (address.name.match?(/GLOBAL|ULA/) && leased.any?) || (address.name == 'MAC' && random_mac?)
      end
    end

    # oned gives one to a NIC that has only a floating address, or an address of a shared range.
    def random_mac?
      is_leased = network.xpath('AR_POOL/AR/LEASES/LEASE/MAC').any? { |mac| mac.text.casecmp?(read('MAC')) }
      !is_leased && leases.any? { |lease| lease.at_xpath('VROUTER') || !lease.at_xpath('MAC') }
    end
  end
end
