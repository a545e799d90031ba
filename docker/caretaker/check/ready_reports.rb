require_relative '../operations/guests'
require_relative '../operations/service'
require_relative 'rule'

module Check
  # OneFlow services that wait for a READY report which is overdue. OneFlow waits without a timeout. A guest may also be only slow, so
  # these are warnings.
  class ReadyReports
    SHOWN = 10

    # @param cloud [Cloud]
    # @param machines [Hash{Integer => Machine}]
    def initialize(cloud, machines)
      @cloud = cloud
      @machines = machines
    end

    # @return [Array<String>]
    def list_warnings
      warnings = @cloud.select_ids(Operations::Service::QUERY).filter_map { |id| describe(id) }
      warnings.size > SHOWN ? [*warnings.first(SHOWN), "#{warnings.size - SHOWN} more services wait for a READY report."] : warnings
    rescue Problem => e
      ["The OneFlow services couldn't be checked: #{e.message}."]
    end

    private

    def describe(id)
      overdue = Operations::Service.new(@cloud, @cloud.show('document', id)).list_gated_vms.select { |vm| overdue?(@machines[vm]) }
      return if overdue.empty?

      "Service #{id} waits for the READY report of VM #{overdue.first(SHOWN).join(', ')}, which may be lost. Reboot the guest, so that it " \
        "reports again. Or, if it is ready, run `echo READY=YES | #{Rule::ONE} onevm update #{overdue.first} --append`."
    rescue Cloud::Refusal => e
      raise unless e.missing?
    end

    def overdue?(machine)
      machine&.running? && machine.attribute('READY').strip != 'YES' && Time.now.to_i - machine.since > Operations::Guests::BOOT_SECONDS
    end
  end
end
