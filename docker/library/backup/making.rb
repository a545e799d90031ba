require 'digest'
require_relative '../restic/passwords'

module Backup
  # Makes the repository if there is none. Several front-ends may do that at the same time. restic then leaves the configuration of one
  # and the keys of all, and nobody could read what the others write. So it goes in three steps:
  #   1. Each front-end makes the repository with a password of its own.
  #   2. When all have done that, one of these passwords opens it.
  #   3. The front-end with that password adds the common one, and removes all others. The others wait for it.
  class Making
    include Clock

    # Seconds for other front-ends to begin, and to end.
    SETTLE, PATIENCE = Integer(ENV.fetch('OPENNEBULA_SETTLE_SECONDS', 10)), 300

    def initialize(repository, host)
      @repository, @passwords = repository, Restic::Passwords.new(repository, host)
      # Each Job of this front-end has the same, and goes on where an earlier one was killed.
      @own = repository.with(Digest::SHA256.hexdigest("#{host}\n#{repository.password}"))
    end

    # Returns when the repository opens with the declared password. FORMER is the last one, while it changes.
    def run(former)
      found = @passwords.renew(former)
      return if found.opened?

      @repository.must_open(found) unless found.missing? || found.other_password?
      in_turn do
        found = @repository.open
        make(found.missing?) unless found.opened?
      end
    end

    private

    # Two Jobs of one front-end have the same password of their own, so they take turns.
    def in_turn
      IO.popen(['/bin/bash', "#{ENV.fetch('LIBRARY')}/backup/turn"], 'r+') do |turn|
        raise Problem, "another backup has been initializing repository #{@repository} for 5 minutes. Check its Job." unless turn.gets&.chomp == 'yours'

        yield
      end
    end

    def make(missing)
      began = now
      init if missing
      # Other front-ends may be slower.
      sleep(SETTLE + (2 * (now - began)))
      share if @own.open.opened?
      ending = began + (missing ? PATIENCE : 2 * SETTLE)
      until (found = @repository.open).opened?
        @repository.must_open(found) if !found.other_password? || now >= ending
        sleep 2
      end
    end

    def init
      Role.say("initializing repository #{@repository}")
      made = @own.run('init')
      raise Problem, "failed to initialize repository #{@repository}: #{made.reason}" unless made.success? || made.err.include?(' already ')
    end

    def share
      @passwords.add(@own, "failed to add the shared password to repository #{@repository}")
      @passwords.keep_only_this
    end
  end
end
