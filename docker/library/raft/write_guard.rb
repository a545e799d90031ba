require_relative '../runtime/clock'
require_relative 'abandoned_calls'
require_relative 'cluster'
require_relative 'disk_health'
require_relative 'status'

module Raft
  # Detects a leader that can't commit writes, and makes it step down when that releases them.
  #
  # A write in oned holds its pool's or object's lock and waits, without a timeout, until a quorum has acknowledged exactly its log
  # index (LogDB::replicate). A later commit doesn't wake it. If a follower gets the record in another way, as a restarting replica
  # does (catch-up.sh), the acknowledgement never comes, and the lock is held until oned stops leading.
  class WriteGuard
    include Clock

    # Seconds without a commit or an answer from a quorum after which the quorum counts as lost.
    QUORUM_TIMEOUT = 4
    # Seconds for which a record may stay uncommitted although a quorum answers.
    STALL_TIMEOUT = 5
    # Seconds for the other followers to commit what a reset has skipped. The replica that asked for the reset waits for 3 s.
    RESET_TIMEOUT = 2.5
    # Exists once Kubernetes has asked this pod to stop.
    LEAVING_FILE = '/run/one/raft/leaving'.freeze

    # @return [Symbol, nil] :no_quorum or :commit_stalled while the leader can't commit writes
    attr_reader :problem

    # @param members [Members]
    # @param cluster [Cluster]
    # @param control [Control]
    # @param abandoned_calls [AbandonedCalls]
    def initialize(members, cluster, control, abandoned_calls = AbandonedCalls.new)
      @members = members
      @cluster = cluster
      @control = control
      @abandoned_calls = abandoned_calls
    end

    # Takes one step.
    # @param status [Status, nil] the local oned's status
    def update(status)
      return @term = @problem = nil unless status&.leads?

      track_progress(status)
      followers = track_quorum(status)
      @problem = find_problem
      cause = find_cause(status, followers)
      step_down(status, cause) if cause
    end

    # Makes sure that `one.zone.resetserver` has left no write waiting. The reset skips all records for one follower, whose oned isn't
    # running yet, so the uncommitted ones need a quorum without it.
    def verify_reset
      status = Status.of('127.0.0.1')
      return unless status&.leads?
      return if status.commit >= status.index
      return if within(RESET_TIMEOUT, every: 0.05) { settled_since?(status) }
      # Under load the other followers may need longer, but they are working through the records.
      return if committed_since?(status)

      step_down(status, "record #{status.index} was waiting for a replica that has restarted")
    end

    private

    # Whether the records that were waiting are committed, or a new term has released their writes.
    def settled_since?(earlier)
      current = Status.of('127.0.0.1')
      return false unless current

      current.term != earlier.term || current.commit >= earlier.index
    end

    def committed_since?(earlier)
      current = Status.of('127.0.0.1')
      current && current.commit > earlier.commit
    end

    def track_progress(status)
      @confirmed = @progressed = now if status.term != @term || status.commit > @commit
      @progressed = now if status.commit >= status.index
      @term = status.term
      @commit = status.commit
    end

    # Returns the statuses of the replicas that take part in this term.
    def track_quorum(status)
      # LeaderLabel usually keeps the probes fresh.
      @members.peers.refresh(1.5)
      followers = @members.peers.probes_since.values.compact.select { |probe| probe.status&.term == status.term }
      @confirmed = [@confirmed, *followers.map(&:started).max(@members.needed).last].max if followers.size >= @members.needed
      followers.map(&:status)
    end

    def find_problem
      return :no_quorum if now - @confirmed > QUORUM_TIMEOUT

      :commit_stalled if now - @progressed > STALL_TIMEOUT
    end

    # An election doesn't help followers that are still receiving records: the next leader would search for their position again.
    def find_cause(status, followers)
      return 'the quorum was lost with a write in flight' if @problem == :no_quorum && status.commit < status.index
      return "record #{status.index} reached a quorum but was not committed" if @problem == :commit_stalled && replicated?(status, followers)

      'several API calls have been hanging since their clients disconnected' if @problem.nil? && @abandoned_calls.hanging?
    end

    def replicated?(status, followers)
      followers.count { |peer| [peer.last_term, peer.index] == [status.last_term, status.index] } >= @members.needed
    end

    def step_down(status, cause)
      return if scaling_to_one?

      stepped_down = @control.step_down(status) || stop_saturated(cause)
      return unless stepped_down

      message = "The leader stepped down to release blocked writes: #{cause}."
      warn "raft: #{message}"
      Thread.new { report(message) }
    end

    # Waiting writes can hold all of oned's connections, so that it never gets the call to step down. Its log is on the volume.
    def stop_saturated(cause)
      Status.fetch('127.0.0.1')
      false
    rescue Oned::Silent => e
      e.cause.is_a?(Timeout::Error) && File.write(DiskHealth::FILE, cause)
    end

    # Leave needs this leader, and the remaining replicas may be too few to elect another. The Kubernetes API may be slow, or lost
    # with the quorum, but a leader that is asked to stop stays only on a scale-down.
    def scaling_to_one?
      return true if File.exist?(LEAVING_FILE)

      request = Thread.new do
        @cluster.replicas == 1
      rescue Cluster::Refused
        false
      end
      request.join(1)&.value
    end

    def report(message)
      @cluster.event(@members.pod(@members.own), 'WritesBlocked', message)
    end
  end
end
