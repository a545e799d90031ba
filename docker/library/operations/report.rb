require 'json'

module Operations
  # The leader's list of interrupted operations, which `check`, `status` and the metrics read.
  module Report
    FILE = '/run/one/interrupted.json'.freeze
    KINDS = %w[vm backup image app network service].freeze

    # @return [Array<Hash>] each operation's `kind`, `id`, `hosts`, `sentence` and `advice`, and `manual` if only an operator can settle it
    def self.read
      JSON.parse(File.read(FILE), symbolize_names: true)
    rescue Errno::ENOENT
      []
    end

    # @param entries [Array<Hash>]
    def self.write(entries)
      File.write("#{FILE}.new", JSON.generate(entries))
      File.rename("#{FILE}.new", FILE)
    end
  end
end
