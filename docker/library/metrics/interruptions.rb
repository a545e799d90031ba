require_relative '../operations/report'

module Metrics
  # The interrupted operations that haven't settled. Only the leader has any.
  class Interruptions
    # @param metrics [Exposition]
    def measure(metrics)
      counts = Operations::Report.read.map { |entry| entry[:kind] }.tally
      Operations::Report::KINDS.each do |kind|
        metrics.gauge('interrupted_operations', 'Interrupted operations that have not settled, by kind', counts.fetch(kind, 0), kind: kind)
      end
    end
  end
end
