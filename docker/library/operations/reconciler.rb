require_relative '../recovery/abandoned_migrations'
require_relative '../runtime/program'
require_relative '../runtime/reality'
require_relative 'app'
require_relative 'hosts'
require_relative 'image'
require_relative 'lease'
require_relative 'network'
require_relative 'report'
require_relative 'service'
require_relative 'vm'

module Operations
  # Finds interrupted operations, reports them, and settles them once their old work has ended. It stores nothing, so a kill only delays it.
  class Reconciler
    include Clock

    # Seconds between two passes, and the same once nothing has changed for a while.
    PERIOD = 5
    SLOW_PERIOD = 30
    # Seconds after which an operation that this oned started counts as interrupted. Until then, it may be in one of oned's queues.
    QUEUE_SECONDS = 90
    # Seconds before steps are repeated that failed or had no effect.
    RETRY_SECONDS = 60
    SETTLING = 'The front-end is settling it. Check again in a minute.'.freeze

    # An operation across passes: when it counts as interrupted, the last decision, and the time and failure of the last attempt.
    Progress = Struct.new(:due, :decision, :attempted, :failure, :logged)

    # @param cloud [Cloud]
    # @param elected_at [Integer] when this oned became the leader, in seconds since 1970
    # @param takeover [Boolean] true for the first run of this leader
    def initialize(cloud, elected_at, takeover:)
      @cloud = cloud
      @elected_at = elected_at
      @inheriting = @rollback_due = takeover
      @term = Lease.read_term
      @fenced_at = now + Lease.calculate_wait
      @changed_at = now
      @progress = {}
    end

    # Returns when no operation is interrupted.
    def run
      sleep(now - @changed_at < 10 * SLOW_PERIOD ? PERIOD : SLOW_PERIOD) until run_pass
    end

    # @return [Boolean] true if nothing is left to do
    def run_pass
      operations = track(find_candidates)
      report(operations)
      roll_back_migrations if @rollback_due
      settle_all(operations) if operations.any? && now >= @fenced_at
      @progress.empty? && !@rollback_due
    end

    private

    def roll_back_migrations
      migrations = Recovery::AbandonedMigrations.new(@cloud)
      @rollback_due = !Command.parallel(migrations.find_running) { |id| migrations.roll_back(id) }.all?
    end

    def find_candidates
      activity = Activity.new
      found = [Vm, Image, App, Network].select { |type| activity.tracks?(type::KIND) }.flat_map do |type|
        load_all(type, @cloud.select_ids(type::QUERY).select { |id| activity.idle?(type::KIND, id) })
      end
      activity = Activity.new
      found.select! { |operation| operation.idle?(activity) }
      return found unless activity.tracks?(Vm::KIND)

      vms = found.grep(Vm).map(&:id)
      found + load_all(Service, @cloud.select_ids(Service::QUERY)).select { |service| service.interrupted?(vms, activity, @elected_at) }
    end

    def load_all(type, ids)
      ids.filter_map do |id|
        type.new(@cloud, @cloud.show(type::RESOURCE, id)).then { |operation| operation if operation.state }
      rescue Cloud::Refusal => e
        raise unless e.missing?
      end
    end

    # Returns the candidates that count as interrupted.
    def track(candidates)
      @changed_at = now if candidates.map(&:key) != @progress.keys
      due = now + (@inheriting ? 0 : QUEUE_SECONDS)
      @inheriting = false
      @progress = candidates.to_h { |operation| [operation.key, @progress[operation.key] || Progress.new(due)] }
      candidates.select { |operation| @progress[operation.key].due <= now }
    end

    def settle_all(operations)
      obstacle = find_obstacle
      views = Hosts.inspect_all(@cloud, operations) unless obstacle
      restored_at = Reality.gaps(@cloud).map(&:last).max.to_i
      Command.parallel(operations) do |operation|
        progress = @progress[operation.key]
        previous = progress.decision
        progress.decision = obstacle ? Decision.new([], "It can't settle yet, because #{obstacle}.") : operation.decide(views[operation], restored_at)
        # A single look can fall between two commands of a script.
        settle(operation, progress) if progress.decision == previous && previous.steps.any?
      rescue Problem, SystemCallError => e
        progress.failure = "Settling it failed, and will be tried again: #{e.message}"
      end
      report(operations)
    end

    def find_obstacle
      aborted = Command.run('/bin/bash', Activity::ABORT)
      aborted.success? ? Reality.unknown(@cloud) : aborted.reason
    end

    def settle(operation, progress)
      return if progress.attempted && now - progress.attempted < RETRY_SECONDS

      progress.attempted = now
      progress.failure = nil
      progress.decision.steps.each do |step|
        break unless may_change?(operation)

        puts "#{operation}: settling #{operation.state}: #{step.to_s.tr('_', ' ')}"
        operation.public_send(step)
      end
    end

    # A retry during a drain would hold the drain.
    def may_change?(operation)
      operation.reload.key == operation.key && operation.idle?(Activity.new) &&
        !Activity.draining? && (term = Lease.read_term) && term == (@term ||= term)
    end

    def report(operations)
      entries = operations.map do |operation|
        progress = @progress[operation.key]
        sentence = "An operation of #{operation} was interrupted in the state #{operation.state}."
        advice = progress.decision&.advice || progress.failure || SETTLING
        puts "#{sentence} #{advice}" if advice != progress.logged
        progress.logged = advice
        { kind: operation.kind, id: operation.id, hosts: operation.hosts, sentence: sentence, advice: advice }
      end
      Report.write(entries)
    end
  end
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  cloud = Cloud.new(Oned.new(port: 2633, timeout: 60), patience: 60)
  Program.run { Operations::Reconciler.new(cloud, Integer(ARGV[0]), takeover: ARGV[1] == '--takeover').run }
end
