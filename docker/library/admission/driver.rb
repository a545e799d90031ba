module Admission
  # Patches OpenNebulaDriver, so that the virtualization and transfer drivers check a VM before each action.
  module Driver
    # A check waits this long for an oned that is starting.
    TIMEOUT_SECONDS = 60

    def start_driver
      guard_actions if %w[tm vmm].include?(@driver_name)
      super
    end

    private

    def guard_actions
      require_relative @driver_name == 'tm' ? 'transfer' : 'operation'
      @actions.each do |name, action|
        original = action[:method]
        action[:method] = ->(id, message) { admit(name, id, message) { |checked| original.call(id, checked) } } if original.arity == 2
      end
    end

    def admit(name, id, message)
      cloud = Cloud.new(Oned.new(port: Integer(@config.fetch('PORT')), timeout: TIMEOUT_SECONDS), patience: TIMEOUT_SECONDS)
      request = name == :TRANSFER ? Transfer.new(cloud, id.to_i, message) : Operation.new(cloud, name, message)
      checked = request.check
    rescue StandardError => e
      reason = e.is_a?(Refusal) ? e.message : "The VM can't be checked: #{e.message.lines.first&.strip}. Try again."
      send_message(name.to_s, 'FAILURE', id, request&.format_failure(reason) || reason)
    else
      yield checked
    end
  end
end

OpenNebulaDriver.prepend(Admission::Driver)
