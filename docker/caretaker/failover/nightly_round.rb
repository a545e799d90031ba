require_relative '../vm-backup/round'
require_relative 'site'

module Failover
  # The scheduled VM backup during and after a planned failover. It continues the failover's chains, and backs up the VMs that stay as usual.
  class NightlyRound < VmBackup::Round
    private

    # The failover returns the VMs to their jobs itself.
    def release; end

    def wanted
      site = Site.new(@cloud)
      site.list_ready + super(site.record.moving)
    end
  end
end
