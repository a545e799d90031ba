require_relative '../admission/machine'
require_relative 'rule'

module Check
  # VMs that the drivers would refuse to start again.
  class Refusals < Rule
    # @param picture [Picture]
    # @param cloud [Cloud]
    def initialize(picture, cloud)
      super(picture, nil)
      @cloud = cloud
      @cache = {}
    end

    # @return [Array<Finding>]
    def findings
      @picture.each_settled.filter_map do |vm|
        next if vm.ended?

        machine = Admission::Machine.new(@cloud, vm.element, @cache)
        machine.check
        machine.check_privileges
        nil
      rescue Admission::Unassigned
        # The rules for images and leases report that.
        nil
      rescue Admission::Refusal => e
        find('refused-attribute', vm, [], "#{vm.name} can't start again.", e.message)
      end
    end
  end
end
