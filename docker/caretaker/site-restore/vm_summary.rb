require_relative '../runtime/cloud'
require_relative '../runtime/states'
require_relative 'xml'

module SiteRestore
  # The facts about a VM that a restore plan needs, as a hash for JSON. The secondary repository's catalog stores one for each VM,
  # so that planning doesn't have to open thousands of snapshots.
  module VmSummary
    PERMISSIONS = %w[OWNER GROUP OTHER].product(%w[U M A]).map { |parts| parts.join('_') }.freeze
    NIC_ELEMENTS = %w[NIC NIC_ALIAS PCI].freeze
    STOPPED_STATES = [MachineState::STOPPED, MachineState::SUSPENDED, MachineState::POWEROFF, MachineState::UNDEPLOYED].freeze
    # The LCM_STATE of a powered-off VM during its backup.
    BACKUP_POWEROFF = 70

    class << self
      # `element` is the output of `onevm show --xml`. `gaps` are the time ranges since a restored database was backed up.
      def build(element, datastore_names, gaps = [])
        vm = Xml.index_children(element)
        devices = vm['TEMPLATE'].element_children.group_by(&:name)
        history = Xml.read_texts(vm['HISTORY_RECORDS']&.last_element_child)
        {
          **read_identity(vm), **read_attributes(Xml.read_texts(vm['USER_TEMPLATE'])), **read_devices(devices),
          'running' => running?(vm, history, gaps), 'host' => history['HOSTNAME'],
          'directory' => "#{history['DS_ID']}/#{vm['ID'].text}", 'systemDatastore' => datastore_names[history['DS_ID']&.to_i]
        }
      end

      # Adds the VM's summary to the newest catalog entry of each VM, or a flag if the VM is terminated.
      def attach(cloud, entries)
        names = cloud.list('datastore').to_h { |element| Xml.read_texts(element).then { |datastore| [datastore['ID'].to_i, datastore['NAME']] } }
        pool = cloud.document('vmpool.infoextended', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL, Cloud::ALL)
        vms = pool.element_children.to_h { |element| [element.first_element_child.text.to_i, element] }
        entries.group_by { |entry| entry[:machine] }.each do |id, own|
          own.max_by { |entry| entry[:time] }.update(vms.key?(id) ? { vm: build(vms[id], names) } : { terminated: true })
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
          'requirements' => attributes['SCHED_REQUIREMENTS'].to_s, 'responds' => !attributes['BACKUP_TRIAL'].to_s.strip.casecmp?('NO')
        }
      end

      def read_devices(devices)
        disks = devices.fetch('DISK', []).map { |disk| Xml.read_texts(disk) }.select { |disk| disk['IMAGE_ID'] && !disk['TYPE'].to_s.end_with?('CDROM') }
        {
          'memory' => devices['MEMORY']&.first&.text.to_i, 'cpu' => devices['CPU']&.first&.text.to_f,
          'router' => devices.key?('VROUTER_ID'),
          'disks' => disks.to_h { |disk| disk.values_at('DISK_ID', 'DATASTORE') },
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
