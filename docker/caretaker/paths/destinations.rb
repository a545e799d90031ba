require_relative '../confinement/grant'
require_relative 'survey'

module Paths
  # Tests the other direction of SSH: that hosts accept the certificate with which a migration's source logs in.
  module Destinations
    # ssh allows 256 principals in a certificate.
    BATCH = 200
    # The front-end otherwise logs in only with its own key.
    SSH_SETTINGS = %w[IdentitiesOnly=no IdentityFile=none ForwardAgent=no].freeze

    # Changes the outcome for each host that refuses the certificate.
    # @param results [Array<Result>] of a survey
    def self.check(results)
      return if Confinement::Grant.forwarding?

      results.select { |result| result.path.kind == 'ssh' && result.ok? }.each_slice(BATCH) do |batch|
        Confinement::Grant.open do |grant|
          grant.allow_hosts(batch.map(&:host))
          Command.parallel(batch, at_once: Survey::AT_ONCE) { |result| log_in(result, grant) }
        end
      end
    end

    def self.log_in(result, grant)
      Confinement::Grant.prepare_destination(result.host)
      login = Command.ssh(result.host, 'true', tries: 1, settings: ["IdentityAgent=#{grant.socket}", *SSH_SETTINGS])
      result.outcome = 'uncertified' if login.refused?
    rescue Problem
      result.outcome = 'uncertified'
    end
    private_class_method :log_in
  end
end
