require 'fileutils'
require_relative '../runtime/clock'
require_relative 'disk_health'
require_relative 'status'

module Raft
  # Finds out whether this pod could lead next: its oned answers, and has accepted about all log records that the leader
  # sends. Only then it counts as ready, since a new leader takes no call before another pod has its whole log. A follower
  # that gets nothing or gains nothing for a minute joins the zone again, and copies what it lacks.
  class Replication
    include Clock

    CAUGHT_UP = '/run/one/raft/caught-up'.freeze
    # Number of records that a new leader sends in less than a second.
    FEW = 20
    # Seconds between two checks, while it catches up and later, and for which it may be sent nothing.
    PERIOD = 1
    REPEAT = 5
    PATIENCE = 60

    def initialize(members, proxy)
      @members = members
      @proxy = proxy
      @looked = @since = now
    end

    # False if oned has to end.
    def update(status)
      @proxy.forget if status.nil?
      return begin_again(status&.leads?) unless status&.follows?

      others = statuses || (return true)
      leader = others.select(&:leads?).max_by(&:term)
      # Without a leader, what was found last still counts.
      note(@proxy.same(leader.term) + FEW >= leader.index) if leader
      @closest = nil unless (is_behind = behind?(status, others))
      @since = now if !is_behind || advancing?(status, leader)
      @index = status.index
      now - @since < PATIENCE || give_up
    end

    private

    # Status of the other pods that lead or follow, nil while there is no new answer: a lost pod doesn't delay the label
    # of a new leader.
    def statuses
      if @question.nil? && now - @looked >= (File.exist?(CAUGHT_UP) ? REPEAT : PERIOD)
        @looked = now
        @question = Thread.new { @members.statuses.values.compact.select(&:takes_part?) }
      end
      return if @question.nil? || @question.alive?

      @question.value.tap { @question = nil }
    end

    # Under load, a follower is always a few records behind. Further behind, it must come closer than it has been since it fell back.
    def advancing?(status, leader)
      gap = leader.index - status.index
      is_closer = gap <= FEW || @closest.nil? || gap < @closest
      @closest = (gap if gap > FEW) if is_closer
      status.index != @index && is_closer
    end

    def begin_again(leads)
      note(leads)
      @index = @closest = nil
      @since = now
      true
    end

    def note(caught_up)
      caught_up ? FileUtils.touch(CAUGHT_UP) : FileUtils.rm_f(CAUGHT_UP)
    end

    def give_up
      warn "raft: this replica isn't catching up after log record #{@index}: rejoining the zone"
      File.write(DiskHealth::FILE, 'behind')
      begin_again(false)
      false
    end

    # Only if the others are a majority, and go on without this pod.
    def behind?(status, others)
      others.size > @members.needed && others.any? { |each| each.leads? && each.index > status.index }
    end
  end
end
