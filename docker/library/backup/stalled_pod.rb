require 'time'
require_relative '../runtime/node_failure'

module Backup
  # Decides whether the pod of a backup Job can still run.
  class StalledPod
    # Enough for a volume to be provisioned, and for a kubelet to accept a pod.
    SCHEDULING_SECONDS = 60
    # Enough to pull the image, and to detach a volume from a failed node, which Kubernetes does after 6 minutes.
    STARTING_SECONDS = 600

    # @param pod [Hash] a Pod of the Kubernetes API
    # @param time [Time] the current time
    def initialize(pod, time)
      @pod = pod
      @time = time
      @age = time - Time.iso8601(pod.dig('metadata', 'creationTimestamp'))
      @status = pod.fetch('status', {})
    end

    # @return [String, nil] the name of the Job that owns the pod
    def job
      @pod.dig('metadata', 'ownerReferences').to_a.find { |owner| owner['kind'] == 'Job' }&.fetch('name')
    end

    # @return [String] the name of the pod's container, which is its entrypoint command
    def container
      @pod.dig('spec', 'containers', 0, 'name')
    end

    # @return [Boolean] whether the pod waits for the scheduler or for its kubelet
    def pending?
      @status['phase'] == 'Pending' && !@status.key?('startTime') && @age <= SCHEDULING_SECONDS
    end

    # @return [Boolean] whether the pod is assigned to a node that has failed
    def node_down?
      return false if node.nil?
      return false unless %w[Pending Running].include?(@status['phase'])

      NodeFailure.affects?(@pod, @time) || ignored_by_kubelet?
    end

    # @return [String, nil] why the pod can't run, or nil if it runs, has ended or may still start
    def reason
      return "node #{node} of the pod isn't responding. The next backup runs on another node if its volume allows that." if node_down?
      return unless @status['phase'] == 'Pending'

      node.nil? ? describe_unscheduled : describe_not_started
    end

    private

    def ignored_by_kubelet?
      !@status.key?('startTime') && @age > SCHEDULING_SECONDS
    end

    def node
      @pod.dig('spec', 'nodeName')
    end

    def describe_unscheduled
      return if @age <= SCHEDULING_SECONDS

      condition = @status['conditions'].to_a.find { |each| each['type'] == 'PodScheduled' }.to_h
      "the pod can't be scheduled (#{condition['message'] || 'the scheduler gives no reason'}). " \
        'If the backup volume is local to a node that is down or cordoned, bring that node back or change backup.repository.'
    end

    def describe_not_started
      return if @age <= STARTING_SECONDS

      waiting = @status.dig('containerStatuses', 0, 'state', 'waiting').to_h
      "the pod hasn't started on node #{node} within #{STARTING_SECONDS / 60} minutes (#{waiting['message'] || waiting['reason']}). " \
        'Check whether the node can pull the image and mount the backup volume.'
    end
  end
end
