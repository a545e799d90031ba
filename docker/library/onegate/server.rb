require_relative '../runtime/clock'

# Runs OneGate so that it rejects a token only if oned does. OneGate otherwise answers 401 whenever oned doesn't answer.
module Onegate
  SERVER = '/usr/lib/one/onegate/onegate-server.rb'.freeze

  # Prepended to CloudAuth.
  module Authentication
    include Clock

    # Seconds that a request waits for oned. A guest repeats a failed READY report only twice.
    PATIENCE = 10

    def auth(*)
      user = super
      return user if user

      is_ready = within(PATIENCE, every: 0.5) { !OpenNebula.is_error?(client.call('user.info', -1)) }
      throw :halt, [503, 'OpenNebula is unavailable. Try again later.'] unless is_ready

      # oned may have become ready since the first attempt.
      super
    end
  end
end

# Sinatra starts at the exit of the program that has defined the routes.
$PROGRAM_NAME = Onegate::SERVER
load Onegate::SERVER

CloudAuth.prepend(Onegate::Authentication) if defined?(CloudAuth)
