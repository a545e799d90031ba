require_relative '../runtime/clock'
require_relative 'raft_proxy'

module Raft
  # Adds Raft's pre-vote phase to oned. When heartbeats stop, it probes the other replicas and
  #
  # - starts an election early if the leader is down or has stepped down, and this replica can win;
  # - postpones the election while this replica can't win, because each futile attempt raises the term, and a higher term deposes
  #   the leader.
  #
  # A leader that accepts connections but answers slowly is left to oned's own election timeout, so load causes no early election.
  class Election
    include Clock

    # Seconds without a heartbeat after which the other replicas are probed. The leader sends one every 0.5 s.
    SUSPICION = 0.7
    # Seconds by which a replica lets each better candidate go first. An election takes 0.6 s if it has to wait for a lost replica.
    TURN = 1
    # Seconds between two attempts, and between two probes once the state has lasted for URGENT seconds.
    RETRY = 1
    URGENT = 3
    # Seconds after oned's start for which its election timer stays stopped unless a leader is heard, as in oned itself.
    WARM_UP = 15
    # Files whose existence means that this replica should not volunteer.
    DISQUALIFIERS = %w[leaving diverged unfit replaced].map { |name| "/run/one/raft/#{name}" }.freeze

    # @param members [Members]
    # @param proxy [RaftProxy]
    # @param control [Control]
    def initialize(members, proxy, control)
      @members = members
      @proxy = proxy
      @control = control
      @campaigned = @postponed = @led = -Float::INFINITY
    end

    # Takes one step. Never waits for another replica.
    # @param status [Status, nil] the local oned's status
    def update(status)
      # A solo oned, which creates the zone, takes no part in elections.
      track_role((status unless status&.state&.zero?))
      return if @leaderless.nil?

      @last_contact = [@proxy.heard, @proxy.voted, @leaderless].max
      hinted = @proxy.hinted > @last_contact || former_leader == @members.own
      return reset if !hinted && now - @last_contact < SUSPICION

      investigate(status)
    end

    # Whether this replica has just started an election, whose result should be noticed at once.
    # @return [Boolean]
    def campaigning?
      !@leading && now - @campaigned < RETRY
    end

    # Whether this replica has heard from no leader and reached no quorum for a while.
    # @return [Boolean]
    def isolated?
      !@isolated.nil? && now - @isolated > URGENT
    end

    private

    def track_role(status)
      # A leader that a higher term has deposed knows it before anybody else.
      @control.announce_step_down if @leading && status&.follows?
      @leading = status&.leads?
      @led = now if @leading
      track_start(status)
      track_leaderless(status)
    end

    # @leaderless is the time since which oned has answered without leading.
    def track_leaderless(status)
      if status && !@leading
        @leaderless ||= now
      else
        @leaderless = nil
        reset
      end
    end

    def track_start(status)
      return @started = @released = nil if status.nil?

      @started ||= now
      return if @released
      return unless warmed_up?

      @control.release_hold
      @released = true
    end

    def warmed_up?
      @leading || @proxy.heard > @started || now - @started > WARM_UP
    end

    def reset
      @suspected = @electable = @isolated = @leader_answers = nil
    end

    def investigate(status)
      probes = probe_peers
      answers = probes.transform_values { |probe| probe&.status }.compact
      @leader_answers = current_leader_among?(answers, status)
      track_isolation(answers)
      if @leader_answers
        @electable = nil
      elsif !can_win?(status, answers)
        hold_back(status)
      elsif may_campaign?(status, probes)
        campaign(status, answers)
      end
    end

    def current_leader_among?(answers, status)
      answers.values.any? { |peer| peer.leads? && peer.term >= status.term }
    end

    def track_isolation(answers)
      if answers.size < @members.needed
        @isolated ||= now
      else
        @isolated = nil
      end
    end

    def may_campaign?(status, probes)
      status.follows? && leader_gone?(probes) && DISQUALIFIERS.none? { |file| File.exist?(file) }
    end

    # Only probes that began after the last sign of a leader count.
    def probe_peers
      if @suspected.nil? || @suspected < [@last_contact, @proxy.hinted].max
        reset
        @suspected = now
        @members.peers.refresh(0)
      else
        @members.peers.refresh(now - @suspected < URGENT && !@leader_answers ? 0.4 : RETRY)
      end
      @members.peers.probes_since(@suspected)
    end

    def can_win?(status, answers)
      answers.values.count { |peer| (log_position(peer) <=> log_position(status)) <= 0 } >= @members.needed
    end

    # The first probes get a moment to finish, and a candidate gets the time to finish its round.
    def hold_back(status)
      @electable = nil
      return if now - @suspected < (status.follows? ? 0.3 : TURN) || now - @postponed < 0.4

      @postponed = now
      @control.postpone_election(status.term)
    end

    def former_leader
      return @proxy.leader if @proxy.heard > @led

      @members.own if now - @led < URGENT
    end

    # The other followers deny their votes for ALIVE seconds after a heartbeat, unless its sender has stepped down.
    def leader_gone?(probes)
      return false unless probes.values.all? { |probe| probe&.status || probe&.down }

      former_leader == @members.own || probes[former_leader]&.status || now - @last_contact > RaftProxy::ALIVE
    end

    def campaign(status, answers)
      turns = count_turns(status, answers)
      yield_once(status) if turns.positive?
      @electable ||= now
      return if now - @electable < TURN * turns || now - [@campaigned, @proxy.voted].max < RETRY

      @campaigned = now
      @electable = nil
      # Replicas that are several terms ahead would reject the request as outdated.
      term = answers.values.map(&:term).max
      @control.postpone_election(term) if term > status.term + 1
      warn "raft: no leader in term #{status.term}: starting an election"
      warn 'raft: oned ignored the request for an election, so failover waits for the election timeout' unless @control.start_election
    end

    # oned's own timer must not interrupt a better candidate. It remains the fallback, so it is restarted only once.
    def yield_once(status)
      @control.postpone_election(status.term) if @yielded != @last_contact
      @yielded = @last_contact
    end

    # The former leader goes last: it may be about to stop. The half turn avoids a tie with a replica that doesn't know who led.
    def count_turns(status, answers)
      rivals = answers.except(former_leader)
      return rivals.count { |_, peer| (log_position(peer) <=> log_position(status)) >= 0 }.clamp(0, 1) + 0.5 if former_leader == @members.own

      own = rank(@members.own, status)
      rivals.count { |ordinal, peer| (rank(ordinal, peer) <=> own).positive? }
    end

    # The longest log wins, then the next ordinal after the former leader's. A rollout has already restarted that replica, and oned
    # asks for votes in the order of the ordinals, so it waits least for the lost leader.
    def rank(ordinal, status)
      [*log_position(status), -((ordinal - (former_leader || -1) - 1) % (@members.others.size + 1))]
    end

    def log_position(status)
      [status.last_term, status.index]
    end
  end
end
