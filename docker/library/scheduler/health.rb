require 'fileutils'
require_relative '../operations/lease'
require_relative '../runtime/states'

module Scheduler
  # Tells other containers whether placement works. Only a completed round counts, so a scheduler that hangs or has exited is noticed too.
  module Health
    HEARTBEAT = '/run/one/scheduler-heartbeat'.freeze
    # Has the reason why the last round didn't complete.
    OBSTACLE = '/run/one/scheduler-obstacle'.freeze
    # Seconds without a completed round after which placement has stopped. An idle scheduler completes one every 10 s.
    STALL_SECONDS = 60

    class << self
      def record_success
        FileUtils.touch(HEARTBEAT)
        FileUtils.rm_f(OBSTACLE)
      end

      # @param reason [String]
      def record_obstacle(reason) = File.write(OBSTACLE, reason)

      # @return [String]
      def read_obstacle
        File.read(OBSTACLE)
      rescue Errno::ENOENT
        "The scheduler's driver, or a program that it waits for, doesn't respond."
      end

      # @param cloud [Cloud]
      # @return [Array<Integer>] the pending VMs if placement has stopped, and otherwise none
      def list_stalled_vms(cloud)
        stalled? ? cloud.select_ids("vm_pool WHERE state = #{MachineState::PENDING}") : []
      end

      private

      # A follower places nothing, and a custom scheduler's driver has no heartbeat.
      def stalled? = Operations::Lease.read_term && File.exist?(HEARTBEAT) && Time.now - File.mtime(HEARTBEAT) > STALL_SECONDS
    end
  end
end
