require_relative '../operations/report'
require_relative 'rule'

module Check
  # The interrupted operations that the reconciler hasn't settled.
  class Interruptions < Rule
    def findings
      Operations::Report.read.map do |entry|
        vm = @picture.machines[entry[:id]] if %w[vm backup].include?(entry[:kind])
        find('interrupted', vm, *entry.values_at(:hosts, :sentence, :advice), object: "#{entry[:kind]}-#{entry[:id]}")
      end
    end
  end
end
