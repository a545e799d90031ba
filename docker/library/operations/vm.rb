require_relative 'guards'
require_relative 'operation'
require_relative 'vm_rules'
require_relative 'vm_steps'

module Operations
  # An interrupted operation of a VM.
  class Vm < Operation
    include Guards
    include VmRules
    include VmSteps

    KIND = 'VM'.freeze
    RESOURCE = 'vm'.freeze
    # The transient values of LCM_STATE.
    STATES = {
      0 => 'LCM_INIT', 1 => 'PROLOG', 2 => 'BOOT', 4 => 'MIGRATE', 5 => 'SAVE_STOP', 6 => 'SAVE_SUSPEND', 7 => 'SAVE_MIGRATE', 8 => 'PROLOG_MIGRATE',
      9 => 'PROLOG_RESUME', 10 => 'EPILOG_STOP', 11 => 'EPILOG', 12 => 'SHUTDOWN', 15 => 'CLEANUP_RESUBMIT', 17 => 'HOTPLUG', 18 => 'SHUTDOWN_POWEROFF',
      19 => 'BOOT_UNKNOWN', 20 => 'BOOT_POWEROFF', 21 => 'BOOT_SUSPENDED', 22 => 'BOOT_STOPPED', 23 => 'CLEANUP_DELETE', 24 => 'HOTPLUG_SNAPSHOT',
      25 => 'HOTPLUG_NIC', 26 => 'HOTPLUG_SAVEAS', 27 => 'HOTPLUG_SAVEAS_POWEROFF', 28 => 'HOTPLUG_SAVEAS_SUSPENDED', 29 => 'SHUTDOWN_UNDEPLOY',
      30 => 'EPILOG_UNDEPLOY', 31 => 'PROLOG_UNDEPLOY', 32 => 'BOOT_UNDEPLOY', 33 => 'HOTPLUG_PROLOG_POWEROFF', 34 => 'HOTPLUG_EPILOG_POWEROFF',
      35 => 'BOOT_MIGRATE', 43 => 'PROLOG_MIGRATE_POWEROFF', 45 => 'PROLOG_MIGRATE_SUSPEND', 51 => 'DISK_SNAPSHOT_POWEROFF',
      52 => 'DISK_SNAPSHOT_REVERT_POWEROFF', 53 => 'DISK_SNAPSHOT_DELETE_POWEROFF', 54 => 'DISK_SNAPSHOT_SUSPENDED', 56 => 'DISK_SNAPSHOT_DELETE_SUSPENDED',
      57 => 'DISK_SNAPSHOT', 59 => 'DISK_SNAPSHOT_DELETE', 60 => 'PROLOG_MIGRATE_UNKNOWN', 62 => 'DISK_RESIZE', 63 => 'DISK_RESIZE_POWEROFF',
      64 => 'DISK_RESIZE_UNDEPLOYED', 65 => 'HOTPLUG_NIC_POWEROFF', 66 => 'HOTPLUG_RESIZE', 67 => 'HOTPLUG_SAVEAS_UNDEPLOYED',
      68 => 'HOTPLUG_SAVEAS_STOPPED', 69 => 'BACKUP', 70 => 'BACKUP_POWEROFF', 71 => 'RESTORE'
    }.freeze
    QUERY = "vm_pool WHERE state = #{MachineState::ACTIVE} AND lcm_state IN (#{STATES.keys.join(', ')})".freeze

    def state = (STATES[read('LCM_STATE').to_i] if read('STATE').to_i == MachineState::ACTIVE)
    def kind = state.start_with?('BACKUP') ? 'backup' : 'vm'
    def key = [*super, read_current('SEQ')]
    def deploy_id = read('DEPLOY_ID')
    def hosts = [source, host].uniq
    def changed_at = [read('STIME'), *%w[STIME PSTIME RSTIME ESTIME].map { |field| read_current(field) }].map(&:to_i).max
    def dated? = state.match?(/\A(PROLOG|EPILOG|MIGRATE|BACKUP|BOOT\z)/)

    # Saving a disk begins with the creation of its image, which the VM doesn't name yet.
    def idle?(activity)
      return false if state.start_with?('HOTPLUG_SAVEAS') && activity.lists_action?('mkfs')

      super
    end

    # @return [Hash] what probe.rb needs to recognize the VM
    def build_probe_request
      { id: id, uuid: deploy_id[/\A[\h-]{36}\z/], directories: [*(locate(read_previous('DS_ID')) if migrating?), directory] }
    end

    private

    def read_current(field) = read("HISTORY_RECORDS/HISTORY[last()]/#{field}")
    def read_previous(field) = read("HISTORY_RECORDS/HISTORY[last() - 1]/#{field}")
    def migrating? = state.include?('MIGRATE')
    def host = read_current('HOSTNAME')
    def source = migrating? ? read_previous('HOSTNAME') : host
    def domain = "one-#{id}"
    def directory = @directory ||= locate(read_current('DS_ID'))
    def locate(datastore) = "#{@cloud.show('datastore', Integer(datastore)).at_xpath('BASE_PATH').text}/#{id}"
  end
end
