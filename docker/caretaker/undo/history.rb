require_relative 'memory'

module Undo
  # What was there since a time, and when it went.
  class History
    EMPTY = TABLES.to_h { |table| [table, {}] }.freeze

    # Networks and images that OpenNebula is deleting at this moment. They have lost a part already.
    DYING = { 'network_pool' => '3', 'image_pool' => '7' }.freeze

    # True if the schema has changed since. Copies of earlier releases lack one of these tables.
    def self.differ?(former, now)
      SCHEMAS.any? { |table| former[table].any? && former[table] != now[table] }
    end

    # Time of the copy with which it begins, whether an upgrade of the database came just before that, and all tables of the last copy.
    attr_reader :since, :upgraded, :last

    def initialize(memory, since, gaps)
      @known, @gone, state = EMPTY, {}, EMPTY
      memory.each_since(since, gaps) do |at, changes, whole|
        next if changes.nil?

        changes = changes.to_h { |table, rows| [table, living(table, rows)] }
        former = state
        state = EMPTY.to_h { |table, _| [table, follow(former[table], changes[table], whole)] }
        remember(former, state, at)
        # Rows of an older schema are of no use, and those of another cloud, of which somebody has restored a backup here.
        upgraded = !@since.nil? && History.differ?(former, state)
        begin_at(state, at, upgraded) if at <= since || @since.nil? || upgraded
        changes.each { |table, rows| @known[table]&.merge!(rows.compact) }
        @at = at
      end
      raise Problem, 'there is no database snapshot yet: the first one is taken a few minutes after startup' if @since.nil?
    end

    # The rows of a table as they were at first, by their number.
    def first(table)
      @first.fetch(table)
    end

    # The last state of each row, also of those that came later and have gone since.
    def known(table)
      @known.fetch(table)
    end

    # All tables when an object was there for the last time. If it is still there, they are as they were at first.
    def before(table, id)
      went = @gone.dig([table, id], :before)
      went || (first(table).key?(id) ? @first : @last)
    end

    # Between which two times an object went; nil if the last copy has it.
    def gone(table, id)
      @gone.dig([table, id], :times)
    end

    # An error with rows in its text would show passwords.
    def inspect
      self.class.name
    end

    private

    def living(table, rows)
      state = DYING[table] or return rows
      rows.transform_values { |row| row unless row.to_h['body'].to_s[%r{<STATE>(?:<!\[CDATA\[)?(\d+)}, 1] == state }
    end

    def follow(rows, changes, whole)
      return changes.to_h.compact if whole

      changes ? rows.merge(changes).compact : rows
    end

    def remember(former, state, at)
      @last = state
      former.each do |table, rows|
        next if rows.equal?(state[table])

        (rows.keys - state[table].keys).each { |id| @gone[[table, id]] = { times: [@at, at], before: former } }
      end
    end

    def begin_at(state, at, upgraded)
      @since, @upgraded, @first, @gone = at, upgraded, state, {}
      @known = state.transform_values(&:dup)
    end
  end
end
