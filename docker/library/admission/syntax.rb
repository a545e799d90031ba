module Admission
  # The attributes that oned writes into a domain's XML, or that a driver puts into a command, without escaping them.
  module Syntax
    # One argument of a command, which isn't an option.
    WORD = %r{\A(?!-\D)[\w./+@%:=,-]*\z}
    WORDS = %r{\A[\w./+@%:=, -]*\z}
    # oned names an image's file by a hash, which only those who may use the image can know.
    IMAGE_FILE = %r{/[\w/-]+/\h{32}}

    LIMITS = %w[TOTAL READ WRITE].product(%w[BYTES IOPS], ['', '_MAX', '_MAX_LENGTH']).map { |way, unit, kind| "#{way}_#{unit}_SEC#{kind}" }.freeze
    NIC = {
      WORD => %w[
        ALIAS_ID ALIAS_IDS AR_ID AWS_ALLOCATION_ID BRIDGE BRIDGE_TYPE EXTERNAL_IP EXTERNAL_PORT_RANGE FILTER GATEWAY INTERNAL_PORT_RANGE IP IP6 IP6_GLOBAL
        IP6_LINK IP6_ULA MAC MODEL MTU NETWORK_ID NIC_ID OUTER_VLAN_ID PARENT_ID PHYDEV QINQ_TYPE SCRIPT SECURITY_GROUPS SPOOFCHK TARGET TRUST VIRTIO_QUEUES
        VLAN_ID VN_MAD VROUTER_IP VROUTER_IP6 VROUTER_IP6_GLOBAL VROUTER_IP6_LINK VROUTER_IP6_ULA VROUTER_MAC VULTR_IP_ID VXLAN_MC VXLAN_MODE VXLAN_TEP
        INBOUND_AVG_BW INBOUND_PEAK_BW INBOUND_PEAK_KB OUTBOUND_AVG_BW OUTBOUND_PEAK_BW OUTBOUND_PEAK_KB
        ACPI_NODES ADDRESS BUS CLASS DEVICE DOMAIN FUNCTION MDEV_MODE NUMA_NODE SHORT_ADDRESS SLOT UUID VENDOR
        VM_BUS VM_BUS_INDEX VM_DOMAIN VM_FUNCTION VM_SLOT TAP VF_INDEX VLAN_DEV
      ],
      WORDS => %w[CVLANS VLAN_TAGGED_ID]
    }.freeze

    # The attributes of each part of a VM, by the pattern that they must match.
    PARTS = {
      'TEMPLATE' => { WORD => %w[CPU MEMORY MEMORY_MAX MEMORY_SLOTS TM_MAD_SYSTEM VCPU VCPU_MAX VROUTER_ID] },
      'TEMPLATE/CONTEXT' => { WORD => %w[DISK_ID TARGET], /\A(?:#{IMAGE_FILE}:'[[:alnum:]_.+@%=,~-]+' ?)*\z/ => %w[FILES_DS] },
      'TEMPLATE/CPU_MODEL' => { WORD => %w[MODEL], WORDS => %w[FEATURES FEATURES_DISABLED] },
      'TEMPLATE/DISK' => {
        WORD => LIMITS + %w[
          CACHE CEPH_CONF CEPH_KEY CEPH_SECRET CEPH_TRASH CEPH_USER CLONE DATASTORE_ID DISCARD DISK_ID DISK_SNAPSHOT_FS_FREEZE DISK_TYPE DRIVER FORMAT FS
          GLUSTER_VOLUME IMAGE_ID IO IOTHREAD ISCSI_IQN ISCSI_USAGE ISCSI_USER LUKS_SECRET LVM_THIN_ENABLE MOUNT_TAG ORIGINAL_SIZE PERSISTENT POOL_NAME
          RBD_FORMAT READONLY QCOW2_STANDALONE RECOVERY_SNAPSHOT_FREQ SAVE SHAREABLE SIZE SIZE_IOPS_SEC SOURCE SPARSE TARGET TM_MAD TM_MAD_SYSTEM TYPE
          VIRTIO_BLK_QUEUES
        ],
        /\A[\w.:\[\] -]*\z/ => %w[CEPH_HOST GLUSTER_HOST ISCSI_HOST SERIAL SHEEPDOG_HOST]
      },
      'TEMPLATE/FEATURES' => { WORD => %w[GIC IOTHREADS MIGRATE_AUTO_CONVERGE VIRTIO_BLK_QUEUES VIRTIO_SCSI_QUEUES] },
      'TEMPLATE/GRAPHICS' => { WORD => %w[KEYMAP PORT TYPE], /\A[^<>&']*\z/ => %w[LISTEN] },
      'TEMPLATE/INPUT' => { WORD => %w[BUS TYPE] },
      'TEMPLATE/IOMMU' => { WORD => %w[MODE MODEL], WORDS => %w[OPTIONS] },
      'TEMPLATE/NIC' => NIC,
      'TEMPLATE/NIC_ALIAS' => NIC,
      'TEMPLATE/NUMA_NODE' => { WORD => %w[CPUS MEMORY MEMORY_NODE_ID] },
      'TEMPLATE/OS' => {
        WORD => %w[ARCH BOOTLOADER FIRMWARE FIRMWARE_FORMAT INITRD INITRD_DS_DSID INITRD_DS_TM KERNEL KERNEL_DS_DSID KERNEL_DS_TM MACHINE ROOT
                   SD_DISK_BUS UUID],
        /\A#{IMAGE_FILE}?\z/ => %w[INITRD_DS_SOURCE KERNEL_DS_SOURCE],
        /\A[^<>]*\z/ => %w[KERNEL_CMD]
      },
      'TEMPLATE/PCI' => NIC,
      'TEMPLATE/RESIZE' => { WORD => %w[MEMORY VCPU] },
      'TEMPLATE/SECURITY_GROUP_RULE' => { WORD => %w[ICMP_TYPE ICMPV6_TYPE IP IP6 MAC PROTOCOL RULE_TYPE SECURITY_GROUP_ID SIZE], /\A[\d:, ]*\z/ => %w[RANGE] },
      'TEMPLATE/SNAPSHOT' => { WORD => %w[HYPERVISOR_ID SNAPSHOT_ID] },
      'TEMPLATE/TOPOLOGY' => { WORD => %w[MEMORY_ACCESS] },
      'TEMPLATE/TPM' => { WORD => %w[MODEL] },
      'TEMPLATE/VIDEO' => { WORD => %w[RESOLUTION TYPE] },
      'BACKUPS/BACKUP_CONFIG' => { WORD => %w[BACKUP_JOB_ID DISK_IDS INCREMENTAL_BACKUP_ID LAST_BRIDGE LAST_INCREMENT_ID] },
      'HISTORY_RECORDS/HISTORY' => { WORD => %w[DS_ID HOSTNAME TM_MAD VM_MAD] }
    }.transform_values { |patterns| patterns.flat_map { |pattern, names| names.product([pattern]) }.to_h }.freeze

    # @param machine [Nokogiri::XML::Element]
    # @param parts [Array<String>] keys of PARTS
    # @return [Array<Nokogiri::XML::Element>] the attributes that have special characters, or that repeat an earlier one
    def self.find_invalid(machine, parts = PARTS.keys)
      parts.flat_map do |part|
        machine.xpath(part).flat_map do |section|
          checked = section.element_children.select { |element| PARTS[part].key?(element.name) }
          checked - checked.uniq(&:name).select { |element| PARTS[part][element.name].match?(element.text) }
        end
      end
    end
  end
end
