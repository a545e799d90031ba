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

    # An image that receives a VM's disk ends with that VM's operation.
    def state
      name = STATES[read('STATE').to_i]
      name unless read('TEMPLATE/SAVE_AS_HOT') == 'YES' && name != 'DELETE' && saving?
    end

    def decide(_views, restored_at)
      outdated = read('REGTIME').to_i <= restored_at
      return plan(:delete) if state == 'DELETE'
      # After a restore, the file may be a complete image that the database no longer knows.
      return plan(*(:delete_partial_file unless outdated), :fail_creation) if read('SOURCE').empty? || read('TEMPLATE/SAVE_AS_HOT') == 'YES'

      advise("A change of its snapshots or increments may be incomplete. Check #{read('SOURCE')}. If it is intact, run " \
             "#{format_command("onedb change-body image --id #{id} /IMAGE/STATE 1")} and #{format_command("oneimage unlock #{id}")}.")
    end

    def delete = @cloud.call('image.delete', id, false)
    def fail_creation = Activity.report_failure('datastore', read('CLONING_ID') == '-1' ? 'CP' : 'CLONE', id, MESSAGE)

    # oned learns the file's name only on success. The driver derives it from the image's ID and the second in which the copy began.
    def delete_partial_file
      return unless read('SOURCE').empty?

      base = @cloud.show('datastore', Integer(read('DATASTORE_ID'))).at_xpath('BASE_PATH').text
      first = Integer(read('REGTIME'))
      names = (first..(first + QUEUE_SECONDS)).map { |time| Digest::MD5.hexdigest("#{time}:#{id}\n") } & Dir.glob('*', base: base)
      names.each { |name| FileUtils.rm_r(Dir.glob("#{name}{,.*}", base: base).map { |file| "#{base}/#{file}" }) }
    end

    private

    def saving?
      vm = read('TEMPLATE/SAVED_VM_ID')[/\A\d{1,9}\z/]&.to_i
      vm && @cloud.exists?('vm', vm) && @cloud.show('vm', vm).at_xpath("TEMPLATE/DISK[HOTPLUG_SAVE_AS=#{id}]")
    end
  end
end
