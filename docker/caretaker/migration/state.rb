require 'digest'
require 'socket'
require_relative 'rollback'

module Migration
  # What the cutover and the rollback decide by. Reads only.
  module State
    # The values of LCM_STATE in which no driver works on an active VM.
    IDLE_VM_STATES = {
      running: 3, unknown: 16, boot_failure: 36, boot_migrate_failure: 37, prolog_migrate_failure: 38, prolog_failure: 39, epilog_failure: 40,
      epilog_stop_failure: 41, epilog_undeploy_failure: 42, prolog_migrate_poweroff_failure: 44, prolog_migrate_suspend_failure: 46,
      boot_undeploy_failure: 47, boot_stopped_failure: 48, prolog_resume_failure: 49, prolog_undeploy_failure: 50, prolog_migrate_unknown_failure: 61
    }.freeze
    BUSY_IMAGE_STATES = { locked: 4, clone: 6, delete: 7, locked_used: 9, locked_used_pers: 10 }.freeze
    # SQL conditions.
    ACTIVE_VMS = 'state = 3'.freeze
    EXISTING_VMS = 'state <> 6'.freeze
    MONITORED_HOSTS = 'state IN (1, 2)'.freeze
    BUSY_VMS = "#{ACTIVE_VMS} AND lcm_state NOT IN (#{IDLE_VM_STATES.values.join(', ')})".freeze
    BUSY_IMAGES = BUSY_IMAGE_STATES.values.map { |state| "body LIKE '%<STATE>#{state}</STATE><PREV_STATE>%'" }.join(' OR ').freeze
    # The objects that oned creates at its first start. It also imports the marketplaces' apps, so those don't count.
    INITIAL_ROWS = { user_pool: 2, group_pool: 2, zone_pool: 1, cluster_pool: 1, datastore_pool: 3, secgroup_pool: 1, vdc_pool: 1,
                     host_pool: 0, vm_pool: 0, vmgroup_pool: 0, image_pool: 0, template_pool: 0, network_pool: 0, vn_template_pool: 0,
                     vrouter_pool: 0, document_pool: 0, hook_pool: 0 }.freeze

    class << self
      # Identifies the server, and reports who owns its cloud. Also works after an interrupted load, when tables may be missing.
      def describe
        record = Fence.read
        loaded = Rollback.read_loaded
        state = record.merge(version: Server.read_version, backend: Database.mysql? ? 'mysql' : 'sqlite', loaded: loaded, **identify)
        return state if load_interrupted?(record['load'], loaded)

        state.merge(describe_content)
      end

      # What the new front-end must have after its first start: see library/migration/verification.rb.
      def describe_expectations
        files = Storage.list_images.reject { |image| in_dangling_datastore?(image) }.map { |image| image[:path] }
        vms = Database.query("SELECT oid, state, lcm_state FROM vm_pool WHERE #{EXISTING_VMS} AND NOT (#{Inventory::WILD_VMS});")
        { schema: Database.read_value('SELECT version FROM db_versioning ORDER BY oid DESC LIMIT 1;'), version: Server.read_version,
          zone: Server.read_setting('FEDERATION/ZONE_ID').to_i, key: File.basename(Inventory.find_key.to_s), files: files,
          hosts: Database.list_ids('host_pool', MONITORED_HOSTS), vms: vms.map { |row| row.map(&:to_i) }, **list_busy }
      end

      private

      # The fence notes a rollback's ID before the load begins, and a revert empties the note.
      def load_interrupted?(noted_id, loaded_id)
        return false if noted_id.to_s.empty?

        noted_id != loaded_id
      end

      def in_dangling_datastore?(image)
        image[:datastore] && Storage.dangling?(File.dirname(image[:path]))
      end

      def identify
        member = (Server.read_setting('FEDERATION/SERVER_ID') || -1).to_i
        identity = Digest::SHA256.hexdigest([member, Socket.gethostname, File.read('/proc/sys/kernel/random/boot_id')].join)
        { member: member, identity: identity, cloud: Digest::SHA256.hexdigest("cloud #{File.binread("#{Server::HOME}/.one/one_key").chomp}")[0, 16] }
      end

      def describe_content
        counts = Database.query(INITIAL_ROWS.keys.map { |table| "SELECT COUNT(*) FROM #{table};" }.join).flatten.map(&:to_i)
        { applied: Database.read_value("SELECT COALESCE(MAX(log_index), 0) FROM logdb WHERE applied = '1';").to_i,
          isEmpty: counts.zip(INITIAL_ROWS.values).all? { |count, initial| count <= initial }, **list_busy }
      end

      def list_busy
        { busyVms: Database.list_ids('vm_pool', BUSY_VMS), busyImages: Database.list_ids('image_pool', BUSY_IMAGES) }
      end
    end
  end
end
