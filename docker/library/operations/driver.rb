require_relative 'activity'
require_relative 'lease'
require_relative 'ledger'

module Operations
  # Patches OpenNebulaDriver, the base class of oned's drivers: they always read their input, publish their actions, and run them only under
  # the leader's lease. The scheduler's driver places VMs itself.
  module Driver
    # Actions that no object's state waits for.
    UNTRACKED = /\A(?:INIT|POLL|MONITOR|STAT)\z|ADDRESS/
    # The hook driver's messages that announce a new state or more capacity. It gets most API calls too, including the scheduler's own.
    PLACEMENT_EVENT = /<HOOK_TYPE>STATE<|<CALL>one\.(?:vm\.resize|host\.update|cluster\.update)</
    PERIOD = 0.2
    # Seconds that an action waits for the lease. A new leader gets it with its first heartbeats.
    LEASE_WAIT = 10
    # Tells agreement/nightly of a failure, which its polls miss if the VM is recovered at once.
    TRANSFER_FAILED = '/run/one/transfer-failed'.freeze

    def start_driver
      buffer_input
      start_tracking if Activity::KINDS.key?(@driver_name)
      start_scheduler if @driver_name == 'scheduler' && @placer
      super
    end

    def trigger_action(name, id, *arguments)
      return @scheduler.request if name == :PLACE && @scheduler
      return if ignored?(name, id)

      Activity.record_event if placement_event?(name, arguments.last)
      tracked = @triggers && !UNTRACKED.match?(name)
      Ledger.record_receipt(name_object(id)) if tracked
      super
      @triggers.push(name) if tracked
    end

    # Checks the lease before each step, because a driver that was frozen may resume here before its watchdog does.
    def do_action(*)
      sleep PERIOD until @triggers.nil? || Lease.read_term
      super
    end

    def send_message(*arguments)
      id, = @tracked_calls&.dig(Thread.current)
      Ledger.record_answer(name_object(id)) if id && arguments.first.to_s != 'LOG'
      super
      FileUtils.touch(TRANSFER_FAILED) if arguments.first(2).map(&:to_s) == %w[TRANSFER FAILURE]
    end

    private

    # The first stage of drivers/pipeline.rb.
    def track(name, id, message)
      return yield message if UNTRACKED.match?(name)

      @tracked_calls[Thread.current] = [id.to_i, name]
      sleep PERIOD until Lease.read_term
      yield message
      Activity.publish_guest(id.to_i) if name == :DEPLOY && message.to_s.unpack1('m').include?('<REPORT_READY>')
    ensure
      @tracked_calls.delete(Thread.current)
    end

    # oned writes to a driver while it holds locks that its reader needs. A driver that stops reading while it answers would deadlock it.
    def buffer_input
      source = $stdin.dup
      reader, writer = IO.pipe
      $stdin.reopen(reader)
      reader.close
      lines = Queue.new
      Thread.new do
        source.each_line { |line| lines << line }
      ensure
        lines.close
      end
      Thread.new do
        while (line = lines.pop)
          writer.write(line)
        end
      ensure
        writer.close
      end
    end

    def start_scheduler
      require_relative '../scheduler/service'
      program = File.join(@local_scripts_path, @placer, 'place')
      @scheduler = Scheduler::Service.new(@config, program) { |id, error| send_message('LOG', 'E', id, [error].pack('m0')) }
      Thread.new { @scheduler.run }.abort_on_exception = true
    end

    # oned doesn't wait for the scheduler's answer, and asks again later.
    def ignored?(name, id) = (%i[PLACE OPTIMIZE].include?(name) && Activity.draining?) || (name == :OPTIMIZE && !optimized?(id))

    # oned lets any user request and apply a plan, so only a cluster for which an administrator has set up OneDRS gets one.
    def optimized?(id)
      Oned.new(port: Integer(@config.fetch('PORT'))).document('one.cluster.info', id).at_xpath('/CLUSTER/TEMPLATE/ONE_DRS')
    rescue Oned::Silent => e
      send_message('LOG', 'E', -1, ["Cluster #{id} isn't optimized: #{e.message}"].pack('m0'))
      false
    end

    def placement_event?(name, message) = name == :EXECUTE && PLACEMENT_EVENT.match?(message.to_s[0, 200].unpack1('m'))
    def name_object(id) = "#{Activity::KINDS.fetch(@driver_name)} #{id}"

    def start_tracking
      # Scripts have their own process groups, so only this variable ties them to their driver.
      ENV['OPENNEBULA_DRIVER'] = Process.pid.to_s
      @tracked_calls = {}
      @triggers = Queue.new
      FileUtils.mkdir_p([Activity::DIRECTORY, Ledger::DIRECTORY])
      Activity.publish(@driver_name, [])
      # A driver must not outlive its tracking: its operations would count as interrupted, and be repeated.
      Thread.new { watch_actions while @triggers.pop }.abort_on_exception = true
      Thread.new { relay_failures } if %w[datastore market].include?(@driver_name)
    end

    def tracked?(action) = !UNTRACKED.match?(action[:method].name.upcase)
    def action_thread? = @threads_mutex.synchronize { @action_running.values.any? { |action| tracked?(action) } }

    def list_actions
      queued = @action_queue.dup.select { |action| tracked?(action) }
      queued.map { |action| [action[:id], action[:method].name] } + @tracked_calls.values
    end

    # Publishes the actions until there are none.
    def watch_actions
      term = nil
      (0..).each do |round|
        @triggers.clear
        actions = list_actions
        Activity.publish(@driver_name, actions)
        # An action is in neither list while its thread starts.
        break if actions.empty? && !action_thread?

        current_term = Lease.read_term
        term ||= current_term
        lease_lost = current_term != term
        lease_overdue = term.nil? && round * PERIOD > LEASE_WAIT
        abort_actions if lease_lost || lease_overdue
        sleep PERIOD
      end
    end

    # The driver itself must end first, or it would run the rollback steps of its killed scripts. oned starts a new driver.
    def abort_actions
      Process.exec({ 'OPENNEBULA_DRIVER' => nil }, '/bin/bash', Activity::ABORT)
    end

    def relay_failures
      path = Activity.locate_socket(@driver_name)
      FileUtils.rm_f(path)
      server = UNIXServer.new(path)
      while (client = server.accept)
        action, id, message = client.read.chomp.split(' ', 3)
        client.close
        send_message(action, 'FAILURE', id, message) if message && !list_actions.assoc(id.to_i)
      end
    end
  end
end
