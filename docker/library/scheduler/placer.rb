require_relative '../runtime/cloud'

module Scheduler
  # Runs the program that applies the placement policy, by default OpenNebula's `rank`.
  class Placer
    # `networks` has the selected network of each NIC.
    Action = Struct.new(:vm, :host, :datastore, :networks)
    # `reasons` says for each VM without an action why it has none.
    Plan = Struct.new(:actions, :reasons)

    # Seconds after which a placer that prints nothing is stopped.
    SILENCE = 300

    # @param program [String]
    def initialize(program)
      @program = program
    end

    # @param request [String] see Inventory#build_request
    # @return [Plan]
    def plan(request)
      result = Command.run(@program, input: [request].pack('m0'), silence: SILENCE)
      raise Problem, "#{@program} failed: #{result.reason}" unless result.success?

      # `rank` first prints each character that it skips in a VM's expressions, such as a single quote.
      actions = Nokogiri::XML(result.out.b.sub(/\A[^<]*/n, ''), &:strict).xpath('/PLAN/ACTION').map { |action| parse_action(action) }
      # A VM's last line is the most specific.
      Plan.new(actions, result.err.scan(/^ERROR: +(\d+) +(\S.*)/).to_h.transform_keys(&:to_i))
    end

    private

    def parse_action(action)
      networks = action.xpath('NIC').to_h { |nic| read_ids(nic, 'NIC_ID', 'NETWORK_ID') }
      vm, host, datastore = read_ids(action, 'VM_ID', 'HOST_ID', 'DS_ID')
      Action.new(vm, host, datastore, networks)
    end

    def read_ids(element, *names) = names.map { |name| Integer(element.at_xpath(name).text) }
  end
end
