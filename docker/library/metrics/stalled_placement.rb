require_relative '../runtime/cloud'
require_relative '../scheduler/health'

module Metrics
  # VMs that are pending while the scheduler completes no rounds. Only the leader has any.
  class StalledPlacement
    # @param oned [Oned]
    def initialize(oned)
      @cloud = Cloud.new(oned)
    end

    # @param metrics [Exposition]
    def measure(metrics)
      metrics.gauge('placement_stalled_vms', 'Pending VMs while placement has stopped', Scheduler::Health.list_stalled_vms(@cloud).size)
    end
  end
end
