require_relative 'administrator'
require_relative 'trust'

module Enrolment
  # Lets the front-end in again where its key is older than the host's: it came with a backup, and the keys have changed since. The Job's
  # agent has those of the stack.
  class Readmission
    def initialize(presence, trust)
      @presence, @trust = presence, trust
    end

    def run
      names = Administrator::AGENT.empty? ? [] : @presence.shut
      done = names.zip(Command.parallel(names) { |name| bring(name) }).filter_map { |name, answer| name if answer.success? }
      @presence.try(done)
      done.reject { |name| @presence.away?(name) }.each do |name|
        @presence.admit(name)
        puts "#{name}: authorized the restored SSH key, because the host had only a newer one"
      end
    end

    private

    def bring(name)
      Command.run('ssh', *Administrator::OPTIONS, '-l', 'oneadmin', name, 'bash', '-s', input: @trust.first_keys, env: { 'SSH_AUTH_SOCK' => Administrator::AGENT })
    end
  end
end
