require 'json'
require_relative '../runtime/cause'

module Start
  # A pod of the front-end, as the Kubernetes API describes it: why it doesn't start, or isn't ready.
  class Pod
    # Lines that oned logs while it starts and stops.
    PROGRESS = /\A[A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d [\d:]{8} \d{4} \[Z\d+\]\[[A-Za-z]+\]\[[DI]\]/.freeze
    # Kubernetes keeps only 2 KiB of the log. The settings that oned logs first may fill them, and the next line is then cut.
    SETTING = /\A(?:[A-Z][A-Z\d_]*=.*|-+)\z/.freeze
    CUT = /\A[A-Z][a-z]{0,2}(?: [A-Z][a-z]{2}(?: [ \d]\d[\d: ]*)?(?: \[[^:]*)?)?\z/.freeze
    MIGRATION = /\Amigration-\h{16}\z/.freeze
    # Why a container doesn't start, a row each. cli/lib/kubernetes/pods.ts reads the same table, and says what its columns mean.
    RULES = JSON.parse(File.read("#{__dir__}/unready.json")).freeze

    def initialize(object)
      @name, @status = object.dig('metadata', 'name'), object.fetch('status', {})
      @restores = object.dig('spec', 'initContainers').to_a.flat_map { |each| each['env'].to_a }.find { |each| each['name'] == 'OPENNEBULA_BACKUP_HOST' }
      @awaited = object.dig('metadata', 'annotations', 'opennebula-kubernetes/rollout-waits-for')
    end

    # A sentence if another try can't help. What ended before BEGUN may be corrected, so it counts when it happens again.
    def failure(begun)
      found = containers.find { |each| is?('failed', each) && (ended(each)['finishedAt'] || begun) >= begun }
      found && "#{@name} failed to start: #{reason(found)}"
    end

    # A sentence if another try seldom helps.
    def obstacle
      waiting = containers.find { |each| is?('stuck', each) }&.dig('state', 'waiting')
      waiting && "#{@name} failed to start: #{waiting['reason']}: #{waiting['message'] || 'the node reports no details'}"
    end

    # Describes why the pod holds the rollout; nil if it doesn't. See raft/rollout_hold.rb.
    def hold
      @awaited && "the rollout waits for #{@awaited}, which doesn't respond: restarting the next pod would cost quorum"
    end

    # Describes why the pod of a migration waits in its restore; nil if it doesn't. See migration/cutover.sh.
    def cutover
      return unless MIGRATION.match?(@restores.to_h['value'].to_s) && first.any? { |each| each['name'] == 'restore' && each.dig('state', 'running') }

      "#{@name} starts only after the old front-end has stopped. Run `npx opennebula-kubernetes migrate cutover`."
    end

    # A sentence if it isn't ready yet.
    def delay
      place = @status['conditions'].to_a.find { |each| each['type'] == 'PodScheduled' && each['status'] == 'False' }
      return "#{@name} isn't scheduled: #{place['message'] || place['reason']}" if place
      return if containers.empty?

      found = containers.find { |each| ended(each) }
      waiting = containers.filter_map { |each| each.dig('state', 'waiting', 'message') }.first
      "#{@name} isn't ready: #{found ? reason(found) : waiting || containers.map { |each| each['name'] }.join(', ')}"
    end

    private

    # Those that aren't ready, in the order of their start.
    def containers
      @containers ||= [*first, *@status['containerStatuses']].reject { |each| each['ready'] }
    end

    def first
      @status['initContainerStatuses'] || []
    end

    # How it ended last, if that was a failure.
    def ended(container)
      found = container.dig('state', 'terminated') || container.dig('lastState', 'terminated')
      found unless found.nil? || found['exitCode'].zero?
    end

    def is?(state, container)
      code, reason = ended(container).to_h.fetch('exitCode', 0), container.dig('state', 'waiting', 'reason')
      RULES.any? do |rule|
        rule['state'] == state && (!rule['first'] || first.include?(container) || container['name'] == 'oned') &&
          (rule['codes'] || [code]).include?(code) && !rule['passing'].to_a.include?(code) &&
          container['restartCount'].to_i >= rule['restarts'].to_i && (rule['waiting'] || [reason]).include?(reason) &&
          rule['busy'].to_a.none? { |text| container.dig('state', 'waiting', 'message')&.include?(text) }
      end
    end

    def reason(container)
      last = ended(container)
      return 'the container ran out of memory. Increase its resources in services' if last['reason'] == 'OOMKilled'

      Cause.of(telling(last['message'].to_s)) || "the container exited with code #{last['exitCode']}. Check its log for the cause"
    end

    # The log without the lines that explain nothing, unless there are only those of a normal end.
    def telling(log)
      lines = log.lines(chomp: true).grep(/\S/)
      rest = lines.grep_v(Regexp.union(PROGRESS, SETTING, CUT))
      (rest.empty? && lines.none?(SETTING) ? lines : rest).join("\n")
    end
  end
end
