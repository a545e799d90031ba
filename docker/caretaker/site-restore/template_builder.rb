require_relative '../vm-backup/machine_template'
require_relative '../vm-backup/nvram'
require_relative '../vm-backup/raw'
require_relative '../vm-backup/restorer'
require_relative 'marker'
require_relative 'vm_summary'

module SiteRestore
  # Builds a restored VM's template from its backup, and replaces the references to objects of the first site.
  class TemplateBuilder
    # `template` is for one.vm.allocate, and `attributes` is the user template. `notes` describe what the VM loses.
    Result = Struct.new(:template, :attributes, :notes)
    # Disks and NICs inherit these attributes, and OpenNebula would prefer the old values to those of the new datastore or network.
    DATASTORE_ATTRIBUTES = /\A(?:CEPH_|ISCSI_|GLUSTER_|POOL_NAME|QCOW2_STANDALONE|SPARSE|LVM_THIN_ENABLE|PERSISTENT_SNAPSHOTS|TM_MAD_SYSTEM)/
    NETWORK_ATTRIBUTES = /\A(?:MTU|GATEWAY|DNS|CVLANS|QINQ_TYPE|VXLAN_\w+|(?:\w+_)?CONF)\z/
    NO_OBJECT = -1

    def initialize(cloud, plan, isolation)
      @cloud = cloud
      @plan = plan
      @request = plan.request
      @isolation = isolation
    end

    def build(entry, import)
      description = import.contents.description
      notes = []
      description.xpath('TEMPLATE/DISK').each { |disk| detach_from_first_site(disk) }
      remove_foreign_references(description, entry, notes) unless @plan.source.same_cloud?
      @isolation ? isolate(description) : connect_nics(description, entry, notes)
      built = VmBackup::MachineTemplate.new(@cloud, description, import.images, entry.owner.first)
      name = @isolation ? VmBackup::Names.fitted("#{@request.isolated}-#{entry.name}") : entry.name
      # With a token, the guest acts as the VM's owner through OneGate, so a backup must not be able to claim an administrator as owner.
      built.element.xpath('CONTEXT/TOKEN').remove if @isolation || (!entry.trusted && entry.owner.any?(&:zero?))
      TemplateBuilder.append(built.element, 'NAME' => name)
      update_attributes(built.notes, entry, VmBackup::Nvram.files(built.nvram, name, import.contents.tpm))
      Result.new(built.element, built.notes, notes + built.losses)
    end

    def self.append(element, attributes)
      Nokogiri::XML(Cloud.template(attributes.compact)).root.element_children.each { |child| element.add_child(child) }
    end

    private

    def remove_children(element, pattern)
      element.element_children.each { |child| child.remove if pattern.match?(child.name) }
    end

    # The database can list a CD-ROM image whose file is lost, and the VM wouldn't start with that image.
    def detach_from_first_site(disk)
      remove_children(disk, DATASTORE_ATTRIBUTES)
      source, datastore = Xml.read_texts(disk).values_at('SOURCE', 'DATASTORE')
      available = source.to_s.start_with?('/') ? File.exist?(source) : !@request.datastores.key?(datastore)
      disk.at_xpath('IMAGE_ID')&.content = NO_OBJECT unless available
    end

    def list_nics(description)
      description.xpath(VmSummary::NIC_ELEMENTS.map { |name| "TEMPLATE/#{name}[NETWORK_ID]" }.join(' | '))
    end

    def connect_nics(description, entry, notes)
      list_nics(description).each do |element|
        nic = VmSummary.read_nic(element)
        network = @plan.networks.match(nic, entry.owner.first)
        element.at_xpath('NETWORK_ID').content = network.id
        element.xpath('NETWORK_MODE').remove
        remove_children(element, NETWORK_ATTRIBUTES) unless @plan.source.same_cloud? && network.id == nic['networkId']
        next if @plan.networks.check_address(network, nic)

        remove_children(element, VmBackup::Addresses::ADDRESS)
        notes << "its NIC in network #{network.name} gets a new address"
      end
    end

    def isolate(description)
      description.xpath('TEMPLATE/PCI | TEMPLATE/VMGROUP | TEMPLATE/NIC_DEFAULT').remove
      VmBackup::Raw.drop(description.at_xpath('TEMPLATE'))
      context = Xml.read_texts(description.at_xpath('TEMPLATE/CONTEXT'))
      description.xpath('TEMPLATE/NIC[not(NETWORK_ID)] | TEMPLATE/NIC_ALIAS[not(NETWORK_ID)]').remove
      list_nics(description).each do |element|
        prefix = "ETH#{element.at_xpath('NIC_ID')&.text}"
        settings = { 'NETWORK_MASK' => context["#{prefix}_MASK"], 'GATEWAY' => context["#{prefix}_GATEWAY"] }.reject { |_, value| value.to_s.empty? }
        element.at_xpath('NETWORK_ID').content = @isolation.add_address(VmSummary.read_nic(element), settings)
        remove_children(element, /\A(?!(?:NETWORK_ID|NIC_ID|NAME|PARENT|MODEL|IP|MAC)\z)/)
      end
    end

    # In another cloud, the same ID belongs to an unrelated object, possibly of another user.
    def remove_foreign_references(description, entry, notes)
      description.xpath('TEMPLATE/DISK/IMAGE_ID | TEMPLATE/OS/KERNEL_DS_ID | TEMPLATE/OS/INITRD_DS_ID').each { |id| id.content = NO_OBJECT }
      notes << 'it is no longer in a VM group' if description.xpath('TEMPLATE/VMGROUP').remove.any?
      names = description.xpath('TEMPLATE/SECURITY_GROUP_RULE').to_h { |rule| Xml.read_texts(rule).values_at('SECURITY_GROUP_ID', 'SECURITY_GROUP_NAME') }
      description.xpath('TEMPLATE/*/SECURITY_GROUPS').each do |list|
        ids = list.text.split(',').filter_map do |id|
          match_security_group(names[id], entry.owner.first).tap { |found| notes << "its security group #{names.fetch(id, id)} doesn't exist" unless found }
        end
        ids.empty? ? list.remove : list.content = ids.join(',')
      end
    end

    def match_security_group(name, owner_id)
      @security_groups ||= @cloud.document('secgrouppool.info', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL).element_children.map { |group| Xml.read_texts(group) }
      named = @security_groups.select { |group| group['NAME'] == name }
      (named.find { |group| group['UID'].to_i == owner_id } || named.find { |group| group['GID'] == '0' })&.fetch('ID')
    end

    def update_attributes(attributes, entry, firmware_state)
      attributes.xpath("#{VmBackup::Restorer::OURS} | #{Marker::ATTRIBUTE} | RECOVERY_PRIORITY | SCHED_REQUIREMENTS").remove
      attributes.xpath('SCHED_DS_REQUIREMENTS').remove if @request.ignore_requirements?
      attributes.xpath('BACKUP | RECOVERY').remove if @isolation
      requirements = entry.summary['requirements'] unless @request.ignore_requirements? || entry.summary['requirements'].empty?
      TemplateBuilder.append(attributes, VmBackup::Restorer::STATE => firmware_state, 'RECOVERY_PRIORITY' => entry.priority.nonzero?,
                                         'SCHED_REQUIREMENTS' => requirements, **(@isolation ? { 'BACKUP' => 'NO', 'RECOVERY' => 'NO' } : {}))
    end
  end
end
