require_relative 'addresses'

module VmBackup
  # The attributes that oned writes into a VM's template when it creates or deploys the VM. A restored VM omits these, and keeps all others.
  # The comments name the functions in OpenNebula's source.
  module Derived
    # VirtualMachine::insert, automatic_requirements and check_tm_mad_disks, and records of the VM's own past.
    VM = %w[VMID NAME AUTOMATIC_DS_REQUIREMENTS AUTOMATIC_NIC_REQUIREMENTS AUTOMATIC_REQUIREMENTS CREATED_BY TM_MAD_SYSTEM SECURITY_GROUP_RULE
            SNAPSHOT SCHED_ACTION ERROR SCHED_MESSAGE SUBMIT_ON_HOLD].freeze
    # ImagePool::acquire_disk, Image::disk_attribute and Datastore::disk_attribute, with INHERIT_DATASTORE_ATTR. oned prefers a disk's own value
    # to an inherited one, which would tie the disk to its previous datastore.
    DISK = %w[DISK_ID ORDER IMAGE IMAGE_UID IMAGE_UNAME IMAGE_STATE SOURCE ORIGINAL_SIZE SIZE_PREV DISK_SNAPSHOT_TOTAL_SIZE DRIVER PERSISTENT SHAREABLE
              CLONE SAVE CLONING ATTACH DATASTORE DATASTORE_ID TM_MAD TM_MAD_SYSTEM CLUSTER_ID CLONE_TARGET LN_TARGET DISK_TYPE ALLOW_ORPHANS
              CEPH_HOST CEPH_SECRET CEPH_KEY CEPH_USER CEPH_CONF CEPH_TRASH POOL_NAME ISCSI_USER ISCSI_USAGE ISCSI_HOST ISCSI_IQN GLUSTER_HOST
              GLUSTER_VOLUME QCOW2_STANDALONE SPARSE LVM_THIN_ENABLE PERSISTENT_SNAPSHOTS].freeze
    # VirtualMachineNics::get_network_leases and set_boot_order.
    NIC = %w[NIC_ID ORDER PARENT_ID ALIAS_ID ALIAS_IDS ATTACH].freeze
    # VirtualNetwork::nic_attribute and AddressRange::allocate_by_index. A NIC without a network has only the user's values.
    LEASE = %w[NETWORK NETWORK_UID NETWORK_UNAME NETWORK_MODE PARENT_NETWORK_ID CLUSTER_ID AR_ID BRIDGE BRIDGE_TYPE VN_MAD PHYDEV OUTER_VLAN_ID
               EXTERNAL_PORT_RANGE INTERNAL_PORT_RANGE].freeze
    # INHERIT_VNET_ATTR and VLAN_ID, which come from the network or from the user. The first list describes the network itself.
    LINK = %w[VLAN_ID VLAN_TAGGED_ID MTU METRIC IP6_METRIC METHOD IP6_METHOD GATEWAY DNS VXLAN_MODE VXLAN_TEP VXLAN_MC CVLANS QINQ_TYPE EXTERNAL_IP
              CONF BRIDGE_CONF OVS_BRIDGE_CONF IP_LINK_CONF].freeze
    POLICY = /\A(?:FILTER(?:_\w+)?|(?:IN|OUT)BOUND_\w+|TRUST|SPOOFCHK)\z/
    # HostSharePCI::pci_attribute and set_pci_address. A deployed device has both its type and its address, which oned rejects together.
    PCI = %w[PCI_ID DOMAIN BUS SLOT FUNCTION ADDRESS PREV_ADDRESS NUMA_NODE UUID MDEV_MODE VM_ADDRESS VM_BUS_INDEX VM_DOMAIN VM_FUNCTION VM_SLOT].freeze
    # HostShareNUMA::make_topology.
    NUMA_NODE = %w[CPUS NODE_ID MEMORY_NODE_ID].freeze
    # generate_network_context and generate_pci_context, which run if CONTEXT has NETWORK = "YES".
    NETWORK_CONTEXT = /\A(?:ETH\d+(?:_ALIAS\d+)?|PCI\d+)_(?:IP|MAC|MASK|NETWORK|GATEWAY|DNS|SEARCH_DOMAIN|MTU|METRIC|METHOD|VLAN_ID|EXTERNAL|ROUTES|
                       ADDRESS|VROUTER_\w+|IP6(?:_ULA|_GATEWAY|_METRIC|_METHOD|_PREFIX_LENGTH)?)\z/x
    TAP_DEVICE = /\Aone-\d+-\d+\z/

    class << self
      # Turns the template of an existing VM into one from which oned creates the same VM.
      def strip(template)
        template.xpath('CONTEXT').each { |context| strip_context(context) }
        remove(template.xpath('DISK'), DISK)
        remove(template.xpath('GRAPHICS'), %w[PORT])
        Addresses.cards(template).each { |nic| strip_nic(nic) }
        template.xpath('PCI').each { |device| remove([device], PCI + (device.at_xpath('VENDOR | DEVICE | CLASS') ? %w[SHORT_ADDRESS] : [])) }
        remove(template.xpath('NUMA_NODE'), NUMA_NODE)
        # VirtualMachine::parse_topology reads MB and stores KB.
        template.xpath('NUMA_NODE/MEMORY').each { |memory| memory.content = memory.text.to_i / 1024 }
      end

      # Removes what a NIC has inherited from its network, before the NIC moves to another. `network` is nil if that network no longer exists.
      def leave_network(nic, network)
        fields = nic.element_children
        obsolete = network ? select_inherited(fields, network) : fields.select { |field| LINK.include?(field.name) }
        obsolete.each(&:remove)
      end

      def remove(elements, names)
        elements.each { |element| element.element_children.each { |child| child.remove if names.include?(child.name) } }
      end

      private

      def strip_nic(nic)
        remove([nic], NIC)
        nic.xpath('TARGET').each { |target| target.remove if TAP_DEVICE.match?(target.text) }
        return unless nic.at_xpath('NETWORK_ID')

        remove([nic], LEASE)
        Addresses.shorten(nic)
      end

      def select_inherited(fields, network)
        values = network.xpath('VLAN_ID | TEMPLATE/* | TEMPLATE/*/* | AR_POOL/AR/*').map { |field| [field.name, field.text] }
        inheritable = fields.select { |field| LINK.include?(field.name) || POLICY.match?(field.name) }
        inheritable.select { |field| values.include?([field.name, field.text]) }
      end

      def strip_context(context)
        remove([context], %w[DISK_ID])
        return unless context.at_xpath('NETWORK')&.text&.casecmp?('YES')

        devices = context.parent.xpath('NIC/NIC_ID | PCI/PCI_ID').map { |id| "#{id.name == 'NIC_ID' ? 'ETH' : 'PCI'}#{id.text}_" }
        context.element_children.each { |field| field.remove if NETWORK_CONTEXT.match?(field.name) && field.name.start_with?(*devices) }
      end
    end
  end
end
