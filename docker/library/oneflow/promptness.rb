module Oneflow
  # Removes OneFlow's waits for a timer.
  module Promptness
    # OneFlow subscribes to a role's VMs only after it has read their states. It notices a change in between after `:wait_timeout`.
    module Events
      private

      def check_nodes(nodes, state, lcm_state, subscriber)
        nodes.each { |node| subscribe(subscriber, 'VM', node, state, lcm_state) }
        super
      end
    end

    # OneFlow sends a service's action to its VMs as scheduled actions, which oned looks for every 15 s.
    module Actions
      # The template that a role writes for an action without arguments.
      TEMPLATE = /\ASCHED_ACTION = \[ACTION = ([a-z-]+),TIME = (\d+)\]\z/

      # An action that oned rejects is scheduled after all, so that oned records the reason in the VM.
      def sched_action_add(template)
        name, time = TEMPLATE.match(template)&.captures
        return super if name.nil? || time.to_i > Time.now.to_i

        super if OpenNebula.is_error?(@client.call('vm.action', name, id))
      end
    end
  end
end
