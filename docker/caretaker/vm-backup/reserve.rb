require_relative '../runtime/command'
require_relative 'plan'

module VmBackup
  # Room on the volume of backups. restic writes a lock and an index before it deletes something, so it couldn't free a full volume.
  module Reserve
    FILE, BYTES = "#{Plan::VOLUME}/reserve".freeze, 64 << 20
    FULL = /no space left|quota exceeded|store is full/i.freeze

    class << self
      # Runs the block, and once more with this room if there is no other. The block gets true then.
      def use
        yield(false)
      rescue Problem => e
        raise unless FULL.match?(e.message) && File.exist?(FILE)

        File.delete(FILE)
        yield(true)
      ensure
        keep
      end

      private

      # Where there is much more room than that.
      def keep
        return if File.exist?(FILE) || !File.directory?(Plan::VOLUME)

        free = Command.must('df', '--output=avail', '-B1', Plan::VOLUME).out.split.last.to_i
        IO.copy_stream('/dev/urandom', FILE, BYTES) if free > 10 * BYTES
      rescue SystemCallError, Problem => e
        puts "space can't be reserved on the backup volume: #{e.message}"
      end
    end
  end
end
