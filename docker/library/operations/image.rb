require 'digest'
require_relative 'activity'
require_relative 'operation'

module Operations
  # An interrupted creation, change or deletion of an image.
  class Image < Operation
    KIND = 'image'.freeze
    RESOURCE = 'image'.freeze
    STATES = { 4 => 'LOCKED', 7 => 'DELETE', 9 => 'LOCKED_USED', 10 => 'LOCKED_USED_PERS' }.freeze
    QUERY = "image_pool WHERE #{STATES.keys.map { |number| "body LIKE '%<STATE>#{number}</STATE>%'" }.join(' OR ')}".freeze
    # Seconds that a copy may have waited in the driver's queue.
    QUEUE_SECONDS = 3600
    BACKUP_TYPE = '6'.freeze

    # An image that receives a VM's disk ends with that VM's operation.
    def state
      name = STATES[read('STATE').to_i]
      return name if name == 'DELETE'
      return if saved_from_vm? && saving?

      name
    end

    def dated? = state != 'DELETE' && read('SOURCE').empty?

    def decide(_views, restored_at)
      restored = changed_at <= restored_at
      return decide_deletion(restored) if state == 'DELETE'
      return decide_creation(restored) if read('SOURCE').empty? || saved_from_vm?
      return advise_merge if read('TYPE') == BACKUP_TYPE

      advise("A change of its snapshots may be incomplete. Check #{read('SOURCE')}. If it is intact, run #{format_unlock}.")
    end

    def delete = @cloud.call('image.delete', id, false)
    def fail_creation = Activity.report_failure('datastore', read('CLONING_ID') == '-1' ? 'CP' : 'CLONE', id, MESSAGE)

    def delete_partial_file
      return unless read('SOURCE').empty?

      base = @cloud.show('datastore', Integer(read('DATASTORE_ID'))).at_xpath('BASE_PATH').text
      names = list_possible_names & Dir.glob('*', base: base)
      files = names.flat_map { |name| Dir.glob("#{name}{,.*}", base: base) }
      FileUtils.rm_r(files.map { |file| "#{base}/#{file}" })
    end

    private

    def saved_from_vm? = read('TEMPLATE/SAVE_AS_HOT') == 'YES'

    def decide_deletion(restored)
      return advise_deletion if restored

      plan(:delete)
    end

    def decide_creation(restored)
      # After a restore, the file may be a complete image that the database no longer knows.
      return plan(:fail_creation) if restored

      plan(:delete_partial_file, :fail_creation)
    end

    # oned learns the file's name only on success. The driver derives it from the image's ID and the second in which the copy began.
    def list_possible_names
      created_at = Integer(read('REGTIME'))
      (created_at..(created_at + QUEUE_SECONDS)).map { |time| Digest::MD5.hexdigest("#{time}:#{id}\n") }
    end

    def format_unlock = "#{format_command("onedb change-body image --id #{id} /IMAGE/STATE 1")} and #{format_command("oneimage unlock #{id}")}"
    def advise_deletion = advise("This state may come from a restored backup. If the image is obsolete, run #{format_command("oneimage delete #{id}")}.")

    # oned rejects the VM's backups while ACTIVE_FLATTEN is set. A failure report would clear it, but new increments would then extend a chain
    # that may be damaged.
    def advise_merge
      vm = read('VMS/ID')
      advise("The merge of its increments may be incomplete, so don't rely on this backup. Run " \
             "#{format_command("onedb change-body vm --id #{vm} /VM/BACKUPS/BACKUP_CONFIG/ACTIVE_FLATTEN NO")}, #{format_unlock}. " \
             "Then start a new chain with #{format_command("onevm backup --reset -d #{read('DATASTORE_ID')} #{vm}")}.")
    end

    def saving?
      vm = read('TEMPLATE/SAVED_VM_ID')[/\A\d{1,9}\z/]&.to_i
      vm && @cloud.exists?('vm', vm) && @cloud.show('vm', vm).at_xpath("TEMPLATE/DISK[HOTPLUG_SAVE_AS=#{id}]")
    end
  end
end
