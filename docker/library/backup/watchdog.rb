require 'json'
require 'time'
require_relative '../runtime/kubernetes'
require_relative '../runtime/role'
require_relative 'stalled_pod'

module Backup
  # Fails the backup Jobs whose pods can't run, and records the reason. Kubernetes has no timeout for a pending pod, so
  # such a Job would block its CronJob silently for hours.
  class Watchdog
    REPORTER = 'opennebula-backup'.freeze
    MERGE = 'application/merge-patch+json'.freeze
    # By the container of a Job: its key in the result ConfigMap, the field for the error, and the field for the time.
    RESULTS = {
      'backup' => %w[backup error failed],
      'backup-verify' => %w[backup verifyError],
      'backup-datastores' => %w[datastores error failed]
    }.freeze

    # @param cluster [Kubernetes]
    # @param result [String] name of the result ConfigMap
    def initialize(cluster, namespace:, front_end:, result:)
      @cluster = cluster
      @namespace = namespace
      @front_end = front_end
      @result = result
      @failed = []
    end

    # Checks the pods until each of them runs, has ended or has been reported.
    def run
      sleep 5 while check
    end

    # Checks the pods once.
    #
    # @return [Boolean] whether a pod is still pending, and may turn out to be stalled
    def check
      pods = list_pods.map { |pod| StalledPod.new(pod, Time.now) }.select { |pod| pod.job && !@failed.include?(pod.job) }
      stalled, others = pods.partition(&:reason)
      stalled.each { |pod| fail_job(pod) }
      others.any?(&:pending?)
    end

    private

    def list_pods
      query = URI.encode_www_form(labelSelector: "app.kubernetes.io/instance=#{@front_end},app.kubernetes.io/component=backup")
      request('GET', "/api/v1/namespaces/#{@namespace}/pods?#{query}").fetch('items')
    end

    def fail_job(pod)
      @failed << pod.job
      path = "/apis/batch/v1/namespaces/#{@namespace}/jobs/#{pod.job}"
      # The pod of a deleted Job stays until its node is back.
      job = request('GET', path) or return
      Role.say("Job #{pod.job} failed: #{pod.reason}")
      write_result(pod)
      write_event(job, pod.reason)
      # From Kubernetes 1.31 on, a Job only fails once its pod has stopped, which a failed node never confirms.
      return request('DELETE', "#{path}?propagationPolicy=Background") if pod.node_down?

      request('PATCH', path, { spec: { activeDeadlineSeconds: 1 } }, MERGE)
    end

    def write_result(pod)
      return unless RESULTS.key?(pod.container)

      key, error, time = RESULTS[pod.container]
      path = "/api/v1/namespaces/#{@namespace}/configmaps/#{@result}"
      previous = JSON.parse(request('GET', path).to_h.dig('data', key) || '{}')
      result = previous.merge(error => pod.reason)
      result[time] = Time.now.utc.iso8601 if time
      request('PATCH', "#{path}?fieldManager=#{REPORTER}", { data: { key => JSON.generate(result) } }, MERGE)
    end

    def write_event(job, message)
      time = Time.now.utc.iso8601
      event = { metadata: { generateName: "#{@front_end}-backup-" }, type: 'Warning', reason: 'BackupFailed', message: message[0, 1000],
                involvedObject: { apiVersion: 'batch/v1', kind: 'Job' }.merge(job['metadata'].slice('name', 'namespace', 'uid')),
                source: { component: REPORTER }, firstTimestamp: time, lastTimestamp: time, count: 1 }
      request('POST', "/api/v1/namespaces/#{@namespace}/events", event, 'application/json')
    end

    def request(method, path, body = nil, type = nil)
      response = @cluster.call(method, path, body && JSON.generate(body), type, seconds: 30)
      response && JSON.parse(response)
    rescue Kubernetes::Refused => e
      raise Problem, "failed to check the backup Jobs: #{e.message}"
    end
  end
end

if $PROGRAM_NAME == __FILE__
  namespace, front_end, result = ENV.values_at('OPENNEBULA_NAMESPACE', 'OPENNEBULA_STATEFULSET', 'OPENNEBULA_RESULT_CONFIGMAP')
  Role.run { Backup::Watchdog.new(Kubernetes.new, namespace: namespace, front_end: front_end, result: result).run }
end
