require 'fileutils'
require_relative '../runtime/clock'
require_relative 'database'
require_relative 'database_epoch'
require_relative 'disk_health'

module Raft
  # Finds a database that lacks a change of the zone, and has a copy of the leader's replace it. oned applies log records in
  # order, so an open record before applied ones was skipped: a former leader does that when it is back, with records that
  # only it has.
  #
  #   7 applied, 8 applied, 9 open, 10 applied, 11 open   9 was skipped
  #   7 applied, 8 applied, 9 applied, 10 open, 11 open   10 and 11 wait until they are committed
  class Divergence
    include Clock

    FILE = '/run/one/raft/diverged'.freeze
    # Exists until a follower is known to have applied what is committed. A former leader needs a moment for that, and Kubernetes
    # may stop another pod as soon as this one is ready.
    UNSURE = '/run/one/raft/unsure'.freeze
    # Seconds between two checks, and for which a committed record may wait until it is applied.
    PERIOD = 1
    PATIENCE = 10
    RECORDS = "SELECT COALESCE((SELECT MIN(log_index) FROM logdb WHERE applied = '0'), -1), COALESCE((SELECT log_index " \
              'FROM logdb WHERE applied + 0 = 1 ORDER BY log_index DESC LIMIT 1), -1)'.freeze

    def initialize(members, cluster)
      @members = members
      @cluster = cluster
      @looked = @waits_since = -Float::INFINITY
    end

    # False if oned has to end.
    def update(status)
      return forget if status.nil?

      found = difference(status)
      assure(status)
      found ? FileUtils.touch(FILE) : FileUtils.rm_f(FILE)
      return true if found.nil? || !replaceable?(status)

      report("this replica's database has diverged from the zone's: #{found}. Replacing it with a copy of the leader's")
      give_up
      false
    end

    private

    # oned may start again with another database.
    def forget
      @query = @records = @open_record = @sure = nil
      FileUtils.rm_f(FILE)
      true
    end

    # Notes whether it is known that a follower has applied what was committed when it came back.
    def assure(status)
      open, = @records
      @sure = status.follows? && (@sure || (@committed && open && !open.between?(0, @committed)))
      @sure || !status.follows? ? FileUtils.rm_f(UNSURE) : FileUtils.touch(UNSURE)
    end

    def difference(status)
      open, applied = records(status)
      # Without an answer, it is unknown how long the record has waited.
      return @open_record = nil if open.nil? || open.negative?
      return "log record #{open} was skipped" if open < applied

      # The wait begins when the record is first seen committed: during a partition, the previous check may be long ago.
      committed = status.follows? && open <= status.commit
      @waits_since = now if open != @open_record || !committed
      @open_record = (open if committed)
      "log record #{open} is committed but not applied" if now - @waits_since > PATIENCE
    end

    # Indexes of the oldest record that wasn't applied and of the newest that was. On a volume that hangs, the query never ends.
    def records(status)
      return (@records if now - @looked < PATIENCE / 2) if @query&.alive?

      @records, @committed = @query.value if @query
      @query = nil
      return @records if now - @looked < PERIOD

      @looked = now
      # Index that was committed before the query, as far as a follower knows.
      committed = status.commit if status.follows?
      @query = Thread.new { [query, committed] }
      @records
    end

    def query
      output, answered = Database.ask(RECORDS)
      error = (output.strip unless answered)
      warn "raft: failed to check this replica's database for divergence: #{error}" if error && error != @error
      @error = error
      output.scan(/-?\d+/).map(&:to_i) if answered
    end

    # A copy needs a leader, and the zone a majority without this pod.
    def replaceable?(status)
      others = @members.statuses.values.compact.select(&:takes_part?)
      return true if others.size > @members.needed && (status.leads? || others.any?(&:leads?))

      report("this replica's database has diverged from the zone's. It will be replaced when the other replicas have quorum without it")
      false
    end

    def give_up
      role, epoch = File.read(DatabaseEpoch::MARKER).split
      DatabaseEpoch.mark('diverged', epoch) if %w[joined seed].include?(role)
      File.write(DiskHealth::FILE, 'diverged')
    end

    def report(text)
      return if text == @reported

      warn "raft: #{text}"
      @cluster.event(@members.pod(@members.own), 'DatabaseDiverged', text)
      @reported = text
    end
  end
end
