require_relative '../runtime/final_step'
require_relative 'repository'

module Restic
  # Changes the password of a repository in two steps. While the former password is given too, the new one is added; when it is no longer
  # given, its key is removed. The user of the new key names the key that it replaces, since others may use the repository too.
  class Passwords
    REPLACES = 'replaces-'.freeze
    # Digits of a key's ID that restic lists up to 0.16. Since then, it lists all 64.
    SHORT = 8
    # Every password that the stack has made for backups, a file each. Containers without them have no such folder.
    KEPT = '/etc/opennebula/kept-passwords'.freeze

    # HOST is a name for the new key.
    def initialize(repository, host = nil)
      @repository, @host = repository, host
    end

    # Returns restic's answer for the password of the repository, after that is as declared.
    def renew(former = nil)
      found = list
      if found.success?
        keys = found.json
        former ? take_back(keys, @repository.with(former)) : remove_former(keys)
      elsif !found.locked? && (other = opened_by(former, found))
        Role.say("adding the new password to the repository")
        add(other, "the new password can't be added to the repository #{@repository}, which still accepts the previous password")
        return list
      end
      found
    end

    # The repository with a password that opens it: the declared one, or another one that the stack has made.
    def opening
      (opened(kept) unless kept.empty? || !@repository.open.other_password?) || @repository
    end

    # Adds the declared password to a repository that another one opens.
    def add(other, failure)
      keys = other.must("the keys of the repository #{@repository} can't be read", 'key', 'list', '--json').json
      user = "#{REPLACES}#{keys.find { |key| key['current'] }.fetch('id')}"
      other.must(failure, 'key', 'add', '--new-password-file', '/dev/stdin', '--user', user, *(['--host', @host] if @host), input: @repository.password)
    end

    # Removes the passwords of all others.
    def keep_only_this
      list.json.reject { |key| key['current'] }.each do |key|
        removed = remove(key)
        Role.say("an unused password can't be removed from the repository: #{removed.reason}") unless removed.success?
      end
    end

    private

    # The repository with the former password, or with one from before that: it may be that no backup was made since.
    def opened_by(former, found)
      opened([former].compact) || (opened(kept) if found.other_password?)
    end

    def opened(passwords)
      passwords.lazy.map { |password| @repository.with(password) }.find { |other| other.open.opened? }
    end

    def kept
      Dir.glob("#{KEPT}/*").map { |file| File.read(file) } | recovered
    end

    # Passwords from the front-end's data volume, one per line. They outlive the namespace, unlike the Secret.
    def recovered
      file = ENV.fetch('OPENNEBULA_RECOVERED_PASSWORDS', nil)
      file ? File.readlines(file, chomp: true) : []
    end

    def list
      @repository.open('key', 'list', '--json')
    end

    # The oldest goes first: if this is killed, the others can still be found.
    def remove_former(keys)
      own = current(keys)
      chain = replaced(keys, own)
      former = (left(keys, own) - chain) + chain.reverse
      return if former.empty?

      # The current key names the others, or they bear our mark.
      opens = -> { "the configured password no longer opens it" unless list.success? }
      FinalStep.take("removal of the previous password of the repository #{@repository}", ours: FinalStep::FINE, still_so: FinalStep::FINE, memory: FinalStep::FINE, way_back: opens) do
        former.each { |key| Role.say(ending(remove(key))) }
      end
    rescue FinalStep::Refused => e
      Role.say(e.message)
    end

    # Former keys of this front-end that an earlier release has left, though their passwords were changed twice.
    def left(keys, own)
      ours = ->(key) { key['userName'].to_s.start_with?(REPLACES) && key['hostName'] == @host }
      @host && ours.call(own) ? keys.select { |key| ours.call(key) && key['created'].to_s < own['created'].to_s } : []
    end

    def ending(removed)
      removed.success? ? "the repository's previous password is no longer valid" :
        "the repository's previous password is still valid because its key can't be removed: #{removed.reason}"
    end

    # The password was changed, and is changed back. What opens the repository since before the change would never replace the other one's key,
    # so it gets a key anew.
    def take_back(keys, other)
      found = other.open('key', 'list', '--json')
      own, newer = current(keys), (current(found.json) if found.success?)
      return unless newer && replaced(keys, newer).include?(own)

      add(other, "the key of the repository #{@repository} can't be rotated")
      [own, *replaced(keys, own)].reverse_each do |key|
        removed = remove(key, other)
        Role.say("an unused key remains in the repository: #{removed.reason}") unless removed.success?
      end
    end

    def current(keys)
      keys.find { |key| key['current'] }
    end

    # The keys that this one has replaced, one after the other, the newest first.
    def replaced(keys, key)
      former = key['userName'].to_s[/\A#{REPLACES}(.+)/o, 1]
      found = keys.find { |one| one['id'] != key['id'] && one['id'][0, SHORT] == former[0, SHORT] } if former
      found ? [found, *replaced(keys - [key], found)] : []
    end

    def remove(key, repository = @repository)
      repository.run('key', 'remove', key['id'], patience: 15)
    end
  end
end
