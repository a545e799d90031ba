require_relative 'database'

module Raft
  # The status of a local leader whose API is saturated, or too slow on a starved node. oned stops leading only by raising its term, which it stores.
  module StoredStatus
    QUERY = <<~SQL.freeze
      SELECT log_index, term FROM logdb ORDER BY log_index DESC LIMIT 1;
      SELECT log_index FROM logdb WHERE applied + 0 = 1 ORDER BY log_index DESC LIMIT 1;
      SELECT body FROM system_attributes WHERE name = 'RAFT_STATE';
    SQL
    ANSWER = /^(\d+)[|\t](\d+)\n(\d+)\n.*<TERM>(?:<!\[CDATA\[)?(\d+)/m

    # @param last [Status, nil] the last status that this oned has given
    # @return [Status, nil] nil unless it led then, and is still in that term
    def self.read(last)
      return unless last&.leads?

      output, succeeded = Database.ask(QUERY)
      index, last_term, applied, term = ANSWER.match(output)&.captures&.map(&:to_i)
      Status.new(last.state, term, index, [applied, last.commit].max, last_term) if succeeded && term == last.term
    end
  end
end
