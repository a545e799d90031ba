require 'fileutils'

module Operations
  # What became of the last action that a driver of this oned received for each object. A file such as "VM 7" has the driver's PID until
  # the driver answers, and is empty afterward.
  module Ledger
    DIRECTORY = '/run/one/ledger'.freeze
    # runtime/supervisor.sh touches it for each change of a state that oned fails to store.
    DROPPED_WRITES = '/run/one/dropped-writes'.freeze
    # oned may send an action before it stores the object's state.
    KEEP_SECONDS = 10

    class << self
      def record_receipt(object) = File.write("#{DIRECTORY}/#{object}", Process.pid)
      def record_answer(object) = File.write("#{DIRECTORY}/#{object}", '')

      # Returns true if oned may still act on an answer for this operation.
      # @param operation [Operation]
      def answered?(operation) = read(operation) == ''

      # Returns true if the operation's driver has exited without an answer.
      # @param operation [Operation]
      def abandoned?(operation)
        pid = read(operation).to_i
        pid.positive? && !File.exist?("/proc/#{pid}")
      end

      # @return [Time, nil] when this oned last dropped a write
      def read_last_drop = (File.mtime(DROPPED_WRITES) if File.exist?(DROPPED_WRITES))

      # Returns true if a driver has received or answered an action for the object since that time.
      # @param object [#to_s]
      # @param time [Time]
      def changed_since?(object, time)
        File.mtime("#{DIRECTORY}/#{object}") > time
      rescue Errno::ENOENT
        false
      end

      # @param object [#to_s]
      def delete(object) = FileUtils.rm_f("#{DIRECTORY}/#{object}")

      # Deletes the entries of finished operations.
      # @param kind [String]
      # @yieldreturn [Array<Integer>] the objects that are in a transient state, which this method returns
      def prune(kind)
        cutoff = Time.now - KEEP_SECONDS
        ids = yield
        finished = Dir.glob("#{kind} *", base: DIRECTORY) - ids.map { |id| "#{kind} #{id}" }
        finished.each { |object| delete(object) if File.mtime("#{DIRECTORY}/#{object}") < cutoff }
        ids
      end

      private

      # An entry from before the object's last change belongs to an earlier operation.
      def read(operation)
        File.open("#{DIRECTORY}/#{operation}") { |file| file.read if file.mtime.to_i >= operation.changed_at }
      rescue Errno::ENOENT
        nil
      end
    end
  end
end
