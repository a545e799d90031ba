require 'ipaddr'
require 'zlib'

module Undo
  # Networks, virtual routers and security groups.
  module Networks
    # Of what OpenNebula keeps for machines that use an object.
    USERS = %w[UPDATED_VMS OUTDATED_VMS UPDATING_VMS ERROR_VMS].freeze
    # Who has an address that is on hold, in the lower half of a lease.
    HELD = 0xFFFFFFFF
    READY = '1'.freeze
    # Drivers for which OpenNebula notes the VLANs that it gives away, in this row. Those of VXLAN are made of the network's number.
    LISTED, VLANS = %w[802.1Q ovswitch ovswitch_vxlan].freeze, 'id = 0'.freeze
    WIRE = %w[VLAN_ID VLAN_ID_AUTOMATIC VN_MAD PHYDEV BRIDGE PARENT_NETWORK_ID].freeze

    private

    def make_security_group(_id, row, body)
      empty(body, *USERS)
      insert('secgroup_pool', row, body)
    end

    # OpenNebula only deletes a network without leases, so it comes back without any.
    def make_network(id, row, body)
      empty(body, 'CLUSTERS', *USERS)
      body.xpath('VROUTERS/ID').each { |router| router.remove unless uses?(router.text, id) }
      { 'USED_LEASES' => '0', 'STATE' => READY, 'PREV_STATE' => READY }.each { |name, value| body.at_xpath(name)&.content = value }
      body.xpath('AR_POOL/AR/ALLOCATED').remove
      reserved = !body.at_xpath('PARENT_NETWORK_ID').text.empty?
      empty(body, 'AR_POOL') if reserved
      vlan(body)&.then { |number| take_vlan(number) }
      insert('network_pool', row, body)
      complete_network(id, row)
    end

    def complete_network(id, row)
      parts_of_network(id, row)
      former, now = [row, @tables.rows('network_pool')[id.to_s]].map { |each| Nokogiri::XML(each['body'], &:huge).root }
      parent = former.at_xpath('PARENT_NETWORK_ID').text
      reserve(id, Integer(parent), former, now.xpath('AR_POOL/AR/MAC').map(&:text)) unless parent.empty?
      held = [former, now].map { |body| body.xpath('AR_POOL/AR').flat_map { |range| holds(range) } }
      (held[0] - held[1]).each { |address| @cloud.call('vn.hold', id, "LEASES=[#{address}]") }
      network_in_vdcs(id)
    end

    def parts_of_network(id, row)
      former, now = [row, @tables.rows('network_pool')[id.to_s]].map { |each| ids(each['body'], 'CLUSTERS/ID') }
      (former - now).each { |cluster| join('cluster.addvnet', cluster, id) }
    end

    # True if a virtual router still has a card in a network.
    def uses?(router, network)
      row = @tables.rows('vrouter_pool')[router]
      !row.nil? && ids(row['body'], 'TEMPLATE/NIC/NETWORK_ID').include?(network)
    end

    # The same addresses of the network from which they were reserved, but for the ranges that are there.
    def reserve(id, parent, body, there)
      body.xpath('AR_POOL/AR').reject { |range| there.include?(range.at_xpath('MAC')&.text) }.each do |range|
        address = %w[IP MAC].find { |name| range.at_xpath(name) }
        words = { 'SIZE' => range.at_xpath('SIZE').text, 'NETWORK_ID' => id, 'AR_ID' => range.at_xpath('PARENT_NETWORK_AR_ID').text,
                  address => range.at_xpath(address).text }
        @cloud.call('vn.reserve', parent, words.map { |name, value| "#{name}=\"#{value}\"" }.join("\n"))
      end
    end

    # Addresses on hold. A range has pairs of an index and of who has it.
    def holds(range)
      range.at_xpath('ALLOCATED')&.text.to_s.split.each_slice(2).select { |_, user| (user.to_i & HELD) == HELD }.map do |index, _|
        ip = range.at_xpath('IP')&.text
        next "IP=#{[IPAddr.new(ip).to_i + index.to_i].pack('N').unpack('C4').join('.')}" if ip

        "MAC=#{(range.at_xpath('MAC').text.delete(':').hex + index.to_i).to_s(16).rjust(12, '0').scan(/../).join(':')}"
      end
    end

    # The VLAN that OpenNebula has chosen and noted; nil if there is none.
    def vlan(body)
      body.at_xpath('VLAN_ID').text.to_i if body.at_xpath('VLAN_ID_AUTOMATIC')&.text == '1' && LISTED.include?(body.at_xpath('VN_MAD')&.text)
    end

    # Which numbers OpenNebula has given away: a digit for each, and the text in the database.
    def given
      map = @tables.select('network_vlan_bitmap', VLANS).first['map']
      [Zlib.inflate(map.unpack1('m')).to_i(2), map]
    end

    # Somebody else's network may have its VLAN or its addresses now. In the database, a VLAN that no network has was taken by a run that was
    # interrupted.
    def taken_place(row)
      # oned itself refuses addresses of a parent that are taken.
      return unless wire(row)['PARENT_NETWORK_ID'].empty?

      former = @history.before('network_pool', row['oid'])['network_pool']
      @tables.rows('network_pool').each_value do |one|
        shared = shared(row, one)
        return "network #{one['oid']} #{one['name']} now uses its #{shared}" if shared && former[one['oid']]&.then { |was| wire(was) } != wire(one)
      end
      nil
    end

    # What two networks can't both have; nil if there is nothing.
    def shared(row, other)
      one, two = wire(row), wire(other)
      return ("VLAN #{one['VLAN_ID']}" if same_vlan?(one, two)) unless one['VLAN_ID'].empty?

      'addresses' if two['VLAN_ID'].empty? && one['BRIDGE'] == two['BRIDGE'] && addresses(row).any? { |range| addresses(other).any? { |its| meet?(range, its) } }
    end

    def addresses(row)
      ranges = Nokogiri::XML(row['body'], &:huge).xpath('/*/AR_POOL/AR[IP]')
      ranges.map { |range| IPAddr.new(range.at_xpath('IP').text).to_i.then { |first| first...(first + range.at_xpath('SIZE').text.to_i) } }
    end

    def meet?(one, other)
      one.begin < other.end && other.begin < one.end
    end

    def wire(row)
      @wires ||= {}
      @wires[row['body']] ||= WIRE.to_h { |name| [name, Nokogiri::XML(row['body'], &:huge).at_xpath("/*/#{name}")&.text.to_s] }
    end

    # OpenNebula chooses a VLAN only once, whatever the card is.
    def same_vlan?(one, other)
      chosen = [one, other].all? { |wire| wire['VLAN_ID_AUTOMATIC'] == '1' }
      one['VLAN_ID'] == other['VLAN_ID'] && (one['VN_MAD'] == 'vxlan') == (other['VN_MAD'] == 'vxlan') && (chosen || one['PHYDEV'] == other['PHYDEV'])
    end

    def take_vlan(number)
      digits, map = given
      new = [Zlib.deflate((digits | (1 << number)).to_s(2))].pack('m0')
      @writer.exchange('network_vlan_bitmap', VLANS, 'map', map, new)
      raise Problem, 'another network is being created concurrently: try again' if given.first[number].zero?
    end

    # Its machines were shut down with it. Its networks give it the same addresses, if these are still free.
    def make_virtual_router(id, row, body)
      body.xpath('TEMPLATE/NIC').remove
      empty(body, 'VMS')
      insert('vrouter_pool', row, body)
      complete_virtual_router(id, row)
      @advice << "recreate the VMs of #{row['name']}: onevrouter instantiate #{id} TEMPLATE"
    end

    def parts_of_virtual_router(id, row)
      former, now = [row, @tables.rows('vrouter_pool')[id.to_s]].map { |each| Nokogiri::XML(each['body'], &:huge).xpath('/*/TEMPLATE/NIC') }
      now = now.map { |card| card.at_xpath('NETWORK_ID').text }
      former.reject { |card| now.delete_at(now.index(card.at_xpath('NETWORK_ID').text) || now.size) }.each do |card|
        card.at_xpath('VROUTER_IP')&.name = 'IP'
        card.xpath('NIC_ID | VROUTER_MAC | MAC | AR_ID | NETWORK').remove
        @cloud.call('vrouter.attachnic', id, "<TEMPLATE>#{card.to_xml}</TEMPLATE>")
      end
    end
    alias complete_virtual_router parts_of_virtual_router
  end
end
