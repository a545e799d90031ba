module Drivers
  # Patches OpenNebulaDriver, so that each action of a driver passes that driver's stages in order.
  module Pipeline
    # A stage is a method that takes the action's name, the object's ID and oned's message, and yields the message for the next stage.
    # One that refuses answers oned itself. A refused action must get no login, so `admit` precedes `confine`.
    STAGES = {
      'vmm' => %i[track admit confine],
      'tm' => %i[track admit confine],
      'datastore' => %i[track confine check_import seal_secrets],
      'market' => %i[track check_export],
      'ipam' => %i[track]
    }.freeze
    # A stage waits this long for an oned that is starting.
    TIMEOUT_SECONDS = 60

    # Takes the place of an action's method.
    Action = Struct.new(:name, :stages, :original) do
      def arity = 2

      def call(id, message, rest = stages)
        rest.empty? ? original.call(id, message) : rest.first.call(name, id, message) { |passed| call(id, passed, rest.drop(1)) }
      end
    end

    def initialize(directory, *)
      @driver_name = directory.to_s[/\A\w*/]
      super
    end

    def start_driver
      wrap_actions(STAGES[@driver_name].map { |stage| method(stage) }) if STAGES.key?(@driver_name)
      super
    end

    private

    def oned = Oned.new(port: Integer(@config.fetch('PORT')), timeout: TIMEOUT_SECONDS)
    def connect = Cloud.new(oned, patience: TIMEOUT_SECONDS)

    def wrap_actions(stages)
      @actions.except(:INIT).each do |name, action|
        refuse_to_start(name) unless action[:method].arity == 2
        action[:method] = Action.new(name, stages, action[:method])
      end
    end

    # oned discards a driver's stderr, and logs an unexpected answer to INIT.
    def refuse_to_start(name)
      send_message('INIT', 'FAILURE', '-', "The action #{name} of the #{@driver_name} driver can't be guarded. Give its method an ID and one message.")
      exit 1
    end
  end
end
