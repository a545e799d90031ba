require_relative 'dispatcher'
require_relative 'health'
require_relative 'settings'

module Scheduler
  # Decides when to run a round. It runs in a thread of the scheduler's driver.
  class Service
    include Clock

    TICK = 0.1
    # Seconds between two full rounds.
    PERIOD = 10
    # oned announces a state before it stores it, so a last round follows each event after this many seconds.
    ECHO = 0.5
    # Seconds between two rounds while VMs wait for a slot, and after a failure.
    BUSY_PERIOD = 1
    FAILURE_PERIOD = 1

    # @param config [Hash{String => String}] oned's configuration
    # @param program [String] the placer
    # @yieldparam id [Integer] a VM, or -1
    # @yieldparam error [String] a line for oned's log, which also becomes the VM's SCHED_MESSAGE
    def initialize(config, program, &log)
      settings = Settings.new(config)
      @log = log
      @dispatcher = Dispatcher.new(Cloud.new(Oned.new(port: settings.port, timeout: 60)), settings, Placer.new(program), &log)
      @due = @full_due = now
    end

    # Takes oned's request for a placement. Only a user's settings make oned send one.
    def request = @requested = true

    def run
      Health.record_success
      loop { step }
    end

    # Runs a round if one is due, and then pauses.
    def step
      return wait_for_permission unless @dispatcher.permitted?
      return sleep(TICK) unless due?

      run_round
    rescue StandardError => e
      report_failure(e)
      sleep FAILURE_PERIOD
    end

    private

    # The heartbeat of a follower stays fresh for its election. That of a leader ages, so that a drain which never ends is reported.
    def wait_for_permission
      Operations::Lease.read_term ? Health.record_obstacle('A drain has paused it.') : Health.record_success
      @due = @full_due = now
      sleep 3 * TICK
    end

    def due?
      event = Operations::Activity.read_last_event
      return @requested || now >= @due if event == @event

      @event = event
      @echo_due = now + ECHO
      true
    end

    def run_round
      started = now
      requested = @requested
      @requested = false
      full = started >= @full_due
      tried = @dispatcher.run_round(full: full, requested: requested)
      @full_due = started + PERIOD if full
      @failure = nil
      @answered = true
      Health.record_success
      @due = tried ? now : choose_due_time(started)
      # On a busy cloud, events would keep a scheduler without work running all the time.
      sleep (now - started).clamp(TICK / 2, ECHO) unless tried
    rescue StandardError
      @requested ||= requested
      @due = now
      raise
    end

    def choose_due_time(started)
      [@full_due, (@echo_due if @echo_due&.>(started)), (now + BUSY_PERIOD if @dispatcher.busy?)].compact.min
    end

    def report_failure(error)
      Health.record_obstacle("Its last round failed: #{error.message}")
      # oned starts its drivers some seconds before its API.
      return if error.message == @failure || (error.is_a?(Cloud::Silence) && !@answered)

      @failure = error.message
      @log.call(-1, "Failed to place VMs, and will try again: #{error.message}")
    end
  end
end
