module Federation
  # The tables that all zones of a federation share, as SQL for another zone's database. OpenNebula's `onedb backup --federated` writes
  # them too, but only beside the master's database.
  class SharedTables
    NAMES = %w[user_pool group_pool acl zone_pool vdc_pool marketplace_pool marketplaceapp_pool].freeze
    # The index in the federation of records that aren't shared. SQLite only has a rounded form of this number.
    NONE = 18_446_744_073_709_551_615
    LAST = "SELECT fed_index, sqlcmd, applied FROM logdb WHERE fed_index <> #{NONE} ORDER BY fed_index DESC LIMIT 1".freeze

    # Quotas are each zone's own. When a zone joins, the quotas of its former users go.
    LEFT_QUOTAS = ['DELETE FROM user_quotas WHERE user_oid > 1;', 'DELETE FROM group_quotas WHERE group_oid > 1;'].freeze

    def initialize(master, kind, joins: false)
      @master, @joins = master, joins
      @text = { 'sqlite' => "CAST(X'%s' AS TEXT)", 'mysql' => "CAST(X'%s' AS CHAR)" }.fetch(kind)
      # Text must be stored as oned stores it: see database/charset.sh.
      @session = kind == 'mysql' ? ['SET character_set_connection = @@character_set_database;'] : []
    end

    # Tables and log belong together if nothing was written meanwhile. oned writes a table a moment before the log, or after it.
    def statements
      loop do
        last = @master.rows(LAST).first
        contents = NAMES.to_h { |name| [name, @master.rows("SELECT * FROM #{name}")] }
        # Its database may be put back or replaced just now, and without users no oned starts.
        raise Oned::Silent, 'the master currently reports no users' if contents['user_pool'].none?

        counters = @master.rows("SELECT * FROM pool_control WHERE tablename IN ('#{NAMES.join("', '")}')")
        sleep 1
        return transaction(contents, counters, last) if last['applied'] == '1' && @master.rows(LAST).first == last
      end
    end

    private

    def transaction(contents, counters, last)
      [
        *@session,
        'BEGIN;',
        contents.flat_map { |name, rows| ["DELETE FROM #{name};", *rows.map { |row| "INSERT#{into(name, row)}" }] },
        counters.map { |row| "REPLACE#{into('pool_control', row)}" },
        *(LEFT_QUOTAS if @joins),
        log(last),
        'COMMIT;'
      ]
    end

    def into(table, row)
      " INTO #{table} (#{row.keys.join(', ')}) VALUES (#{row.values.map { |value| text(value) }.join(', ')});"
    end

    # By the last shared record in a zone's log, the master knows what to send next.
    def log(last)
      [
        "UPDATE logdb SET fed_index = #{NONE} WHERE fed_index <> #{NONE};",
        'INSERT INTO logdb (log_index, term, sqlcmd, timestamp, fed_index, applied) ' \
        "SELECT COALESCE(MAX(log_index), 0) + 1, COALESCE(MAX(term), 0), #{text(last['sqlcmd'])}, #{Time.now.to_i}, " \
        "#{Integer(last['fed_index'])}, '1' FROM logdb;"
      ]
    end

    def text(value)
      format(@text, value.unpack1('H*'))
    end
  end
end
