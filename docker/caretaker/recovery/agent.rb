require_relative '../runtime/command'

module Recovery
  # The power by a program of the package fence-agents, which reads its options from stdin.
  class Agent
    # Exit code of the action "status" for a server without power. Python ends with it too if it can't run the agent.
    OFF, SAYS_OFF = 2, /\boff\b/i.freeze
    # Seconds after which a silent agent is ended. It waits itself until the power is off.
    SILENCE = 60
    # What agents for the network or for disks say of themselves: the server switches itself on again there.
    UNPOWERED = /<action name="on"[^>]* automatic="1"/.freeze
    # What agents say without the program that they run themselves.
    LACKS = /(?:Cannot run command|Unable to run|not executable:) (\S+?)\.?\s*$|(?:Cannot run command|Unable to run) (\S+)|No module named '(\S+)'/.freeze
    # A line of an agent's log, and one that says nothing.
    ERROR, USAGE = /^\S+ \S+ ERROR: (.+)$/.freeze, /Please use '-h'/.freeze

    def initialize(settings)
      @agent = settings.fetch('agent')
      @options = { 'username' => literal(settings['user']), 'password' => literal(settings['password']), **settings.fetch('options', {}) }.compact
      # fence_apc would ask OpenSSH for a protocol and a cipher that it no longer has.
      @options = { 'ssh_options' => '', **@options } if @options.key?('ssh') || @options.key?('secure')
    end

    def switch_off
      done = run('off')
      raise Problem, "#{@agent} can't power off the host: #{reason(done)}" unless done.success?
    end

    def off?
      refuse_other_kinds
      done = run('status')
      return false if done.success?
      return true if done.code == OFF && SAYS_OFF.match?(done.out)

      raise Problem, "#{@agent} doesn't report the power state: #{reason(done)}"
    end

    # A power switch doesn't know which server it feeds.
    def uuid; end

    private

    # Agents strip each line of their input, and remove one pair of quotes around a value.
    def literal(text)
      text.to_s.match?(/\A".*"\z|[[:space:]]\z/) ? %("#{text}") : text
    end

    # A server that lost its network or its disks goes on.
    def refuse_other_kinds
      @powers = !UNPOWERED.match?(run('metadata').out) if @powers.nil?
      raise Problem, "#{@agent} isolates a server from its network or storage instead of powering it off: use another method in `powerControl`" unless @powers
    end

    def reason(done)
      lacks = done.output[LACKS] && Regexp.last_match.captures.compact.first
      return "the image doesn't include #{lacks}, which the fence agent needs" if lacks

      done.output.scan(ERROR).flatten.grep_v(USAGE).last || done.reason
    end

    def run(action)
      Command.run(@agent, input: { **@options, 'action' => action }.map { |key, value| "#{key}=#{value}\n" }.join, silence: SILENCE)
    rescue Errno::ENOENT
      raise Problem, "the image has no #{@agent}: build it with --build-arg OPENNEBULA_ROLES=power"
    end
  end
end
