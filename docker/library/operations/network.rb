require_relative '../runtime/states'
require_relative 'operation'

module Operations
  # An interrupted creation or deletion of a virtual network.
  class Network < Operation
    KIND = 'network'.freeze
    RESOURCE = 'vn'.freeze
    # oned repeats the query in its answer, where the end of a CDATA section would break the XML.
    QUERY = "network_pool WHERE body LIKE '%<STATE><![CDATA[2]%' OR body LIKE '%<STATE><![CDATA[3]%'".freeze

    def state = { '2' => 'LOCK_CREATE', '3' => 'LOCK_DELETE' }[read('STATE')]
    def decide(*) = plan(:fail_operation)
    def fail_operation = @cloud.call('vn.recover', id, RecoverOperation::FAILURE)
  end
end
