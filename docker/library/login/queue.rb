module OpenNebula
  # Decides which logins run, wait or are refused. It isn't thread-safe.
  class LoginQueue
    Login = Struct.new(:request, :has_account, :start, :arrival)

    # More than the gates of the API, Sunstone and OneFlow admit with unknown credentials, and within the reserve of edge/capacity.sh.
    MAX_PENDING = 200
    # After so many failures in a row, the directory is down or the logins are a stranger's.
    FAILURE_STREAK = 8
    # With the running logins below UNKNOWN_REQUESTS in edge/gate.sh, so that other clients still get through a gate.
    MAX_WAITING_WHILE_FAILING = 24
    # After 90 seconds, oned reports a wrong password.
    MAX_WAIT_SECONDS = 75

    def initialize(max_running)
      @max_running = max_running
      @running = []
      @waiting = []
      @failures = 0
    end

    # The block starts the login.
    def add(request, has_account:, &start)
      @failures = 0 if @running.empty?
      @waiting << Login.new(request, has_account, start, read_clock)
    end

    # Ignores a request that isn't running.
    def finish(request, success:)
      @failures = success ? 0 : @failures + 1 if @running.delete(request)
    end

    # Returns the logins to start, and those to refuse.
    def advance
      deadline = read_clock - MAX_WAIT_SECONDS
      refused, @waiting = @waiting.partition { |login| login.arrival < deadline }
      started = @waiting.shift(@max_running - @running.size)
      @running.concat(started.map(&:request))
      limit = @failures < FAILURE_STREAK ? [MAX_PENDING - @running.size, 0].max : MAX_WAITING_WHILE_FAILING
      refused << @waiting.delete_at(@waiting.rindex { |login| !login.has_account } || -1) while @waiting.size > limit
      [started, refused]
    end

    private

    def read_clock
      Process.clock_gettime(Process::CLOCK_MONOTONIC)
    end
  end
end
