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

    def initialize(members, cluster)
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
        @heard = now if majority?(status)
      elsif status || now - @answered > 1
        @heard = -Float::INFINITY
        @term = nil
      end
      @term = status.term if elected
      @commit = status&.commit
      show(now - @heard < PATIENCE && !File.exist?(OLDER))
      clear(@members.others) if elected && @label
    end

    def drop
      show(false)
    end

    # Stops the roles that run beside the leader, but keeps the Service's traffic, which a follower forwards.
    def stop_side_roles
      FileUtils.rm_f(FILE)
    end

    private

    # True if enough other pods answer, asked once per second. The leader of a later term is the right one.
    def majority?(status)
      return false if now - @asked < 1

      @asked = now
      @others = @members.statuses
      answers = @others.values.compact
      later = answers.any? { |each| each.leads? && each.term > status.term }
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
