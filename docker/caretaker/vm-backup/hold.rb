require_relative '../check/guard'

module VmBackup
  # Keeps everybody, and OpenNebula itself, from doing anything with a virtual machine while its disks are changed. If this is killed, a check
  # finds its lock and removes it.
  class Hold
    Reason = Struct.new(:sentence, :hosts)
    # Guards write all their notes anew, and several hosts merge at once.
    NOTES = Mutex.new

    # Runs the block with the machine as it is under the lock.
    def self.on(machine, sentence)
      new(machine, sentence).then do |hold|
        yield machine.again
      ensure
        hold.release
      end
    end

    def initialize(machine, sentence)
      @cloud, @machine = machine.cloud, machine
      # The lock of somebody else holds as well, and stays.
      return if machine.again.lock

      locked = NOTES.synchronize { Check::Guard.new(@cloud).close(Reason.new(sentence, [machine.host]), machine.id) }
      raise Problem, 'OpenNebula failed to lock the VM' unless locked

      @lock = machine.again.lock
    end

    # A check that ran meanwhile may have written its notes over that of this lock.
    def release
      return if @lock.nil?

      NOTES.synchronize { Check::Guard.new(@cloud).open(@machine) }
      @cloud.call('vm.unlock', @machine.id) if @machine.again.lock == @lock
    end
  end
end
