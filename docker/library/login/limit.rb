require_relative '../edge/refusals'
require_relative 'queue'

module OpenNebula
  # Patches OpenNebulaDriver, and limits the logins that ask another server, such as LDAP. Each holds one of oned's connections while it
  # waits, so they are limited here, for every port at once.
  module LoginLimit
    # Of the driver's 15 threads. The others stay free for the sessions of Sunstone, OneFlow and OneGate.
    DEFAULT_RUNNING = 8
    RESERVED_THREADS = 7
    # oned reports every refusal as a wrong password. With this file, edge/logins.lua corrects that.
    REFUSAL_FILE = '/run/one/public/login-refused'.freeze

    def trigger_action(action, id, *arguments)
      return super unless action == :AUTHENTICATE

      request, user_id, driver = arguments
      # The driver would drop a request without a password, and oned would wait 90 seconds for its answer.
      return refuse_login(request, 'The password is empty') unless arguments.size == 6
      return super if driver.start_with?('server_')

      update_logins { @logins.add(request, has_account: user_id != '-1') { super(action, id, *arguments) } }
    end

    # Answers a login even if the driver raises an exception, and then starts the next one.
    def register_action(action, method, *)
      return super unless action == :AUTHENTICATE

      @logins = LoginQueue.new([@concurrency.to_i - RESERVED_THREADS, DEFAULT_RUNNING].max)
      @logins_lock = Mutex.new
      define_singleton_method(:send_message) do |*message|
        Thread.current[:login_result] = message[1] if message.first == 'AUTHENTICATE'
        super(*message)
      end
      define_singleton_method(:authenticate) do |request, user_id, driver, user, password, secret|
        method.call(request, user_id, driver, user, password, secret)
      rescue StandardError => e
        refuse_login(request, "The driver failed with #{e.class}")
      ensure
        update_logins { @logins.finish(request, success: Thread.current[:login_result] == 'SUCCESS') }
      end
      super(action, self.method(:authenticate))
    end

    private

    def update_logins
      started, refused = @logins_lock.synchronize do
        yield
        @logins.advance
      end
      started.each { |login| login.start.call }
      refused.each do |login|
        report_overload
        refuse_login(login.request, 'Too many other logins are waiting. Check that the directory server responds')
      end
    end

    def report_overload
      Edge::Refusals.report(Edge::Refusals::LOGIN, Edge::Refusals::OVERLOADED)
      # Without truncation, because a gate may be reading.
      File.write(REFUSAL_FILE, Time.now.to_i.to_s, 0)
    rescue SystemCallError => e
      warn "failed to tell the gates about a refused login: #{e.message}"
    end

    def refuse_login(request, reason)
      send_message('AUTHENTICATE', 'FAILURE', request, reason)
    end
  end
end
