require 'fileutils'
require 'securerandom'
require_relative '../runtime/clock'
require_relative 'database'

module Raft
  # Checks that the leader can still write to its data volume. If the volume is full or broken, oned goes on leading and
  # fails each call. So it ends here, and another pod leads.
  class DiskHealth
    include Clock

    FILE = '/run/one/raft/unfit'.freeze
    HOME = ENV.fetch('HOME').freeze
    PROBE = "#{HOME}/.opennebula-kubernetes/raft-probe".freeze
    SIZE = 256 * 1024
    # Seconds between two checks, and for one: on a volume that hangs, it never ends.
    PERIOD = 5
    PATIENCE = 15

    def initialize(members)
      @members = members
      @begun = -Float::INFINITY
    end

    # False if oned has to end.
    def update(status)
      return true unless status&.leads?

      check if @check.nil? || (!@check.alive? && now - @begun > PERIOD)
      found = problem
      return true if found.nil? || followers < @members.needed + 1

      warn "raft: this replica is giving up leadership: #{found}"
      File.write(FILE, found)
      false
    end

    private

    def check
      @begun = now
      @check = Thread.new { write || read }
    end

    def problem
      return ("the data volume isn't responding" if now - @begun > PATIENCE) if @check.alive?

      @check.value
    end

    def write
      File.open(PROBE, 'wb') do |file|
        file.write(SecureRandom.bytes(SIZE))
        file.fsync
      end
      FileUtils.rm_f(PROBE)
      nil
    rescue SystemCallError => e
      "the data volume isn't writable: #{e.message}"
    end

    # All pods use the same database server, so another leader wouldn't help.
    def read
      return if Database.on_server?

      said, answered = Database.ask('SELECT COUNT(*) FROM pool_control')
      "failed to read the database: #{said.strip}" unless answered || said.match?(/locked|busy/)
    end

    # Another leader needs a majority without this pod.
    def followers
      @members.statuses.values.compact.count(&:follows?)
    end
  end
end
