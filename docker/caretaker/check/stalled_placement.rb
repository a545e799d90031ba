require_relative '../scheduler/health'
require_relative 'finding'

module Check
  # VMs that are pending while the scheduler completes no rounds.
  class StalledPlacement
    # @param cloud [Cloud]
    def initialize(cloud)
      @cloud = cloud
    end

    # @return [Array<Finding>]
    def findings
      count = Scheduler::Health.list_stalled_vms(@cloud).size
      return [] if count.zero?

      sentence = "VM placement has stopped, while #{count == 1 ? '1 VM is' : "#{count} VMs are"} pending. #{Scheduler::Health.read_obstacle}"
      pod = ENV.fetch('OPENNEBULA_POD', 'of the leader')
      advice = "Read the log of the container oned. If it shows no cause, delete the pod #{pod} with `kubectl delete pod`."
      [Finding.new(kind: 'placement-stopped', hosts: [], sentence: sentence, advice: advice)]
    end
  end
end
