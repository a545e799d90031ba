require 'fileutils'

module Drivers
  # Runs on hosts, inside the network drivers. `clean` deletes a bridge that has no guest's port, with its transparent proxy. A starting or
  # arriving VM has no port yet, so its `pre` claims the bridge until its own `clean`. Both hold the driver's lock meanwhile.
  module BridgeClaims
    DIRECTORY = '/run/one/bridge-claims'.freeze
    # A VM that fails to start may never get a `clean` on this host.
    EXPIRY_SECONDS = 3600

    # @param nic [Hash]
    def create_bridge(nic)
      claim_bridge(nic[:bridge]) if File.basename($PROGRAM_NAME) == 'pre'
      super
    end

    # @return [Hash{String => Array<String>}] the ports of each bridge, and for `clean` also the claims of other VMs
    def list_bridges
      return super unless File.basename($PROGRAM_NAME) == 'clean'

      claims = list_other_claims
      super.to_h { |bridge, ports| [bridge, ports + claims.select { |claim| claim.split('.', 2).last == bridge }] }
    end

    private

    # Also deletes this VM's claims, and expired ones.
    def list_other_claims
      ended, claims = Dir.glob('*.*', base: DIRECTORY).partition do |claim|
        claim.to_i == @vm['ID'].to_i || Time.now - File.mtime("#{DIRECTORY}/#{claim}") > EXPIRY_SECONDS
      end
      FileUtils.rm_f(ended.map { |claim| "#{DIRECTORY}/#{claim}" })
      claims
    rescue Errno::ENOENT
      # The `clean` of another network driver has deleted a claim.
      retry
    end

    def claim_bridge(bridge)
      FileUtils.mkdir_p(DIRECTORY)
      FileUtils.touch("#{DIRECTORY}/#{@vm['ID'].to_i}.#{File.basename(bridge.to_s)}")
    rescue SystemCallError => e
      warn "Failed to claim the bridge #{bridge}, so a VM that stops now can delete it: #{e.message}. Make /run/one writable for oneadmin."
    end
  end
end
