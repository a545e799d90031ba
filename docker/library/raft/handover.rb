require_relative '../runtime/clock'
require_relative 'cluster'
require_relative 'status'

module Raft
  # Transfers the leadership before the leader's pod stops. The pod keeps its label and forwards calls, as every follower does, until
  # the Service has moved to its successor. Clients only notice the election itself.
  class Handover
    include Clock

    # Seconds to wait for a moment without writes. An API call writes several records, and should not be cut in between.
    QUIET_TIMEOUT = 1
    # Seconds in which a successor is usually elected. Postponing this replica's election would make it forget that leader.
    USUAL_ELECTION = 0.5
    # Seconds to wait for a successor.
    SUCCESSOR_TIMEOUT = 8
    # Seconds for kube-proxy and load balancers to apply the new endpoints.
    PROPAGATION = 2

    # @param members [Members]
    # @param cluster [Cluster]
    # @param control [Control]
    def initialize(members, cluster, control)
      @members = members
      @cluster = cluster
      @control = control
    end

    # Hands over if this replica leads and the others have a quorum without it. Returns when the pod may stop.
    # @param status [Status, nil] the local oned's status
    def perform(status)
      return unless status&.leads? && possible?(status)

      wait_for_quiet
      return unless @control.step_down(status)

      sleep USUAL_ELECTION
      successor = within(SUCCESSOR_TIMEOUT, every: 0.3) { find_successor }
      return warn "raft: no other replica took over within #{SUCCESSOR_TIMEOUT} s" if successor.nil?

      warn "raft: handed the leadership over to #{@members.pod(successor)}"
      sleep PROPAGATION
    rescue Cluster::Refused => e
      warn "raft: the leadership handover was cut short: #{e.message}"
    end

    private

    # On a scale-down to one replica, Leave needs this leader until the first pod has all records.
    def possible?(status)
      @cluster.replicas != 1 && @members.statuses.values.count { |peer| peer&.follows? && peer.term == status.term } > @members.needed
    end

    def wait_for_quiet
      previous = nil
      within(QUIET_TIMEOUT, every: 0.03) do
        current = Status.of('127.0.0.1')
        quiet = current && current == previous && current.commit >= current.index
        previous = current
        quiet
      end
    end

    def find_successor
      own = Status.of('127.0.0.1')
      # This replica must not win the election.
      @control.postpone_election(own.term) if own&.follows? && @members.statuses.values.none? { |peer| peer&.leads? }
      @members.others.find { |ordinal| @cluster.labelled?(@members.pod(ordinal)) }
    end
  end
end
