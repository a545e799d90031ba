require 'fileutils'
require_relative 'cluster'

module Raft
  # Finds out that Kubernetes has deleted this pod. After a deletion by force, the pod runs on while its node's kubelet
  # doesn't answer. Its oned would keep leading, but the Service can't reach it any more. So oned ends, and leaves the
  # data volume to the new pod.
  class ReplacedPod
    FILE = '/run/one/raft/replaced'.freeze
    # Seconds until the next question after a failed one.
    PAUSE = 1

    def initialize(members, cluster)
      @pod = members.pod(members.own)
      @cluster = cluster
      @uid = ENV.fetch('OPENNEBULA_POD_UID')
    end

    def start
      Thread.new { follow until replaced? }
    end

    def replaced?
      File.exist?(FILE)
    end

    # Until the pod is deleted, or the connection ends.
    def follow
      found = @cluster.pod(@pod)
      return leave unless own?(found)

      @cluster.changes(@pod, found) { |kind, pod| return leave if kind == 'DELETED' || !own?(pod) }
    rescue Cluster::Refused
      sleep PAUSE
    end

    private

    def own?(pod)
      pod&.dig('metadata', 'uid') == @uid
    end

    def leave
      warn 'raft: this pod was deleted: stopping oned'
      FileUtils.mkdir_p(File.dirname(FILE))
      FileUtils.touch(FILE)
    end
  end
end
