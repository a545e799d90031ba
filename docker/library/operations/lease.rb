require 'fileutils'

module Operations
  # The leader's right to run driver actions. It lasts from the last heartbeat that a quorum accepted, which precedes any later election.
  module Lease
    FILE = '/run/one/raft/lease'.freeze
    MEMBERS = '/run/one/members'.freeze
    SECONDS = 20
    # Seconds in which a driver notices the end of the lease and kills its scripts.
    MARGIN = 5

    class << self
      # Renews or revokes the lease. The raft container calls this after each poll of oned.
      # @param status [Raft::Status, nil] nil if oned didn't answer, as happens to a busy leader
      # @yieldparam term [Integer]
      # @yieldreturn [Float, nil] the monotonic time of the last heartbeat that a quorum accepted in this term
      def update(status)
        if status
          @term = status.leads? ? status.term : nil
        end
        confirmed = @term && yield(@term)
        return FileUtils.rm_f(FILE) unless confirmed

        File.write("#{FILE}.new", "#{@term} #{confirmed}\n")
        File.rename("#{FILE}.new", FILE)
      end

      # @return [Integer, nil] the Raft term for which this pod holds the lease. A single replica always holds it, for term 0.
      def read_term
        return 0 unless File.exist?(MEMBERS)

        term, confirmed = File.read(FILE).split
        Integer(term) if Process.clock_gettime(Process::CLOCK_MONOTONIC) - Float(confirmed) < SECONDS
      rescue Errno::ENOENT
        nil
      end

      # @return [Integer] seconds after an election until the previous leader's drivers have stopped. A single replica has the volume's lock instead.
      def calculate_wait
        File.exist?(MEMBERS) ? SECONDS + MARGIN : 0
      end
    end
  end
end
