require 'digest'
require 'socket'
require_relative 'rollback'

module Migration
  # What the cutover and the rollback decide by. Reads only.
  module State
    # VMs that a driver is working on: ACTIVE, but neither RUNNING, UNKNOWN nor in a failure state.
    BUSY_VMS = 'state = 3 AND lcm_state NOT IN (3, 16, 36, 37, 38, 39, 40, 41, 42, 44, 46, 47, 48, 49, 50, 61)'.freeze
    # Images in the states LOCKED, CLONE, DELETE, LOCKED_USED and LOCKED_USED_PERS.
    BUSY_IMAGES = [4, 6, 7, 9, 10].map { |state| "body LIKE '%<STATE>#{state}</STATE><PREV_STATE>%'" }.join(' OR ').freeze
    # The objects that oned creates at its first start. It also imports the marketplaces' apps, so those don't count.
    INITIAL_ROWS = { user_pool: 2, group_pool: 2, zone_pool: 1, cluster_pool: 1, datastore_pool: 3, secgroup_pool: 1, vdc_pool: 1,
                     host_pool: 0, vm_pool: 0, vmgroup_pool: 0, image_pool: 0, template_pool: 0, network_pool: 0, vn_template_pool: 0,
                     vrouter_pool: 0, document_pool: 0, hook_pool: 0 }.freeze

    class << self
      # Identifies the server, and reports who owns its cloud. Also works after an interrupted load, when tables may be missing.
      def describe
        record = Fence.read
        loaded = Rollback.read_loaded
        started = Rollback.list_started_loads
        state = record.merge(version: Server.read_version, backend: Database.mysql? ? 'mysql' : 'sqlite', loaded: loaded, startedLoads: started, **identify)
        return state unless [nil, '', loaded].include?(record['load'])

        state.merge(describe_content)
      rescue Failure
        # Earlier releases left no note of an interrupted load.
        state && (started - [loaded]).any? ? state : raise
      end

      # What the new front-end must have after its first start: see library/migration/verification.rb.
      def describe_expectations
        files = Storage.list_images.select { |image| !image[:datastore] || !Storage.dangling?(File.dirname(image[:path])) }.map { |image| image[:path] }
        vms = Database.query("SELECT oid, state, lcm_state FROM vm_pool WHERE state <> 6 AND NOT (#{Inventory::WILD_VMS});")
        { schema: Database.read_value('SELECT version FROM db_versioning ORDER BY oid DESC LIMIT 1;'), version: Server.read_version,
          zone: Server.read_setting('FEDERATION/ZONE_ID').to_i, key: File.basename(Inventory.find_key.to_s), files: files,
          hosts: Database.list_ids('host_pool', 'state IN (1, 2)'), vms: vms.map { |row| row.map(&:to_i) }, **list_busy }
      end

      private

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
