require 'json'
require_relative '../runtime/command'
require_relative 'hosts'
require_relative 'kept'

module Enrolment
  # Ends the monitoring that OpenNebula has begun on hypervisors. It would go on there without an end when the front-end is gone.
  class Leaving
    # The hypervisors, for the end of the pod. oned gives no answer then.
    NOTE = '/run/one/leaving'.freeze
    # Seconds for which the note counts. Later, the pod ends for another reason, and another one comes.
    LASTS = 900
    OWN_KEY = "#{ENV.fetch('HOME')}/.ssh/id_rsa.pub".freeze
    UPDATE = File.read(File.join(__dir__, 'update-keys')).freeze

    class << self
      # Returns the names of those where nobody can end it, since they don't answer.
      def note
        # What no longer reports here may report to another front-end.
        monitored, others = Hosts.new.partition(&:monitored?)
        File.write(NOTE, JSON.generate(monitored.map { |host| place(host) }))
        others.reject(&:out_of_service?).map(&:name)
      end

      # `keys` is true if no later front-end gets the data, and so the keys of this one.
      def now(keys: false)
        places = noted || Hosts.new.map { |host| place(host) }
        Command.parallel(places) { |driver, id, name| leave(name, "#{driver} #{id} #{name}", keys ? dropped(id) : '') }
      end

      private

      def place(host)
        [host.im_driver, host.id, host.name]
      end

      def noted
        JSON.parse(File.read(NOTE)) if File.exist?(NOTE) && Time.now - File.mtime(NOTE) < LASTS
      end

      # A script that takes the front-end's keys off a hypervisor, also those of a change that hasn't ended.
      def dropped(id)
        given = Kept.new('trusted').of(id)
        # oned's container doesn't have the front-end's host key.
        keys = { 'authorized_keys' => [File.read(OWN_KEY).split.first(2).join(' '), *given['sshKeys']].uniq, 'known_hosts' => given['hostKeys'].to_a }
        updates = keys.map { |file, lines| "update #{file} <<'KEYS'\n#{lines.map { |key| "drop - #{key}\n" }.join}KEYS\n" }
        UPDATE + updates.join
      end

      def leave(name, words, more)
        # The brackets keep it from finding the shell that runs it.
        script = "pkill -KILL -f '[m]onitord-client.rb #{words}( |$)' || true\n#{more}"
        done = Command.ssh(name, 'bash', '-s', input: script, tries: 1)
        puts "#{name}: OpenNebula's monitoring agent may still be running on the host: #{done.reason}" unless done.success?
      end
    end
  end
end
