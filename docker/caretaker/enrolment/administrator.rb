require_relative '../runtime/command'

module Enrolment
  # Logs in to hosts as root, or as a user who may use sudo. The key stays with the Job, whose agent answers through the connection to
  # this pod, and goes no further.
  class Administrator
    AGENT = ENV.fetch('OPENNEBULA_LOGIN_AGENT', '')
    OPTIONS = %w[BatchMode=yes ConnectTimeout=10 ControlPath=none ForwardAgent=no IdentitiesOnly=no IdentityFile=none ServerAliveInterval=15]
              .flat_map { |option| ['-o', option] }.freeze

    attr_reader :user

    # The seconds are those of `enrolment.timeoutSeconds`, for each step on a host. Packages may take some minutes more.
    def initialize(user, seconds)
      @user, @silence = user, seconds + 300
    end

    # Runs a script of plain shell, and prints its messages. If it fails, the log gets all of its output.
    def run(host, script)
      shell = user == 'root' ? %w[sh -s] : %w[sudo -n sh -s]
      done = Command.run('ssh', *OPTIONS, '-l', user, host, *shell, input: script, env: { 'SSH_AUTH_SOCK' => AGENT }, silence: @silence) do |news|
        $stdout.write("#{host}: #{news}\n")
      end
      $stdout.write(done.output.lines.map(&:chomp).reject(&:empty?).map { |line| "#{host} | #{line}\n" }.join) unless done.success?
      done
    end
  end
end
