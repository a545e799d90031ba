require_relative '../runtime/cloud'

module SiteRestore
  # Tells an outage of oned from the failure of one VM. An outage ends the run, which the Job then repeats.
  module Outage
    def self.cause_of?(error)
      error.is_a?(Cloud::Silence) || (error.is_a?(Cloud::Refusal) && error.leaderless?)
    end
  end
end
