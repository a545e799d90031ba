require_relative '../runtime/clock'

module Monitoring
  # The reports of one type from one host. Each channel has its own budget, so what guests put into one type can't use up that of another.
  class Channel
    include Clock

    MAX_CLOCK_OFFSET_SECONDS = 60
    # After this time, a message's date is no longer valid.
    NONCE_SECONDS = 2 * MAX_CLOCK_OFFSET_SECONDS
    # More than the budget admits in that time.
    MAX_NONCES = 2048
    # Two probes send MONITOR_VM, and no result of a command replaces that of another VM.
    UNORDERED = %w[MONITOR_VM EXEC_VM].freeze

    # A report costs time, and is accepted while the channel's unpaid costs are below this.
    CREDIT_SECONDS = 30
    # What a channel can sustain in a second, if it uses nothing else. A VM in a report is a database write in oned or onemonitord.
    RATES = { reports: 10, bytes: 1024 * 1024, vms: 1000, cpu_seconds: 0.05 }.freeze

    attr_reader :type

    def initialize(type)
      @type = type
      @nonces = {}
      @newest = 0
      @paid_at = now
    end

    # Records an authenticated header. Returns the reason for dropping its message, or nil.
    def register(header)
      @nonces.shift while @nonces.any? && @nonces.first.last < now
      return :replayed if @nonces.key?(header.nonce)
      return :rate_limited if @nonces.size >= MAX_NONCES

      @nonces[header.nonce] = now + NONCE_SECONDS
      return :stale if superseded?(header.time)

      @newest = header.time
      nil
    end

    def credit?
      @paid_at - now < CREDIT_SECONDS
    end

    # Charges amounts of the resources in RATES. The costs of a large report are paid off before the next one.
    def charge(**amounts)
      @paid_at = [@paid_at, now].max + amounts.sum { |resource, amount| amount.fdiv(RATES.fetch(resource)) }
    end

    # Runs the block, and charges a report and the CPU time, which the size of a report doesn't predict.
    def meter
      started = read_cpu_time
      yield
    ensure
      charge(reports: 1, cpu_seconds: read_cpu_time - started)
    end

    private

    # A report from the future supersedes nothing: the host's clock may have been corrected since.
    def superseded?(time)
      !UNORDERED.include?(type) && time < @newest && @newest <= Time.now.to_r
    end

    def read_cpu_time
      Process.clock_gettime(Process::CLOCK_THREAD_CPUTIME_ID)
    end
  end
end
