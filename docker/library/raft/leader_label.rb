require 'fileutils'
require_relative '../runtime/clock'

module Raft
  # Marks the pod that leads: by its label, which the Service selects, and by a file, which the roles that run only beside
  # the leader wait for. An oned that has lost the majority still says that it leads, so the other pods are asked as well.
  class LeaderLabel
    include Clock

    # /run/one/leader links to it. The containers of the daemons mount only its directory.
    FILE = '/run/one/public/leader'.freeze
    # Seconds for which a leader may be without an answer of the majority, or of its own oned.
    PATIENCE = 3
    REPEAT = 5
    # Exists while the leader's database is older than the cloud.
    OLDER = '/run/one/raft/older'.freeze

    def initialize(members, cluster, followers)
      @followers = followers
      @members = members
      @cluster = cluster
      @others = {}
      @heard = @labelled = @asked = @since = @cleared = -Float::INFINITY
      @answered = now
    end

    def update(status)
      @answered = now if status
      elected = status&.leads? && status.term != @term
      if elected
        # A majority has just voted for it. To ask a lost pod would delay the label.
        @since = @heard = now
      elsif status&.leads?
        # A commit needs a majority too, and proves it when the others are too busy to answer in time.
        @heard = now if @commit && status.commit > @commit
        # So do accepted heartbeats, which need no write. Without the label, no write arrives.
        @heard = [@heard, *@followers.find_confirmation(status.term, @members.needed)].max unless find_successor(status)
        @heard = now if majority?(status)
      elsif status || now - @answered > 1
        @heard = -Float::INFINITY
        @term = nil
      end
      @term = status.term if elected
      @commit = status&.commit
      reason = find_reason(status) if now - @heard >= PATIENCE || File.exist?(OLDER)
      explain(reason) if status&.leads? || @label
      show(reason.nil?)
      clear(@members.others) if elected && @label
    end

    def drop(reason)
      explain(reason) if @label
      show(false)
    end

    # Stops the roles that run beside the leader, but keeps the Service's traffic, which a follower forwards.
    def stop_side_roles
      FileUtils.rm_f(FILE)
    end

    private

    def find_reason(status)
      return 'its database is older than the cloud, and is being corrected' if File.exist?(OLDER)
      return "its oned doesn't answer" if status.nil?
      return "its oned doesn't lead in term #{status.term}" unless status.leads?

      later = find_successor(status)
      return "#{@members.pod(later)} leads in a later term" if later

      silent = @members.others.reject { |ordinal| @others[ordinal] }.map { |ordinal| @members.pod(ordinal) }
      "no quorum has confirmed term #{status.term} for #{PATIENCE} s. No answer from: #{silent.join(', ')}"
    end

    def find_successor(status)
      @others.find { |_, each| each&.leads? && each.term > status.term }&.first
    end

    def explain(reason)
      say("withholding the leader label: #{reason}") if reason && reason != @reason
      @reason = reason
    end

    # True if enough other pods answer, asked once per second. The leader of a later term is the right one.
    def majority?(status)
      return false if now - @asked < 1

      @asked = now
      @others = @members.statuses
      answers = @others.values.compact
      later = find_successor(status)
      @heard = -Float::INFINITY if later
      return false if later || answers.size < @members.needed

      rest = @others.reject { |_, each| each&.leads? }.keys
      clear(rest) if @label && (now - @since < 2 * REPEAT || now - @cleared > REPEAT)
      true
    end

    def show(leads)
      leads ? FileUtils.touch(FILE) : FileUtils.rm_f(FILE)
      return if leads == @label && (!leads || now - @labelled < REPEAT)

      @cluster.label(@members.pod(@members.own), leads)
      say(leads ? 'this pod is the leader' : 'this pod is not the leader') if leads != @label
      @label = leads
      @labelled = now
    rescue Cluster::Refused => e
      say("failed to set the leader label: #{e.message}") if e.message != @refused
      @refused = e.message
    end

    # A pod on a lost node can't remove its own label.
    def clear(ordinals)
      @cleared = now
      ordinals.each do |ordinal|
        pod = @members.pod(ordinal)
        @cluster.label(pod, false) if @cluster.labelled?(pod)
      end
    rescue Cluster::Refused => e
      say("failed to remove the leader label from another pod: #{e.message}")
    end

    def say(text)
      warn "raft: #{text}"
    end
  end
end
