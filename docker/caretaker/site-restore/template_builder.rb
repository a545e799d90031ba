require_relative '../agreement/planned_actions'
require_relative '../vm-backup/machine_template'
require_relative '../vm-backup/nvram'
require_relative '../vm-backup/raw'
require_relative '../vm-backup/restorer'
require_relative 'marker'
require_relative 'vm_summary'

module SiteRestore
  # Builds a restored VM's template from the original's definition, and replaces the references to objects of the first site.
  class TemplateBuilder
    # `template` is for one.vm.allocate, and `attributes` is the user template. `differences` and `missing` are as in a plan entry.
    Result = Struct.new(:template, :attributes, :differences, :missing)
    BACKUP_SETTINGS = %w[MODE INCREMENT_MODE KEEP_LAST FS_FREEZE BACKUP_VOLATILE].freeze
    NO_OBJECT = -1

    def initialize(cloud, plan, isolation)
      @cloud = cloud
      @plan = plan
      @request = plan.request
      @isolation = isolation
    end

    def build(entry, import)
      result = Result.new(nil, nil, [], [])
      record = @cloud.show('vm', entry.id) if entry.record
      description = choose_description(entry, record, import.contents.description, result)
      compare_devices(description, entry, result)
      eject_lost_cd_roms(description)
      remove_foreign_references(description, entry, result) unless @plan.source.same_cloud?
      @isolation ? isolate(description) : connect_nics(description, entry, result)
      built = VmBackup::MachineTemplate.new(@cloud, description, import.images, entry.owner.first)
      name = @isolation ? VmBackup::Names.fitted("#{@request.isolated}-#{entry.name}") : entry.name
      remove_token(built.element, entry, result)
      TemplateBuilder.append(built.element, 'NAME' => name)
      keep_schedules(built.element, record || description, result) unless @isolation
      update_attributes(built.notes, entry, VmBackup::Nvram.files(built.nvram, name, import.contents.tpm))
      Result.new(built.element, built.notes, result.differences + list_dropped(description, entry), result.missing + built.losses)
    end

    def self.append(element, attributes)
      Nokogiri::XML(Cloud.template(attributes.compact)).root.element_children.each { |child| element.add_child(child) }
    end

    private

    def remove_children(element, pattern)
      element.element_children.each { |child| child.remove if pattern.match?(child.name) }
    end

    # The database has the changes since the backup, such as more memory or another NIC, unless the database is the older of the two.
    def choose_description(entry, record, saved, result)
      return saved if record.nil? || @request.before || @plan.inventory.gaps.any? { |gap| gap.cover?(entry.backup.time) }

      changed = list_detached_disks(record, saved)
      if changed.empty?
        compare_sizes(record, saved, result)
        return record
      end

      result.differences << "disk #{changed.join(', ')} was detached after this backup, so the VM has its definition from the backup"
      replaced = changed & VmBackup::Machine.images(record).keys
      result.missing.concat(replaced.map { |number| "the disk that replaced disk #{number} isn't in this backup" })
      saved
    end

    # Returns the IDs of the backup's disks that have another image in the database, or none.
    def list_detached_disks(record, saved)
      current = VmBackup::Machine.images(record)
      VmBackup::Machine.images(saved).select { |number, image| current[number] != image && saved_disk?(saved, number) }.keys
    end

    def saved_disk?(description, number)
      !description.at_xpath("TEMPLATE/DISK[DISK_ID=#{number}]/TYPE")&.text.to_s.match?(/CDROM\z|\Aswap\z/i)
    end

    def compare_sizes(record, saved, result)
      current, earlier = [record, saved].map { |vm| vm.xpath('TEMPLATE/DISK').to_h { |disk| Xml.read_texts(disk).values_at('DISK_ID', 'SIZE') } }
      resized = earlier.reject { |number, size| current.fetch(number, size) == size }
      result.differences.concat(resized.map { |number, size| "disk #{number} has its earlier size of #{size} MB" })
    end

    # Names the devices that were attached after the definition in use was saved.
    def compare_devices(description, entry, result)
      summary = entry.summary
      disks = (summary['disks'].keys | summary['volatile'].to_h.keys) - description.xpath('TEMPLATE/DISK/DISK_ID').map(&:text)
      result.missing.concat(disks.map { |id| VmBackup::MachineTemplate.describe_missing_disk(id, volatile: summary['volatile'].to_h.key?(id)) })
      nics = summary['nics'].map { |nic| nic['mac'] } - list_nics(description).map { |nic| VmSummary.read_nic(nic)['mac'] }
      result.missing.concat(nics.map { |mac| "its NIC #{mac} was attached after this backup" })
    end

    # The database can list a CD-ROM image whose file is lost, and the VM wouldn't start with that image.
    def eject_lost_cd_roms(description)
      description.xpath('TEMPLATE/DISK/IMAGE_ID').each { |id| id.content = NO_OBJECT unless @plan.inventory.image_available?(id.text) }
    end

    # With a token, the guest acts as the VM's owner through OneGate, so a backup must not be able to claim an administrator as owner.
    def remove_token(template, entry, result)
      return unless @isolation || (entry.from_backup && entry.owner.any?(&:zero?))

      result.differences << 'it has no OneGate token' if template.xpath('CONTEXT/TOKEN').remove.any? && !@isolation
    end

    # oned stores scheduled actions and backup settings outside the template, but reads them from the template of a new VM.
    def keep_schedules(template, description, result)
      actions = description.xpath('TEMPLATE/SCHED_ACTION')
      # A backup has only the IDs of the actions, and so has a terminated VM.
      result.differences << 'its scheduled actions are lost' if description.xpath('SCHED_ACTIONS/ID').size > actions.size
      actions.each do |element|
        action = Xml.read_texts(element)
        upcoming = Agreement::PlannedActions.advance(action)
        TemplateBuilder.append(template, 'SCHED_ACTION' => upcoming)
        missed = upcoming.nil? && action['DONE'].to_i < action['TIME'].to_i
        result.differences << "its scheduled #{action['ACTION']} was due meanwhile, and is skipped" if missed
      end
      settings = Xml.read_texts(description.at_xpath('BACKUPS/BACKUP_CONFIG')).slice(*BACKUP_SETTINGS)
      TemplateBuilder.append(template, 'BACKUP_CONFIG' => settings) if settings.any?
    end

    # Names what belongs to the original's ID, and what no backup has.
    def list_dropped(description, entry)
      job = @plan.inventory.failover.vms.dig(entry.id, 'job') || description.at_xpath('BACKUPS/BACKUP_CONFIG/BACKUP_JOB_ID')&.text&.to_i
      {
        'its snapshots are lost' => description.at_xpath('TEMPLATE/SNAPSHOT | SNAPSHOTS/SNAPSHOT'),
        'it is no longer in its OneFlow service' => description.at_xpath('USER_TEMPLATE/SERVICE_ID'),
        "it is no longer in backup job #{job}" => job && job >= 0 && !list_own_jobs.include?(job),
        'its context password was encrypted by another cloud' => !@plan.source.same_cloud? && description.at_xpath('TEMPLATE/CONTEXT/PASSWORD')
      }.select { |_, applies| applies }.keys
    end

    def list_own_jobs
      @list_own_jobs ||= @cloud.managed('backupjob').map { |job| job.at_xpath('ID').text.to_i }
    end

    def list_nics(description)
      description.xpath(VmSummary::NIC_ELEMENTS.map { |name| "TEMPLATE/#{name}[NETWORK_ID]" }.join(' | '))
    end

    def connect_nics(description, entry, result)
      list_nics(description).each do |element|
        nic = VmSummary.read_nic(element)
        network = @plan.networks.match(nic, entry.owner.first)
        element.at_xpath('NETWORK_ID').content = network.id
        VmBackup::Derived.leave_network(element, find_old_network(nic['networkId'])) unless @plan.source.same_cloud? && network.id == nic['networkId']
        keeps_address = @plan.networks.check_address(network, nic) { result.differences << "its NIC in network #{network.name} gets a new MAC address" }
        next if keeps_address

        remove_children(element, VmBackup::Addresses::ADDRESS)
        result.differences << "its NIC in network #{network.name} gets a new address"
      end
    end

    def find_old_network(id)
      @cloud.show('vn', id) if @plan.source.same_cloud? && @cloud.exists?('vn', id)
    end

    def isolate(description)
      description.xpath('TEMPLATE/PCI | TEMPLATE/VMGROUP | TEMPLATE/NIC_DEFAULT | TEMPLATE/OS/UUID').remove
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
    def remove_foreign_references(description, entry, result)
      description.xpath('TEMPLATE/DISK/IMAGE_ID | TEMPLATE/OS/KERNEL_DS_ID | TEMPLATE/OS/INITRD_DS_ID').each { |id| id.content = NO_OBJECT }
      description.xpath('TEMPLATE/TEMPLATE_ID | TEMPLATE/CLONING_TEMPLATE_ID | BACKUPS/BACKUP_CONFIG/BACKUP_JOB_ID').remove
      result.differences << 'it is no longer in a VM group' if description.xpath('TEMPLATE/VMGROUP').remove.any?
      names = description.xpath('TEMPLATE/SECURITY_GROUP_RULE').to_h { |rule| Xml.read_texts(rule).values_at('SECURITY_GROUP_ID', 'SECURITY_GROUP_NAME') }
      description.xpath('TEMPLATE/*/SECURITY_GROUPS').each do |list|
        ids = list.text.split(',').filter_map do |id|
          found = match_security_group(names[id], entry.owner.first)
          result.missing << "its security group #{names.fetch(id, id)} doesn't exist" unless found
          found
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
      attributes.xpath("#{VmBackup::Restorer::OURS} | #{Marker::ATTRIBUTE} | SCHED_REQUIREMENTS").remove
      priority = attributes.xpath('RECOVERY_PRIORITY').remove.any? ? entry.priority : entry.priority.nonzero?
      attributes.xpath('SCHED_DS_REQUIREMENTS').remove if @request.ignore_requirements?
      attributes.xpath('BACKUP | RECOVERY').remove if @isolation
      requirements = entry.summary['requirements'] unless @request.ignore_requirements? || entry.summary['requirements'].empty?
      TemplateBuilder.append(attributes, VmBackup::Restorer::STATE => firmware_state, 'RECOVERY_PRIORITY' => priority,
                                         'SCHED_REQUIREMENTS' => requirements, **(@isolation ? { 'BACKUP' => 'NO', 'RECOVERY' => 'NO' } : {}))
    end
  end
end
