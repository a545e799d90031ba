require_relative '../runtime/clock'
require_relative '../runtime/command'
require_relative 'fencing_holds'
require_relative 'fencing_limit'
require_relative 'fencing_record'
require_relative 'proofs'

module Recovery
  # Decides whether an unresponsive host may be powered off, and whether its VMs may fail over. It only ever postpones:
  # the confirmation that a host is off, which prevents split-brain, comes from Proofs.
  class FencingPolicy
    include Clock

    # Fencing or failover has to wait, for the reason in the message.
    class Postponed < Later; end

    HOLDS_ATTRIBUTE = 'FENCING_HOLDS'.freeze
    RETRY_SECONDS = 20
    PUBLISH_SECONDS = 5
    BOOT_WITNESSES = 8
    # A booting host accepts connections some time before SSH logins work.
    BOOT_CHECK_SECONDS = 30
    SSH_TIMEOUT_SECONDS = 5
    REASONS = {
      FencingHolds::GAP => 'it was already unresponsive when monitoring resumed',
      FencingHolds::OUTAGE => 'several hosts became unresponsive together, as in a network or power outage',
      FencingHolds::POWER_CUT => 'other hosts have just booted, as after a power cut'
    }.freeze

    # @param cloud [Cloud]
    # @param powers [Hash{String => Power}] fencing devices by host name
    # @param handover [Hash] what FencingHolds#publish last printed, or an empty hash
    # @param news [News]
    # @yieldparam work [Proc] to be run in the background
    def initialize(cloud, powers, handover, news, &background)
      @powers = powers
      @news = news
      @background = background
      @holds = FencingHolds.new(age: handover['age'])
      @holds.restore(handover.fetch('hosts', {}))
      @record = FencingRecord.new(cloud, HOLDS_ATTRIBUTE)
      @limit = FencingLimit.new(cloud)
    end

    # Reads what previous watchers have stored, once. Must succeed before any other call.
    def load
      return if @loaded

      @limit.load
      @holds.restore(@record.load)
      @loaded = true
    end

    # @param watched [Array<Host>] the hosts in service
    # @param silent [Hash{String => Float}] since when each unresponsive host has been so
    # @param busy [Array<String>] the hosts that are being fenced or recovered
    def observe(watched, silent, busy)
      @hosts = watched.to_h { |host| [host.name, host] }
      @holds.observe(@hosts.keys, silent.slice(*@hosts.keys))
      @limit.host_count = watched.size
      @limit.release(@hosts.keys - silent.keys - busy)
      publish unless watched.empty?
      save_in_background
    end

    # Whether the VMs of a host wait even if it is confirmed to be off.
    # @param host [Host]
    def failover_postponed?(host)
      active_hold(host) == FencingHolds::POWER_CUT
    end

    # Finds out whether the outage that involves this host was a power cut, unless that is known.
    # @param host [Host]
    def classify_outage(host)
      return unless active_hold(host)

      # The check of another host's recovery counts for all.
      sleep 0.05 while @checking_boots
      check_boots if @holds.boot_check_due?
    end

    # @param host [Host]
    # @return [Postponed, nil] why the host must not be powered off now
    def postponement(host)
      kind = active_hold(host)
      if kind
        grace = FencingHolds::GRACE_SECONDS.fetch(kind)
        Postponed.new("fencing is postponed because #{REASONS.fetch(kind)}; the host has #{grace} s to return", RETRY_SECONDS)
      elsif !@limit.allow?(host.name)
        limit_reached
      end
    end

    # Runs the block, which powers the host off, and counts that against the limit.
    # @param host [Host]
    # @raise [Postponed] instead, if the host is held or the limit is reached
    def fence(host)
      postponed = postponement(host)
      raise postponed if postponed
      raise limit_reached unless @limit.reserve(host.name)

      yield
    rescue Postponed
      raise
    rescue Problem
      # A fencing device that rejects every order must not use up the limit of the other hosts.
      @limit.release([host.name]) if @powers.fetch(host.name).says_on?
      raise
    end

    private

    def active_hold(host)
      @holds.active_kind(host.name, @powers[host.name]&.powered_at)
    end

    def limit_reached
      text = "fencing is postponed because the limit of #{@limit.maximum} hosts per #{FencingLimit::PERIOD_SECONDS} s is reached"
      Postponed.new(text, RETRY_SECONDS)
    end

    def check_boots
      @checking_boots = true
      uptimes = within(BOOT_CHECK_SECONDS, every: 2) do
        witnesses = @hosts.values_at(*@holds.boot_witnesses).compact.sample(BOOT_WITNESSES)
        found = Command.parallel(witnesses) { |host| host.uptime(tries: 1, silence: SSH_TIMEOUT_SECONDS) }.compact
        found if witnesses.empty? || found.any?
      end
      @holds.finish_boot_check(uptimes || [])
    ensure
      @checking_boots = false
    end

    def publish
      kinds = @holds.kinds
      return if kinds == @published && now - @published_at < PUBLISH_SECONDS

      @holds.publish
      @published = kinds
      @published_at = now
    end

    # The next watcher detects a gap by itself.
    def lasting_holds
      @holds.kinds.reject { |_, kind| kind == FencingHolds::GAP }
    end

    # Without quorum, a write blocks for seconds, and the hosts must be observed meanwhile.
    def save_in_background
      return if @saving&.alive?
      return if @record.stored?(lasting_holds) && @limit.saved?

      @saving = @background.call(proc { save })
    end

    def save
      @record.save { lasting_holds } unless @record.stored?(lasting_holds)
      @limit.save unless @limit.saved?
      @news.forget(:fencing_state)
    rescue Problem => e
      @news.say(:fencing_state, "the fencing state can't be stored in OpenNebula, retrying: #{e.message}")
      sleep PUBLISH_SECONDS
    end
  end
end
