require_relative '../recovery/abandoned_migrations'
require_relative '../runtime/program'
require_relative '../runtime/reality'
require_relative 'app'
require_relative 'hosts'
require_relative 'image'
require_relative 'lease'
require_relative 'ledger'
require_relative 'network'
require_relative 'report'
require_relative 'service'
require_relative 'vm'

module Operations
  # Reports operations that no driver works on, and settles those whose work is provably lost and has ended. README.md lists the proofs.
  class Reconciler
    include Clock

    # Seconds between two passes, and the same once nothing has changed for a while.
    PERIOD = 5
    SLOW_PERIOD = 30
    # Seconds after which an operation is reported that may still be in one of oned's queues.
    QUEUE_SECONDS = 90
    # Seconds that a leader's first pass may take. A later one finds this leader's own operations too.
    TAKEOVER_SECONDS = 30
    # Seconds after a dropped write in which its operation is found, and that oned then gets to continue the operation.
    DROP_SECONDS = 45
    # Seconds before steps are repeated that failed.
    RETRY_SECONDS = 60
    SETTLING = 'The front-end is settling it. Check again in a minute.'.freeze

    # An operation across passes: when it is reported, whether its work is lost, the last decision, and the time and failure of the last attempt.
    # `dropped_at` is the time of the last dropped write that may have been this operation's, and `exposed_at` when that was noticed.
    Progress = Struct.new(:due, :lost, :decision, :attempted, :failure, :logged, :exposed_at, :dropped_at)

    # @param cloud [Cloud]
    # @param elected_at [Integer] when this oned became the leader, in seconds since 1970
    # @param takeover [Boolean] true for the first run of this leader
    def initialize(cloud, elected_at, takeover:)
      @cloud = cloud
      @elected_at = elected_at
      @inheriting = @rollback_due = takeover
      @term = Lease.read_term
      @fenced_at = now + Lease.calculate_wait
      @started_at = @changed_at = now
      @progress = {}
    end

    # Returns when no operation is interrupted.
    def run
      sleep choose_period until run_pass
    rescue Problem, SystemCallError => e
      # A new process wouldn't know which operations this leader has inherited.
      puts "failed to look for interrupted operations, and will try again: #{e.message}"
      sleep SLOW_PERIOD
      retry
    end

    # @return [Boolean] true if nothing is left to do
    def run_pass
      operations = find_candidates
      track(operations)
      report(operations)
      roll_back_migrations if @rollback_due
      lost = operations.select { |operation| @progress[operation.key].lost }
      settle_all(lost) if lost.any? && now >= @fenced_at
      report(operations)
      @progress.empty? && !@rollback_due && !find_recent_drop
    end

    private

    def choose_period
      changed_recently = now - @changed_at < 10 * SLOW_PERIOD || find_recent_drop
      changed_recently ? PERIOD : SLOW_PERIOD
    end

    def roll_back_migrations
      migrations = Recovery::AbandonedMigrations.new(@cloud)
      # Only the first list counts, because a migration that waits in this oned's queue looks the same.
      @unstarted ||= migrations.find_running
      @unstarted = Command.parallel(@unstarted) { |id| id unless migrations.roll_back(id) }.compact
      @rollback_due = @unstarted.any?
    end

    def find_candidates
      activity = Activity.new
      found = [Vm, Image, App, Network].select { |type| activity.tracks?(type::KIND) }.flat_map do |type|
        ids = Ledger.prune(type::KIND) { @cloud.select_ids(type::QUERY) }
        load_all(type, ids.select { |id| activity.idle?(type::KIND, id) })
      end
      activity = Activity.new
      found.select! { |operation| operation.idle?(activity) }
      return found unless activity.tracks?(Vm::KIND)

      vms = found.grep(Vm).map(&:id)
      found + load_all(Service, @cloud.select_ids(Service::QUERY)).select { |service| service.interrupted?(vms, activity, @elected_at) }
    end

    def load_all(type, ids)
      ids.filter_map do |id|
        operation = type.new(@cloud, @cloud.show(type::RESOURCE, id))
        operation if operation.state
      rescue Cloud::Refusal => e
        raise unless e.missing?
      end
    end

    def track(candidates)
      @changed_at = now if candidates.map(&:key) != @progress.keys
      @progress = candidates.to_h do |operation|
        progress = @progress[operation.key] || Progress.new(now + QUEUE_SECONDS, inherited?(operation))
        track_drop(operation, progress)
        progress.lost ||= Ledger.abandoned?(operation)
        progress.lost = false if Ledger.answered?(operation)
        [operation.key, progress]
      end
      @inheriting = false
    end

    def find_recent_drop
      drop = Ledger.read_last_drop
      drop if drop && Time.now - drop < DROP_SECONDS
    end

    # oned goes on after a write has failed, and never repeats it. The driver's answer is then void.
    def track_drop(operation, progress)
      drop = find_recent_drop
      if drop && drop != progress.dropped_at && operation.changed_at <= drop.to_i
        progress.dropped_at = drop
        progress.exposed_at = now
      end
      return unless progress.exposed_at && now - progress.exposed_at >= DROP_SECONDS
      return if Ledger.changed_since?(operation, Time.now - DROP_SECONDS)

      Ledger.delete(operation)
      progress.exposed_at = nil
      progress.lost = true
    end

    # Returns true if the operation began under the previous leader.
    def inherited?(operation)
      return false unless @inheriting
      return false if operation.changed_at > @elected_at

      operation.dated? || now - @started_at < TAKEOVER_SECONDS
    end

    def settle_all(operations)
      obstacle = find_obstacle
      views = Hosts.inspect_all(@cloud, operations) unless obstacle
      restored_at = Reality.gaps(@cloud).map(&:last).max.to_i
      Command.parallel(operations) do |operation|
        progress = @progress[operation.key]
        previous = progress.decision
        progress.decision = obstacle ? Decision.new([], "It can't settle yet, because #{obstacle}.", true) : operation.decide(views[operation], restored_at)
        # A single look can fall between two commands of a script.
        settle(operation, progress) if progress.decision == previous && previous.steps.any?
      rescue Problem, SystemCallError => e
        progress.failure = "Settling it failed, and will be tried again: #{e.message}"
      end
    end

    def find_obstacle
      aborted = Command.run('/bin/bash', Activity::ABORT)
      aborted.success? ? Reality.unknown(@cloud) : aborted.reason
    end

    def settle(operation, progress)
      return if progress.attempted && now - progress.attempted < RETRY_SECONDS

      progress.attempted = now
      progress.failure = nil
      finished = progress.decision.steps.all? { |step| may_change?(operation) && run_step(operation, step) }
      spend_proof(operation) if finished
    end

    def run_step(operation, step)
      puts "#{operation}: settling #{operation.state}: #{step.to_s.tr('_', ' ')}"
      operation.public_send(step)
      true
    rescue Cloud::Silence
      # oned may still execute the call.
      spend_proof(operation)
      raise
    end

    # The operation is this oned's again, however long it then waits in a queue.
    def spend_proof(operation)
      Ledger.delete(operation) if Ledger.abandoned?(operation)
      @progress[operation.key] = Progress.new(now + QUEUE_SECONDS)
    end

    def may_change?(operation)
      return false if operation.reload.key != operation.key
      return false unless operation.idle?(Activity.new)
      return false if Ledger.answered?(operation)
      # A retry during a drain would hold the drain.
      return false if Activity.draining?

      holds_lease?
    end

    # Returns true if this pod holds the lease, and for the same term as before.
    def holds_lease?
      term = Lease.read_term
      return false unless term

      @term ||= term
      term == @term
    end

    def report(operations)
      entries = operations.filter_map do |operation|
        progress = @progress[operation.key]
        next unless progress.lost || progress.due <= now

        sentence = "An operation of #{operation} #{progress.lost ? 'was interrupted' : 'is stalled'} in the state #{operation.state}."
        advice = choose_advice(operation, progress)
        puts "#{sentence} #{advice}" if advice != progress.logged
        progress.logged = advice
        { kind: operation.kind, id: operation.id, hosts: operation.hosts, sentence: sentence, advice: advice, manual: manual?(progress) }
      end
      Report.write(entries)
    end

    def manual?(progress)
      return false unless progress.lost && progress.decision

      progress.decision.manual?
    end

    def choose_advice(operation, progress)
      return operation.decide_without_proof.advice unless progress.lost

      progress.decision&.advice || progress.failure || SETTLING
    end
  end
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  cloud = Cloud.new(Oned.new(port: 2633, timeout: 60), patience: 60)
  Program.run { Operations::Reconciler.new(cloud, Integer(ARGV[0]), takeover: ARGV[1] == '--takeover').run }
end
