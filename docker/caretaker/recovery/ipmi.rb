require_relative '../runtime/command'

module Recovery
  # The power by IPMI. The password is in the environment of the command, where only its own user sees it.
  class Ipmi
    # Seconds after which a silent ipmitool is ended.
    SILENCE = 20
    # Switching takes the role Operator. Some controllers let only administrators in.
    ROLES = %w[OPERATOR ADMINISTRATOR].freeze
    DENIED = /\b(?:privilege|role)\b/i.freeze
    # ipmitool asks for these first, and goes on without them.
    ASIDE = /Get HPM|Cipher Suites/.freeze

    def initialize(settings)
      @address, @user, @password = settings.values_at('ipmi', 'user', 'password')
      @role = ROLES.first
    end

    def switch_off
      ipmitool('chassis', 'power', 'off')
    end

    # Orders a host that is on to be on: that changes nothing, but takes the right to switch it. Returns the reason why the user lacks that.
    def denial
      ipmitool('chassis', 'power', 'on')
      nil
    rescue Problem => e
      # Others call the order needless.
      e.message if DENIED.match?(e.message)
    end

    def off?
      case ipmitool('chassis', 'power', 'status')
      when /is off/i then true
      when /is on/i then false
      else raise Problem, "its fencing device at #{@address} doesn't report the power state"
      end
    end

    # Not every controller gives one. ipmitool writes no dashes if it doesn't know in which order the bytes are.
    def uuid
      ipmitool('mc', 'guid')[/GUID\s*:\s*([\h-]{32,36})\s*$/, 1]
    rescue Problem
      nil
    end

    private

    def ipmitool(*command)
      done = run(command)
      # A wrong password is never tried twice: controllers lock its user out.
      if !done.success? && DENIED.match?(done.output) && @role != ROLES.last
        @role = ROLES.last
        done = run(command)
      end
      return done.out if done.success?

      raise Problem, "its fencing device at #{@address} doesn't respond: #{done.output.lines.map(&:strip).grep_v(ASIDE).reject(&:empty?).last || done.reason}"
    end

    def run(command)
      words = ['ipmitool', '-I', 'lanplus', '-H', @address, *(@user ? ['-U', @user] : []), '-E', '-L', @role, '-N', '2', '-R', '2']
      Command.run(*words, *command, env: { 'IPMI_PASSWORD' => @password.to_s }, silence: SILENCE)
    rescue Errno::ENOENT
      raise Problem, 'the image has no ipmitool: build it with --build-arg OPENNEBULA_ROLES=power'
    end
  end
end
