require_relative '../runtime/cloud'
require_relative '../runtime/failover_record'
require_relative '../runtime/states'
require_relative 'xml'

module SiteRestore
  # The facts about a VM that a restore plan needs, as a hash for JSON. The secondary repository's catalog stores one for each VM,
  # so that planning doesn't have to open thousands of snapshots.
  module VmSummary
    PERMISSIONS = %w[OWNER GROUP OTHER].product(%w[U M A]).map { |parts| parts.join('_') }.freeze
    NIC_ELEMENTS = %w[NIC NIC_ALIAS PCI].freeze
    STOPPED_STATES = [MachineState::HOLD, MachineState::STOPPED, MachineState::SUSPENDED, MachineState::POWEROFF, MachineState::UNDEPLOYED].freeze
    # The LCM_STATE of a powered-off VM during its backup.
    BACKUP_POWEROFF = 70

    class << self
      # `element` is the output of `onevm show --xml`. `gaps` are the time ranges since a restored database was backed up.
      # `recorded` has the VMs of a FailoverRecord, which knows their state before the failover stopped and locked them.
      def build(element, datastore_names, gaps = [], recorded = {})
        vm = Xml.index_children(element)
        devices = vm['TEMPLATE'].element_children.group_by(&:name)
        attributes = Xml.read_texts(vm['USER_TEMPLATE'])
        history = Xml.read_texts(vm['HISTORY_RECORDS']&.last_element_child)
        {
          **read_identity(vm), **read_attributes(attributes), **read_devices(devices), **read_disks(devices.fetch('DISK', [])),
          'running' => running?(vm, history, gaps), 'host' => history['HOSTNAME'], 'lock' => read_lock(vm, attributes),
          'directory' => "#{history['DS_ID']}/#{vm['ID'].text}", 'systemDatastore' => datastore_names[history['DS_ID']&.to_i],
          **recorded.fetch(vm['ID'].text.to_i, {}).slice('running', 'lock')
        }
      end

      # Returns true if a list of IDs and names has the VM. A number is always an ID, because users choose the names.
      def listed?(list, id, name)
        list.any? { |given| given.match?(/\A\d+\z/) ? given.to_i == id : given == name }
      end

      # Adds the VM's summary and the attempt of a planned failover to the newest catalog entry of each VM, or a flag if the VM is terminated.
      def attach(cloud, entries)
        names = cloud.list('datastore').to_h { |element| Xml.read_texts(element).then { |datastore| [datastore['ID'].to_i, datastore['NAME']] } }
        pool = cloud.document('vmpool.infoextended', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL, Cloud::ALL)
        vms = pool.element_children.to_h { |element| [element.first_element_child.text.to_i, element] }
        failover = FailoverRecord.read(cloud)
        entries.group_by { |entry| entry[:machine] }.each do |id, own|
          fields = vms.key?(id) ? { vm: build(vms[id], names, [], failover.vms), attempt: failover.attempt }.compact : { terminated: true }
          own.max_by { |entry| entry[:time] }.update(fields)
        end
        entries
      end

      def read_nic(element)
        nic = Xml.read_texts(element)
        return unless nic['NETWORK_ID']

        addresses = { 'ip' => nic['IP'], 'ip6' => nic['IP6'], 'mac' => nic['MAC'] }.reject { |_, value| value.to_s.empty? }
        { 'network' => nic['NETWORK'], 'networkId' => nic['NETWORK_ID'].to_i, **addresses }
      end

      private

      def read_identity(fields)
        permissions = Xml.read_texts(fields['PERMISSIONS'])
        {
          'name' => fields['NAME'].text, 'owner' => fields['UNAME']&.text, 'group' => fields['GNAME']&.text,
          'ownerId' => fields['UID']&.text&.to_i, 'groupId' => fields['GID']&.text&.to_i,
          'permissions' => PERMISSIONS.map { |name| permissions.fetch(name, -1).to_i }
        }
      end

      def read_attributes(attributes)
        {
          'labels' => attributes['LABELS'].to_s.split(',').map(&:strip), 'priority' => attributes['RECOVERY_PRIORITY'].to_i,
          'requirements' => attributes['SCHED_REQUIREMENTS'].to_s, 'responds' => !attributes['BACKUP_TRIAL'].to_s.strip.casecmp?('NO'),
          'backup' => attributes['BACKUP'].to_s.strip.upcase
        }
      end

      # The consistency check's locks, which have a reason, protect the original's disks only.
      def read_lock(fields, attributes)
        Xml.read_texts(fields['LOCK'])['LOCKED']&.to_i&.nonzero? if attributes['LOCK_REASON'].to_s.empty?
      end

      # Each key has something by disk ID. A backup has only the disks in 'disks', and those in 'volatile' with BACKUP_VOLATILE.
      def read_disks(elements)
        images, volatile = elements.map { |disk| Xml.read_texts(disk) }.partition { |disk| disk['IMAGE_ID'] }
        disks = images.reject { |disk| disk['TYPE'].to_s.end_with?('CDROM') }
        {
          'disks' => index_by_disk(disks, 'DATASTORE'),
          'images' => index_by_disk(images, 'IMAGE_ID'),
          'shared' => index_by_disk(disks.select { |disk| disk['SHAREABLE'] == 'YES' }, 'IMAGE_ID'),
          'volatile' => index_by_disk(volatile.select { |disk| disk['TYPE'].to_s.casecmp?('fs') }, 'SIZE')
        }
      end

      def index_by_disk(disks, attribute) = disks.to_h { |disk| disk.values_at('DISK_ID', attribute) }

      def read_devices(devices)
        {
          'memory' => devices['MEMORY']&.first&.text.to_i, 'cpu' => devices['CPU']&.first&.text.to_f,
          'router' => devices.key?('VROUTER_ID'), 'uuid' => Xml.read_texts(devices['OS']&.first)['UUID']&.downcase,
          'nics' => devices.values_at(*NIC_ELEMENTS).compact.flatten.filter_map { |nic| read_nic(nic) }
        }
      end

      # A restored front-end reports a VM as powered off when a rebuilt host with the same name doesn't have the VM.
      def running?(fields, history, gaps)
        state, active_state = %w[STATE LCM_STATE].map { |name| fields[name]&.text.to_i }
        return active_state != BACKUP_POWEROFF unless STOPPED_STATES.include?(state)

        history['ACTION'].to_i == MachineAction::MONITOR && gaps.any? { |gap| gap.cover?(history['RETIME'].to_i) }
      end
    end
  end
end
