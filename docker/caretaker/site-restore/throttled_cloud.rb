require_relative '../runtime/cloud'

module SiteRestore
  # OpenNebula's API for a restore's many threads. A connection that an overloaded oned drops would end the run and discard the copies in progress.
  class ThrottledCloud < Cloud
    MAX_CALLS = 6
    MAX_ATTEMPTS = 3
    QUERY = /\.info/

    def initialize(oned, patience: 0)
      super
      @calls = SizedQueue.new(MAX_CALLS)
    end

    # Repeats a call that got no response only if it is `idempotent`, because oned may have executed the call.
    def call(method, *values, idempotent: QUERY.match?(method))
      attempts = 0
      begin
        throttle { super(method, *values) }
      rescue Silence
        raise unless idempotent && (attempts += 1) < MAX_ATTEMPTS

        sleep PAUSE
        retry
      end
    end

    private

    def throttle
      @calls << true
      begin
        yield
      ensure
        @calls.pop
      end
    end
  end
end
