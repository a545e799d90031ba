require_relative '../runtime/cloud'
require_relative 'addresses'
require_relative 'own_values'

module VmBackup
  # The template of a restored virtual machine, from the description in its backup. It leaves out what OpenNebula fills in by itself.
  class MachineTemplate
    # Attributes by element; the empty name stands for the machine itself.
    FILLED_IN = {
      '' => %w[AUTOMATIC_DS_REQUIREMENTS AUTOMATIC_NIC_REQUIREMENTS AUTOMATIC_REQUIREMENTS CREATED_BY VMID TEMPLATE_ID TM_MAD_SYSTEM
               SECURITY_GROUP_RULE SNAPSHOT SCHED_ACTION ERROR SCHED_MESSAGE SUBMIT_ON_HOLD NAME],
      'DISK' => %w[ALLOW_ORPHANS CLONE CLONE_TARGET CLUSTER_ID DATASTORE DATASTORE_ID DISK_ID DISK_SNAPSHOT_TOTAL_SIZE DISK_TYPE DRIVER IMAGE
                   IMAGE_STATE IMAGE_UID IMAGE_UNAME LN_TARGET OPENNEBULA_MANAGED ORIGINAL_SIZE PERSISTENT READONLY SAVE SOURCE TM_MAD],
      'NIC' => %w[AR_ID BRIDGE BRIDGE_TYPE CLUSTER_ID NETWORK NETWORK_UID NETWORK_UNAME NIC_ID TARGET VLAN_ID VLAN_TAGGED_ID OUTER_VLAN_ID VN_MAD PHYDEV
                  PARENT_NETWORK_ID PARENT_ID ALIAS_ID ALIAS_IDS],
      'PCI' => %w[ADDRESS SHORT_ADDRESS BUS DOMAIN FUNCTION SLOT NUMA_NODE PCI_ID VM_ADDRESS VM_BUS VM_DOMAIN VM_FUNCTION VM_SLOT],
      'GRAPHICS' => %w[PORT],
      'OS' => %w[UUID],
      'NUMA_NODE' => %w[CPUS MEMORY_NODE_ID NODE_ID]
    }.freeze
    # Copies of the network cards, which OpenNebula writes anew.
    CONTEXT = /\A(?:DISK_ID|ETH\d.*|PCI\d.*)\z/.freeze
    # A name that OpenNebula gives by itself.
    NUMBERED = /\ANIC\d+\z/.freeze
    CD = /CDROM\z/.freeze
    # OS/FIRMWARE of a machine that starts with UEFI. OpenNebula's driver saves no file with what that has noted.
    UEFI = /\A(?!bios\z)./i.freeze
    NVRAM = 'the UEFI firmware settings (NVRAM)'.freeze

    # Sentences on what the machine lacks.
    attr_reader :losses

    # The template itself, and what the machine's owner has written beside it: elements of XML, which may be changed. OpenNebula reads
    # devices and networks from the first one, so the second is for an update of the machine that is made.
    attr_reader :element, :notes

    # What its UEFI firmware had noted, packed; nil if the backup lacks that.
    attr_reader :nvram

    # DESCRIPTION is the root of `onevm show --xml`, IMAGES has the restored image of each disk's number, and OWNER is the number of the
    # user who gets the machine, if that is known.
    def initialize(cloud, description, images, owner = nil)
      @cloud, @images, @owner, @losses = cloud, images, owner, []
      @element = @root = collect(Belonging.checked(description))
      @notes = collect(Belonging.free(description))
      # The note is for a new file on the machine's host.
      @nvram = @notes.at_xpath('UEFI_NVRAM')&.remove&.text
      @losses << "this backup doesn't include #{NVRAM}. If the VM doesn't boot, select the boot file once in its console" if @nvram.nil? && MachineTemplate.uefi?(description)
      write
    end

    def self.uefi?(description)
      UEFI.match?(description.at_xpath('TEMPLATE/OS/FIRMWARE')&.text.to_s)
    end

    private

    def collect(attributes)
      root = Nokogiri::XML('<TEMPLATE/>').root
      attributes.each { |one| root.add_child(one.dup) }
      remove([root], FILLED_IN.fetch(''))
      root
    end

    def write
      number_boot_order
      @root.xpath('DISK').each { |disk| write_disk(disk) }
      write_cards
      FILLED_IN.except('').each { |name, unwanted| remove(@root.xpath(name == 'NIC' ? Addresses::CARDS.join(' | ') : name), unwanted) }
      @root.xpath('CONTEXT/*').each { |element| element.remove if CONTEXT.match?(element.name) }
      values = OwnValues.new(@cloud, @root)
      values.keep
      @losses.concat(values.losses)
    end

    def remove(elements, unwanted)
      elements.each { |element| element.element_children.each { |child| child.remove if unwanted.include?(child.name) } }
    end

    # "disk2,nic0" means numbers, and a disk that was detached has left a gap.
    def number_boot_order
      boot = @root.at_xpath('OS/BOOT')
      return if boot.nil?

      numbers = { 'disk' => @root.xpath('DISK/DISK_ID'), 'nic' => @root.xpath('NIC/NIC_ID') + @root.xpath('PCI/NIC_ID') }
      boot.content = boot.text.gsub(/(disk|nic)(\d+)/) do |name|
        kind, number = Regexp.last_match.captures
        place = numbers[kind].index { |id| id.text == number }
        place ? "#{kind}#{place}" : name
      end
    end

    def write_disk(disk)
      number, image = %w[DISK_ID IMAGE_ID].map { |name| disk.at_xpath(name)&.text }
      restored = @images[number.to_i]
      if restored
        disk.xpath('IMAGE_ID | TYPE | SIZE | FORMAT').each(&:remove)
        disk.add_child("<IMAGE_ID>#{restored}</IMAGE_ID>")
      elsif image
        # Only CDs can be shared with the original.
        return if CD.match?(disk.at_xpath('TYPE').text) && @cloud.exists?('image', image.to_i)

        @losses << "disk #{number} isn't in this backup"
        disk.remove
      end
    end

    # Aliases name their card, and cards get new numbers.
    def write_cards
      cards = @root.xpath('NIC').to_a + @root.xpath('PCI[TYPE="NIC"]').to_a
      lost = (cards + @root.xpath('NIC_ALIAS').to_a).reject { |card| find_network(card) }.each(&:remove)
      names = (cards - lost).each_with_index.to_h { |card, number| [card.at_xpath('NAME')&.text, rename(card, number)] }
      (@root.xpath('NIC_ALIAS').to_a - lost).each do |card|
        card.at_xpath('NAME')&.remove
        parent = card.at_xpath('PARENT')
        names[parent&.text] ? parent.content = names[parent.text] : card.remove
      end
      Addresses.shorten(@root)
    end

    def rename(card, number)
      name = card.at_xpath('NAME')
      return name.text unless name.nil? || NUMBERED.match?(name.text)

      name&.remove
      "NIC#{number}"
    end

    # Its number is exact. A network that was made anew has its name only, and so may somebody else's.
    def find_network(card)
      id, name = %w[NETWORK_ID NETWORK].map { |key| card.at_xpath(key) }
      return true if id.nil? || @cloud.exists?('vn', id.text.to_i)

      again = owners_networks.find { |network| network.at_xpath('NAME').text == name&.text }
      return id.content = again.at_xpath('ID').text if again

      @losses << "its network #{name&.text || id.text} no longer exists, so the NIC is omitted"
      false
    end

    # The networks that the machine's owner may use.
    def owners_networks
      @owners_networks ||= @owner ? @cloud.as(@owner).everybodys('vn') : []
    end
  end
end
