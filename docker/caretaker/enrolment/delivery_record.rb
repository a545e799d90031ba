require_relative 'kept'

module Enrolment
  # The digests of what each host has received. Shell scripts run this file to change the record.
  class DeliveryRecord < Kept
    NAME = 'synced'.freeze
    FILE = "#{FOLDER}/#{NAME}".freeze
    # The digests of the files that have `tproxy` and `monitorAddress`.
    ADDRESS_KEYS = %w[network monitor].freeze

    def initialize
      super(NAME)
    end

    def lacks_addresses?(id)
      of(id).values_at(*ADDRESS_KEYS).include?(nil)
    end

    # Makes the next delivery send one item to all hosts again, or every item if `key` is nil.
    def forget(key = nil)
      return if @hosts.empty?

      @hosts = key ? @hosts.transform_values { |digests| digests.except(key) } : {}
      # An enrollment may be writing the usual temporary file.
      File.write("#{FILE}.forget.new", JSON.generate(@hosts))
      File.rename("#{FILE}.forget.new", FILE)
    end
  end
end

if $PROGRAM_NAME == __FILE__
  command, key = ARGV
  abort 'usage: delivery_record.rb forget [network | monitor]' unless command == 'forget' && [nil, *Enrolment::DeliveryRecord::ADDRESS_KEYS].include?(key)
  Enrolment::DeliveryRecord.new.forget(key)
end
