require 'json'
require_relative '../runtime/command'

module Restic
  # What restic has answered.
  class Answer < Command
    # A store also says of a key that it doesn't exist. Of a bucket, restic asks again for minutes, until it is stopped for another reason.
    MISSING = /unable to open config file.*(?:no such file|(?:file|repository|specified key) does not exist|NoSuchKey)|specified bucket does not exist|NoSuchBucket/im.freeze
    LOCKED = /already locked/.freeze
    PROCESS, SINCE = /already locked (?:exclusively )?by (PID .*) \(UID/.freeze, /^lock was created at ([-0-9]+ [:0-9]+)/.freeze

    # What `ssh` has written, of which restic says nothing.
    attr_writer :login

    # True if there is no repository.
    def missing?
      MISSING.match?(err)
    end

    def locked?
      LOCKED.match?(err)
    end

    # True if the password is right. restic 0.14 needs a lock to list the keys, and then says that there is another one.
    def opened?
      success? || locked?
    end

    # What it has answered as JSON. An answer without a word isn't an empty list.
    def json
      JSON.parse(out)
    rescue JSON::ParserError
      raise Problem, "restic's output can't be parsed: #{out.empty? ? 'it is empty' : out[0, 100].inspect}"
    end

    def other_password?
      err.include?('wrong password')
    end

    # Reason of the failure, in one line. A server of backups isn't a hypervisor, for which `super` would have advice.
    def reason
      return lock if locked?

      Cause.of(@login.to_s.empty? || !err.include?('sftp session') ? err : @login) || super
    end

    private

    # The process that locks the repository, and the way to remove its lock.
    def lock
      process, since = [PROCESS, SINCE].map { |pattern| err.scan(pattern).flatten.last }
      "it is locked by #{process || 'another restic process'} since #{since || 'an unknown time'}; if that process was killed, the lock expires after 30 minutes, " \
        "or you can remove it now with 'restic unlock --remove-all'"
    end
  end
end
