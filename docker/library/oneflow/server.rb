require_relative 'promptness'
require_relative 'resumption'

# Runs OneFlow so that it does only what oned allows its caller, or in the background the service's owner. A service is a document
# that its owner can rewrite, so the IDs in it can be those of anyone's VMs.
module Oneflow
  SERVER = '/usr/lib/one/oneflow/oneflow-server.rb'.freeze

  # OneFlow's background work names no user, which means serveradmin.
  module Pool
    def get(id, user = nil, &block)
      return super if user || block.nil?

      owner = get(id).uname
      owner ? super(id, owner, &block) : OpenNebula::Error.new("Failed to read service #{id}", OpenNebula::Error::ENO_EXISTS)
    end
  end

  # Any VM can name a service in its template, and OneFlow would take its state for that of a role.
  module Events
    def initialize(*)
      OpenNebula::ServicePool.prepend(Pool)
      ServiceAutoScaler.prepend(Scaling)
      EventManager.prepend(Promptness::Events)
      OpenNebula::VirtualMachine.prepend(Promptness::Actions)
      super
    end

    private

    %i[error_wd_cb running_wd_cb].each do |callback|
      define_method(callback) do |user, id, role, node|
        service = @srv_pool.get(id)
        super(user, id, role, node) if node == [] || (service.uname && service.roles[role]&.nodes_ids&.include?(node))
      end
    end
  end

  # The autoscaler has every VM's attributes, and writes those that a policy names into the service.
  module Scaling
    private

    def apply_scaling_policies(service, *)
      owner = @cloud_auth.client(service.uname)
      nodes = service.roles.values.reject { |role| Array(role.elasticity_policies).empty? }.flat_map(&:nodes_ids)
      refusal = nodes.lazy.map { |id| owner.call('vm.info', id.to_i) }.find { |result| OpenNebula.is_error?(result) }
      refusal ? Log.error('AE', "Skipping the policies of service #{service.id}: #{refusal.message}") : super
    end
  end

  # OneFlow answers 204 to these actions even if oned has refused them.
  module Templates
    %i[chown chmod_octet rename update update_raw].each do |action|
      define_method(action) do |*arguments|
        result = super(*arguments)
        throw :halt, [result.errno == OpenNebula::Error::EAUTHORIZATION ? 401 : 500, result.message] if OpenNebula.is_error?(result)
        result
      end
    end
  end

  # Decides who may change a service. OneFlow scales and recovers a service as its owner for anyone who may use it.
  module Access
    class << self
      # Returns oned's error unless the client may send the request. `path` follows the service's ID.
      def find_refusal(client, id, path, request)
        refusal = check_manage(client, 'document', id)
        refusal unless refusal && vm_action?(path, request) && manages_vms?(client, id, path[%r{\A/role/([^/]+)/}, 1])
      end

      private

      # A chmod that changes nothing needs MANAGE.
      def check_manage(client, kind, id)
        result = client.call("#{kind}.chmod", id.to_i, *[-1] * 9)
        result if OpenNebula.is_error?(result)
      end

      # These requests change only the VMs' scheduled actions, as the caller.
      def vm_action?(path, request)
        return path.match?(%r{\A/(role/[^/]+/action|(role/[^/]+/)?sched_action/\d+)\z}) unless path == '/action'

        action = JSON.parse(request.body.read).dig('action', 'perform')
        request.body.rewind
        # On a service, `release` deploys the roles that are on hold.
        action != 'release' && OpenNebula::Role::SCHEDULE_ACTIONS.include?(action)
      end

      # OneFlow would report success even if oned refused every VM.
      def manages_vms?(client, id, role_name)
        service = OpenNebula::Service.new_with_id(id.to_i, client)
        return false if OpenNebula.is_error?(service.info)

        roles = role_name ? service.roles.slice(role_name) : service.roles
        roles.values.flat_map(&:nodes_ids).none? { |vm| check_manage(client, 'vm', vm) }
      end
    end
  end

  # The server adds the rest, and starts its threads while it loads.
  class ::ServiceLCM
    prepend Events
    prepend Resumption
  end
end

# Sinatra starts at the exit of the program that has defined the routes.
$PROGRAM_NAME = Oneflow::SERVER
load Oneflow::SERVER

if defined?(Sinatra)
  OpenNebula::ServiceTemplate.prepend(Oneflow::Templates)

  before %r{/service/([^/]+)(/.*)?} do |id, path|
    next if request.get? || request.head?

    refusal = Oneflow::Access.find_refusal(settings.cloud_auth.client(@username), id, path.to_s, request)
    halt one_error_to_http(refusal.errno), refusal.message if refusal
  end
end
