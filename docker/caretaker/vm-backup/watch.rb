require_relative '../runtime/states'
require_relative 'job'

module VmBackup
  # Waits for the end of a backup job, and ends what hangs, so that other machines get their turn.
  class Watch
    POLL = 10
    # Seconds for OpenNebula to note that a backup has ended.
    GRACE = 120
    # Seconds without an answer of oned, which may be busy.
    PATIENCE = 900
    FAILURE = 0

    # Reasons why backups were ended, by the number of the machine.
    attr_reader :ended

    # LIMIT is the number of seconds that the backup of a machine may take.
    def initialize(cloud, job, limit)
      @cloud, @job, @limit = cloud, job, limit
      @seconds, @ended = Hash.new(0), {}
    end

    # LOST are machines whose backup ended with a former front-end: OpenNebula goes on waiting for its drivers. A second try of a
    # machine whose time is up ends at once.
    def await(lost = [])
      @lost, @silent, @over, @idle = lost, 0, Hash.new(0), Hash.new(0)
      @interruptions, @term = @cloud.interruptions, nil
      @seconds.select! { |_, seconds| seconds > @limit }
      sleep POLL until over?
    end

    private

    def over?
      active = @job.active
      # The drivers have ended with oned.
      @lost |= @seconds.keys if @cloud.interruptions > @interruptions
      @interruptions = @cloud.interruptions
      @lost |= active if new_term?
      active.each { |id| look(id) }
      @silent = 0
      active.empty? && @job.idle?
    rescue Cloud::Silence
      raise if (@silent += POLL) > PATIENCE

      false
    end

    # True after a leader election.
    def new_term?
      previous, @term = @term, @cloud.read_term
      !previous.nil? && previous != @term
    end

    def look(id)
      return forget(id) unless ActiveState::BACKUPS.include?(@cloud.show('vm', id).at_xpath('LCM_STATE').text.to_i)

      @idle.delete(id)
      @seconds[id] += POLL
      if @lost.include?(id)
        stop(id, 'the front-end restarted or changed its leader during this backup')
      elsif @seconds[id] > @limit
        stop(id, "its backup was canceled after #{@limit} s (vmBackup.timeoutSeconds)")
      end
    end

    # If the host doesn't answer, OpenNebula can't stop the backup there, but it can go on without it.
    def stop(id, reason)
      @over[id] += POLL
      if @over[id] == POLL
        puts "VM #{id}: #{reason}" unless @ended[id]
        @ended[id] = reason
        @cloud.call('vm.backupcancel', id)
      elsif @over[id] > GRACE
        @cloud.call('vm.recover', id, FAILURE)
      end
    rescue Cloud::Refusal => e
      # The backup may have ended by itself.
      puts e.message
    end

    # OpenNebula keeps a machine in the list if it couldn't write down the backup.
    def forget(id)
      @idle[id] += POLL
      return if @idle[id] <= GRACE

      @ended[id] = 'OpenNebula lost track of its backup: see the oned log for the reason'
      puts "VM #{id}: #{@ended[id]}"
      @job.give_up(id)
    end
  end
end
