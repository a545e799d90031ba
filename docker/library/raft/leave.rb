require_relative '../runtime/clock'
require_relative 'cluster'
require_relative 'database_epoch'
require_relative 'status'

module Raft
  # Decides when a pod that is asked to stop may do so. If `replicas` becomes 1, a minority of the pods stops, so that each commit
  # needs the first pod. The rest can still elect a leader, and stay until the first pod has all log records.
  class Leave
    include Clock

    FOLDER = '/run/one/raft'.freeze
    COMPLETE = "#{DatabaseEpoch::MARKER}-complete".freeze
    # On the other pods' volumes: the epoch whose database the first pod goes on with. Theirs is soon old.
    HANDED = "#{DatabaseEpoch::MARKER}-handed".freeze
    # A pod on a failed node never stops, so another follower then takes its place. The preStop hook `leave` times out after 110 s.
    MINORITY_TIMEOUT_SECONDS = 60

    def initialize(members, cluster, epoch, proxy)
      @members = members
      @cluster = cluster
      @epoch = epoch
      @proxy = proxy
    end

    # Called all the time: a leader that stops together with the others may have lost the majority at its first step.
    def notice(status)
      @led = status.term if status&.leads?
    end

    def asked?
      File.exist?("#{FOLDER}/leaving") && !left?
    end

    # True from the permission to stop until the next oned starts.
    def left?
      File.exist?("#{FOLDER}/left")
    end

    def step(status)
      shrinking = shrinks?
      return unless !shrinking || may_leave?(status)

      File.write(HANDED, @epoch.current) if shrinking && !@members.own.zero?
      warn 'raft: this pod is stopping'
      File.write("#{FOLDER}/left.new", status&.leads? && !shrinking ? 'as leader' : 'at leisure')
      File.rename("#{FOLDER}/left.new", "#{FOLDER}/left")
    rescue Cluster::Refused => e
      warn "raft: #{e.message}"
    end

    private

    # A StatefulSet that is being deleted keeps its number of replicas.
    def shrinks?
      @cluster.replicas == 1
    end

    def may_leave?(status)
      return (seeded? && count_stopped == @members.others.size && note) || (status && has_all?(status)) if @members.own.zero?
      return true if @cluster.record['alone'] == @epoch.current
      return false if status.nil?

      status.leads? ? first_needed? && first_has_all? : (stops_first? && first_in_term?(status)) || never_led?
    end

    # True for the minority that stops before the handover: the followers with the highest ordinals.
    def stops_first?
      return false if first_needed?

      @deadline ||= now + MINORITY_TIMEOUT_SECONDS
      followers = [*1..@members.others.size] - [@proxy.leader]
      followers.max(@members.needed).include?(@members.own) || now > @deadline
    end

    # A first pod that missed an election may still believe that it leads, and would go on alone once the followers have stopped.
    # A saturated leader answers no status call, but it still replicates.
    def first_in_term?(status)
      statuses = @members.statuses
      statuses[0] && statuses[0].term >= status.term && (statuses.values.compact.any?(&:leads?) || @proxy.hears_leader?)
    end

    # Without a leader there was no write, so the database that the first pod has made is still the newest one.
    def never_led?
      @cluster.record['led'] != @epoch.current
    end

    def seeded?
      File.exist?(DatabaseEpoch::MARKER) && File.read(DatabaseEpoch::MARKER).split == ['seed', @epoch.current] && never_led?
    end

    # True once no majority is left without the first pod.
    def first_needed?
      count_stopped >= @members.needed
    end

    def count_stopped
      (@members.others - [0]).count { |each| @cluster.stopped?(@members.pod(each)) }
    end

    # The leader's view of the first pod, which it notes in the ConfigMap. It compares logs, not commits, because a write in flight
    # may have no quorum. Its own status must be newer than the others' stop, or it could miss their last commit.
    def first_has_all?
      status = Status.of('127.0.0.1')
      first = @members.statuses[0]
      return false unless status&.leads? && first&.follows? && first.term == status.term
      return false unless first.last_term == status.last_term && first.index >= status.index

      @cluster.record.update('complete' => "#{@epoch.current} #{status.index}")
      true
    end

    # The first pod's own view, which it notes on its volume.
    def has_all?(status)
      (noted?(status) || only_leader?(status)) && note
    end

    # The ConfigMap comes first: should this pod be lost, the others mustn't lead with what they have.
    def note
      @cluster.record.update('alone' => @epoch.current)
      File.write("#{COMPLETE}.new", @epoch.current)
      File.rename("#{COMPLETE}.new", COMPLETE)
      true
    end

    def noted?(status)
      epoch, index = @cluster.record['complete'].to_s.split
      epoch == @epoch.current && status.index >= index.to_i
    end

    # A leader has every committed record. With a majority stopped, no other one was elected in this term.
    def only_leader?(status)
      @led == status.term && first_needed? && Status.of('127.0.0.1')&.term == status.term
    end
  end
end
