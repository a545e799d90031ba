module Drivers
  # Patches VmmAction, so that the front-end builds a VM's context disk while the host prepares its network.
  module Deployment
    private

    def execute_steps(steps)
      context, network, *rest = steps
      return super unless @main_action == :deploy && [context[:action], network&.fetch(:action)] == %i[tm_context pre]

      thread = Confinement::Driver.start_thread { super([context]) }
      results = [super([network]), thread.value]
      failure = results.find { |result| DriverExecHelper.failed?(result) }
      return super(rest) unless failure

      # The VM's bridge and its transparent proxy would stay on the host.
      super([{ driver: :vnm, action: :clean, parameters: [:host] }]) unless DriverExecHelper.failed?(results.first)
      failure
    ensure
      # A canceled deployment kills the action's thread.
      thread&.kill
    end
  end
end
