require_relative '../runtime/clock'

# Runs OneGate with the corrections below.
module Onegate
  SERVER = '/usr/lib/one/onegate/onegate-server.rb'.freeze

  # Prepended to CloudAuth. Rejects a token only if oned does. OneGate otherwise answers 401 whenever oned doesn't answer.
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

  # Prepended to OneGate's helpers. A guest acts as its VM's owner, who may be oneadmin, so it gets only what the `onegate` command needs.
  module Limits
    ACTIONS = %w[hold poweroff reboot release resched resume stop suspend terminate unresched].freeze
    # Besides OneGate's own list: what schedulers, drivers and this image read from a VM's attributes.
    ATTRIBUTES = %w[MANAGED_BY RESTORE SCHED_ACTION SCHED_DS_RANK SCHED_DS_REQUIREMENTS SCHED_RANK SITE_RESTORE TEMPORARY TPM_STATE UEFI_NVRAM
                    USER_PRIORITY].freeze

    def check_restricted_actions(action)
      halt 403, "Action (#{action}) is not allowed on this resource" unless ACTIONS.include?(action)
      super
    end

    # OneGate's own test reads the text differently from oned, and a deletion is an XPath.
    def check_restricted_attrs(data, error)
      names = [*get_restricted_attrs, *ATTRIBUTES].map { |name| Regexp.escape(name) }.join('|')
      is_deletion = params.fetch(:type, 1).to_i != 1
      is_valid = is_deletion ? data.match?(%r{\A\w+(?:/\w+)?\z}) : !data.start_with?('<') && !data.include?(']]>')
      halt 400, 'The request must have attributes in the form NAME=VALUE, or the name of one to delete' unless is_valid
      name = data[is_deletion ? /\A(#{names})\b/i : /\b(#{names})\s*[=#]/i, 1]
      halt 403, "Attribute (#{name}) #{error}" if name
    end
  end
end

# Sinatra starts at the exit of the program that has defined the routes.
$PROGRAM_NAME = Onegate::SERVER
load Onegate::SERVER

CloudAuth.prepend(Onegate::Authentication) if defined?(CloudAuth)
Sinatra::Application.prepend(Onegate::Limits) if defined?(Sinatra)
