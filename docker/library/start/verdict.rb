require 'json'
require_relative '../runtime/node_failure'
require_relative 'pod'

module Start
  # The state of the front-end: "ready"; "failed" if another try can't help; "stuck" if it seldom helps; "cutover" during a migration; "draining"; or "waiting". The message says
  # why.
  class Verdict
    # The StatefulSet, its pods, and the messages with which the cluster refuses pods, as the Kubernetes API has them. BEGUN is the
    # time of the update.
    def initialize(given)
      @set, @refusals, @begun = given.fetch('set'), given.fetch('refusals'), given['begun'].to_s
      @spec, @status = @set.fetch('spec'), @set.fetch('status', {})
      @stranded = given.fetch('pods').find { |pod| NodeFailure.affects?(pod) }
      @draining = given.fetch('pods').find { |pod| draining?(pod) }
      present = given.fetch('pods').reject { |pod| pod.dig('metadata', 'deletionTimestamp') }
      declared = present.select { |pod| pod.dig('metadata', 'labels', 'controller-revision-hash') == @status['updateRevision'] }
      @pods, @outdated = declared.map { |pod| Pod.new(pod) }, present - declared
    end

    def to_h
      state, message = found
      { state: state, message: message }
    end

    private

    def found
      return ['ready', ''] if ready?
      return ['waiting', "the StatefulSet controller hasn't observed the change yet"] unless seen?

      first('failed') { |pod| pod.failure(@begun) } || node_failure || first('stuck', &:obstacle) || refusal || unreplaced ||
        hold || drain || first('cutover', &:cutover) || first('waiting', &:delay) ||
        ['waiting', "#{@status['updatedReplicas'].to_i} of #{@spec['replicas']} pods are up to date"]
    end

    # The first sentence that the block has for a pod.
    def first(state, &block)
      message = @pods.lazy.filter_map(&block).first
      message && [state, message]
    end

    def node_failure
      return unless @stranded

      ['stuck', "#{@stranded.dig('metadata', 'name')} is unavailable: node #{@stranded.dig('spec', 'nodeName')} is NotReady. " \
                'The rollout continues when the node is back; run `up` again then. ' \
                'If the node is gone for good, follow "Replace a failed node" in the manual.']
    end

    # https://github.com/kubernetes/kubernetes/issues/137409. With several replicas, the component replaces such pods itself.
    def unreplaced
      return unless @spec['replicas'] == 1 && @outdated.any? && @spec.dig('updateStrategy', 'type') == 'RollingUpdate'

      name, namespace = @outdated.first['metadata'].values_at('name', 'namespace')
      ['stuck', "Kubernetes doesn't replace the outdated pod #{name}, which versions 1.35.0 to 1.35.3 fail to do if a pod isn't ready. " \
                "Run `kubectl -n #{namespace} delete pod #{name}`, then `up` again."]
    end

    def draining?(pod)
      pod.dig('metadata', 'deletionTimestamp') &&
        pod.dig('status', 'containerStatuses').to_a.any? { |container| container['name'] == 'oned' && container.dig('state', 'running') }
    end

    def drain
      @draining && ['draining', "#{@draining.dig('metadata', 'name')} stops once the running operations have finished"]
    end

    def hold
      first('waiting', &:hold)
    end

    def refusal
      ['stuck', "Kubernetes rejected the pod: #{@refusals.last}"] if @pods.size < @spec['replicas'] && @refusals.any?
    end

    def seen?
      @status['observedGeneration'].to_i >= @set.dig('metadata', 'generation')
    end

    # Pulumi has the same rule.
    def ready?
      counts = [@status['replicas'], @status['readyReplicas'], @status['updatedReplicas'] || @status['currentReplicas']]
      seen? && @status['currentRevision'] == @status['updateRevision'] && counts.all?(@spec['replicas'])
    end
  end
end
