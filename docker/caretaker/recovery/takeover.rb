require_relative '../failover/hold'
require_relative '../runtime/clock'
require_relative 'news'

module Recovery
  # Applies the results of the recovery pod's checks for a second site's failover notice. After a power outage, VMs restart only after the first result.
  class Takeover
    include Clock

    # The bucket may be unreachable for long, and an ordinary outage must end without it.
    TIMEOUT_SECONDS = 300

    # @param expected [Boolean] whether the recovery pod checks for notices
    def initialize(oned, expected:)
      @cloud = Cloud.new(oned)
      @deadline = now + TIMEOUT_SECONDS if expected
      @results = Queue.new
    end

    # @param text [String] the notice, or an empty string if there is none
    def receive(text)
      @results << text
    end

    # Never returns. After an error, the next result repeats the attempt.
    def apply_notices
      loop do
        text = @results.pop
        @deadline = Float::INFINITY if Failover::Notice.valid?(text)
        News.new.tell('SiteFailedOver', Failover::Hold::MESSAGE) if Failover::Hold.apply(@cloud, text)
        @deadline = nil
      end
    end

    def restarts_allowed?
      (@deadline.nil? || now > @deadline) && FailoverRecord.read(@cloud).state != FailoverRecord::HELD
    end
  end
end
