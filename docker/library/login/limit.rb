# Loaded into oned's authentication driver. Each login that waits for the driver holds one of oned's connections, so their number
# is limited here, for every port at once.
ENV.delete('RUBYOPT')
require 'load_opennebula_paths'
$LOAD_PATH << '/usr/lib/one/ruby'
require 'OpenNebulaDriver'
require_relative '../edge/refusals'

module OpenNebula
  # Limits the logins that ask another server, such as LDAP.
  module LoginLimit
    # The driver has 15 threads. The others stay free for the sessions of Sunstone, OneFlow and OneGate.
    MAX_RUNNING = 8
    # Below UNKNOWN_REQUESTS in edge/gate.sh, so that other clients still get through a gate.
    MAX_PENDING = 32

    def initialize(*)
      @logins = {}
      @logins_lock = Mutex.new
      super
    end

    def trigger_action(action, id, *arguments)
      return super unless action == :AUTHENTICATE

      request, _user_id, driver = arguments
      # The driver would drop a request without a password, and oned would wait 90 seconds for its answer.
      return refuse_login(request, 'The password is empty') unless arguments.size == 6
      return super if driver.start_with?('server_')

      position = @logins_lock.synchronize { @logins.size < MAX_PENDING && (@logins[request] = -> { super }) && @logins.size }
      return super if position && position <= MAX_RUNNING
      return if position

      Edge::Refusals.report(Edge::Refusals::LOGIN, Edge::Refusals::OVERLOADED)
      refuse_login(request, "#{MAX_PENDING} other logins are waiting. Check that the directory server responds")
    end

    # Answers a login even if the driver raises an exception, and then starts the next one.
    def register_action(action, method, *)
      return super unless action == :AUTHENTICATE

      define_singleton_method(:authenticate) do |request, user_id, driver, user, password, secret|
        method.call(request, user_id, driver, user, password, secret)
      rescue StandardError => e
        refuse_login(request, "The driver failed with #{e.class}")
      ensure
        @logins_lock.synchronize { @logins.delete(request) && @logins.values[MAX_RUNNING - 1] }&.call
      end
      super(action, self.method(:authenticate))
    end

    private

    def refuse_login(request, reason)
      send_message('AUTHENTICATE', 'FAILURE', request, reason)
    end
  end
end

OpenNebulaDriver.prepend(OpenNebula::LoginLimit)
