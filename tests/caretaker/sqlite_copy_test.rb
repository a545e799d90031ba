require 'open3'
require_relative 'support'

# The copy of a SQLite database that oned is writing to, for a backup, a new replica or a migration.
class SqliteCopyTest < Minitest::Test
  # OpenNebula's keys and indexes. Each hundredth VM is live, and the last 10 log records aren't applied.
  TABLES = <<~SQL.freeze
    CREATE TABLE first (commits); INSERT INTO first VALUES (0);
    CREATE TABLE vm_pool (oid INTEGER PRIMARY KEY, body MEDIUMTEXT, state INTEGER); CREATE INDEX state_oid_idx ON vm_pool (state, oid);
    CREATE TABLE history (vid INTEGER, seq INTEGER, body MEDIUMTEXT, PRIMARY KEY (vid, seq));
    CREATE TABLE vm_showback (vmid INTEGER, year INTEGER, month INTEGER, body MEDIUMTEXT, PRIMARY KEY (vmid, year, month));
    CREATE TABLE vm_monitoring (vmid INTEGER, last_poll INTEGER, body MEDIUMTEXT, PRIMARY KEY (vmid, last_poll));
    CREATE TABLE logdb (log_index BIGINT UNSIGNED PRIMARY KEY, sqlcmd MEDIUMTEXT, fed_index BIGINT UNSIGNED, applied BOOLEAN);
    CREATE INDEX applied_idx ON logdb (applied);
    INSERT INTO vm_pool SELECT value, PRINTF('%.*c', 2000 + value % 700, 'v'), IIF(value % 100, 6, 3) FROM generate_series(0, 3499);
    INSERT INTO history SELECT oid, 0, PRINTF('%.300c', 'h') FROM vm_pool;
    INSERT INTO vm_showback SELECT oid, 2026, 1, 'cost' FROM vm_pool;
    INSERT INTO vm_monitoring SELECT value % 35 * 100, value / 35, PRINTF('%.1000c', 'm') FROM generate_series(0, 3499);
    INSERT INTO logdb SELECT value, 'sql', 18446744073709551615, value < 2490 FROM generate_series(0, 2499);
    CREATE TABLE last (commits); INSERT INTO last VALUES (0);
  SQL
  # Both ends of the file and a live VM count the commits, so a copy of two states has two numbers. Each commit also moves pages.
  COMMIT = <<~SQL.freeze
    BEGIN IMMEDIATE; UPDATE first SET commits = commits + 1; UPDATE last SET commits = commits + 1;
    UPDATE vm_pool SET body = (SELECT commits FROM first) WHERE oid = 1700; REPLACE INTO history VALUES (1700, 0, randomblob(30000)); COMMIT;
  SQL
  BACKUP = '. "$LIBRARY/load" backup/set; SET=$HOME copy_database'.freeze
  # The source replica gets the functions as text, and has no library of this version.
  REPLICA = <<~BASH.freeze
    . "$LIBRARY/load" raft/copy-database
    get_replica_name() { echo one-0; }
    run_in_replica() { (cd && "${@:2}"); }
    mkdir -p ~/.one ~/.opennebula-kubernetes
    download_database 0 && mv "$INCOMING_DIR/one.db" ~/database.sqlite
  BASH
  MIGRATION = %(ruby -r "$LIBRARY/migration/database" -e 'Migration::Database.copy_sqlite(*ARGV)' ~/one.db ~/database.sqlite).freeze

  def setup
    @home = Dir.mktmpdir('home-', Image::MEMORY)
    @live = "#{@home}/one.db"
    @copy = "#{@home}/database.sqlite"
    @programs = Dir.mktmpdir('programs-', Image::ROOT)
    query(@live, TABLES)
  end

  def teardown = FileUtils.rm_rf(@home)

  def test_a_backup_under_steady_writes_has_one_state_with_all_earlier_commits
    assert_copied_under_writes(BACKUP)
  end

  def test_the_copy_for_a_replica_finishes_under_steady_writes
    assert_copied_under_writes(REPLICA)
  end

  def test_the_copy_for_a_migration_finishes_under_steady_writes
    assert_copied_under_writes(MIGRATION)
  end

  def test_a_migration_releases_a_slow_source_before_its_oned_drops_a_write
    wrap('dd', 'touch ~/locked; exec sleep 600')
    copy = Thread.new { run_script(MIGRATION) }
    sleep 0.01 until File.exist?("#{@home}/locked") || !copy.alive?
    query(@live, "PRAGMA busy_timeout = 2500; #{COMMIT}")
    assert copy.value, @output
    assert_equal %w[ok], query(@copy, 'PRAGMA integrity_check')
  end

  def test_the_copy_has_every_row_and_schema_object
    ['', 'UPDATE vm_pool SET state = 6; UPDATE logdb SET applied = 1', 'UPDATE vm_pool SET state = 8; UPDATE logdb SET applied = 0',
     'DELETE FROM vm_pool WHERE oid % 3 = 0 OR oid > 3000; UPDATE history SET rowid = rowid + 1e12 WHERE vid % 2; UPDATE logdb SET applied = log_index % 7 > 0',
     "UPDATE vm_pool SET state = NULL, body = CAST(x'ff0041' AS TEXT) WHERE oid % 5 = 0; CREATE VIEW names AS SELECT oid FROM vm_pool;
      CREATE TABLE \"my audit\" (id INTEGER PRIMARY KEY AUTOINCREMENT, vm); INSERT INTO \"my audit\" (vm) VALUES (1); ANALYZE;
      CREATE TRIGGER audit AFTER INSERT ON vm_pool BEGIN INSERT INTO \"my audit\" (vm) VALUES (new.oid); END",
     'DELETE FROM vm_pool; DELETE FROM logdb'].each do |change|
      query(@live, change)
      assert run_script(REPLICA), @output
      assert_equal describe(@live), describe(@copy), change
    end
  end

  def test_writes_between_the_batches_need_no_timeout_and_leave_the_snapshot_intact
    expected = describe(@live)
    # A VM is terminated, another is created and terminated, and the log advances. Rewriting a record moves it to the end of its table.
    between_batches <<~SQL
      UPDATE vm_pool SET state = 6 WHERE oid = 3400; INSERT INTO history SELECT 3400, MAX(seq) + 1, 'later' FROM history WHERE vid = 3400;
      INSERT INTO vm_pool SELECT MAX(oid) + 1, 'later', 6 FROM vm_pool; INSERT INTO history SELECT MAX(oid), 0, 'later' FROM vm_pool;
      INSERT INTO logdb SELECT MAX(log_index) + 1, 'later', 1, 0 FROM logdb; UPDATE logdb SET applied = 1 WHERE applied = 0;
      REPLACE INTO history SELECT * FROM history WHERE vid IN (1 + (SELECT commits FROM first), 3001); UPDATE first SET commits = commits + 1;
    SQL
    assert run_script(REPLICA), @output
    assert_operator Integer(query(@live, 'SELECT commits FROM first').first), :>=, 14
    assert_equal expected, describe(@copy)
  end

  def test_a_purge_during_the_copy_leaves_no_vm_without_its_records
    between_batches 'CREATE TEMP TABLE purged AS SELECT oid FROM vm_pool WHERE state = 6 ORDER BY oid * 37 % 101 LIMIT 200;
      DELETE FROM vm_pool WHERE oid IN purged; DELETE FROM history WHERE vid IN purged'
    assert run_script(BACKUP), @output
    assert_empty query(@copy, "SELECT oid FROM vm_pool EXCEPT SELECT vid FROM history; ATTACH '#{@live}' AS live;
      SELECT oid FROM live.vm_pool EXCEPT SELECT oid FROM main.vm_pool")
  end

  def test_a_new_table_during_the_copy_fails_it
    between_batches 'CREATE TABLE IF NOT EXISTS later (oid)'
    refute run_script(REPLICA)
    assert_includes @output, 'tables changed'
  end

  def test_a_stalled_copy_fails_before_a_write_does
    edit_script 's/^COMMIT;$/WITH RECURSIVE endless AS (SELECT 1 UNION ALL SELECT * FROM endless) SELECT COUNT(*) FROM endless;/'
    shorten = 'declare -f supervise_copy >~/function; eval "$(sed -E "s/limit_seconds=[0-9]+/limit_seconds=1/" ~/function)"'
    write_steadily { refute run_script(BACKUP.sub(';', "; #{shorten};")) }
    assert_includes @output, 'migrate to MariaDB'
    assert_operator Integer(File.read("#{@home}/function")[/limit_seconds=(\d+)/, 1]) * 1000, :<, read_timeout_ms
  end

  def test_the_limit_covers_all_tables_of_the_snapshot_together
    edit_script '/^INSERT INTO temp/a .shell sleep 0.6\\nSELECT CHAR(111, 107);'
    shorten = 'eval "$(declare -f supervise_copy | sed -E "s/limit_seconds=[0-9]+/limit_seconds=2/")"'
    refute run_script(BACKUP.sub(';', "; #{shorten};"))
    assert_includes @output, 'took over 2 seconds'
  end

  def test_a_killed_client_fails_the_backup
    edit_script '/LIMIT 1000;/a .shell kill -KILL $PPID'
    refute run_script(BACKUP)
  end

  def test_a_full_disk_fails_the_backup
    edit_script '/^COMMIT;$/a .once /dev/null\\nPRAGMA main.max_page_count = 100;'
    refute run_script(BACKUP)
    assert_includes @output, 'full'
  end

  def test_a_corrupt_page_fails_the_backup
    intact = File.binread(@live)
    # The second damage lowers the number of rows in the page's header, which no read notices.
    %w[first vm_pool history logdb].product([["\0" * 4096, 0], ["\0" * 2, 3]]) do |table, (bytes, offset)|
      File.binwrite(@live, intact)
      page = Integer(query(@live, "SELECT MIN(pageno) FROM dbstat WHERE name = '#{table}' AND pagetype = 'leaf'").first)
      File.write(@live, bytes, ((page - 1) * 4096) + offset)
      refute run_script(BACKUP), "#{table} at #{offset}"
      assert_includes @output, 'restore.force'
    end
    File.binwrite(@live, intact)
    page = Integer(query(@live, "SELECT MAX(pageno) FROM dbstat WHERE name = 'history' AND pagetype = 'leaf' AND ncell > 5").first)
    File.write(@live, [2].pack('n'), ((page - 1) * 4096) + 3)
    refute run_script(BACKUP)
    assert_includes @output, 'the database is corrupt: rows of history are missing'
  end

  def test_the_transaction_of_a_killed_writer_is_omitted
    # With a small cache, SQLite writes to the file before the commit.
    Open3.capture2e('sqlite3', @live, 'PRAGMA cache_size = 5; BEGIN; UPDATE first SET commits = 7; DELETE FROM history', '.shell kill -KILL $PPID')
    assert_path_exists "#{@live}-journal"
    assert run_script(BACKUP), @output
    assert_equal %w[0 3500], query(@copy, 'SELECT commits FROM first; SELECT COUNT(*) FROM history')
  end

  def test_commits_in_a_write_ahead_log_are_included
    Open3.capture2e('sqlite3', @live, '.dbconfig no_ckpt_on_close on', "PRAGMA journal_mode = WAL; #{COMMIT}")
    IO.popen(['sqlite3', @live], 'r+') do |client|
      client.puts 'SELECT commits FROM first;'
      client.gets
      assert run_script(BACKUP), @output
    end
    assert_equal %w[1 delete], query(@copy, 'SELECT commits FROM first; PRAGMA journal_mode')
  end

  # restic then stores only the changed parts.
  def test_new_samples_and_a_live_vm_change_few_blocks_of_the_copy
    before, after = Array.new(2) do |round|
      query(@live, "#{COMMIT} INSERT INTO vm_monitoring SELECT vmid, #{100 + round}, body FROM vm_monitoring WHERE last_poll = 0")
      assert run_script(BACKUP), @output
      File.binread(@copy).unpack('a32768' * (File.size(@copy) / 32_768))
    end
    assert_operator (after - before).size, :<, after.size / 25
  end

  # restic splits a file at the unused space of its pages, so the chunks of a moved table rarely match the earlier ones.
  def test_new_users_and_host_samples_do_not_move_the_samples_of_vms
    query(@live, 'CREATE TABLE user_pool (body); CREATE TABLE host_monitoring (hid, last_mon_time, body, PRIMARY KEY (hid, last_mon_time))')
    before, after = Array.new(2) do |round|
      query(@live, "INSERT INTO user_pool VALUES (randomblob(9000)); INSERT INTO host_monitoring VALUES (0, #{round}, randomblob(9000))")
      assert run_script(BACKUP), @output
      assert_equal [(round + 1).to_s], query(@copy, 'SELECT COUNT(*) FROM host_monitoring')
      query(@copy, "SELECT MIN(pageno), MAX(pageno) FROM dbstat WHERE name = 'vm_monitoring' AND pagetype = 'leaf'")
    end
    assert_equal before, after
  end

  private

  def assert_copied_under_writes(script)
    earlier = write_steadily { assert run_script(script), @output }
    first, *others = query(@copy, 'SELECT commits FROM first; SELECT commits FROM last; SELECT body FROM vm_pool WHERE oid = 1700;
      SELECT COUNT(*) FROM vm_pool JOIN history ON vid = oid; PRAGMA integrity_check')
    assert_equal [first, first, '3500', 'ok'], others
    assert_operator Integer(first), :>=, earlier
  end

  # Returns the schema, and a digest of each table's rows in any order.
  def describe(file)
    tables = %w[first last vm_pool history vm_showback vm_monitoring logdb]
    tables << '"my audit"' if query(file, "SELECT name FROM sqlite_master WHERE name = 'audit'").any?
    digests = tables.map { |table| "SELECT HEX(sha3_query('SELECT *, 0 FROM #{table} ORDER BY 1, 2'));" }
    query(file, "SELECT sql FROM sqlite_master WHERE name NOT GLOB 'sqlite_*' ORDER BY name; PRAGMA integrity_check; #{digests.join}")
  end

  # Runs the statements after the snapshot and after each batch but a table's last. They fail if the copy holds a lock.
  def between_batches(sql)
    File.write("#{@home}/writes.sql", sql)
    edit_script '/^COMMIT;$|LIMIT 1000;/a .shell sqlite3 -bail ~/one.db <~/writes.sql 2>&1'
  end

  # Edits the SQL script that writes the copy, with a command of sed.
  def edit_script(command)
    wrap('sqlite3', %([[ $* == *one.db* ]] || exec < <(sed -E '#{command}')))
  end

  # Commits with oned's timeout while the block runs. Returns the number of commits before it.
  def write_steadily
    Open3.popen2e('sqlite3', '-bail', '-cmd', ".timeout #{read_timeout_ms}", @live) do |input, output|
      replies = []
      commit = -> { input.puts("#{COMMIT} SELECT 'committed';") || (replies << output.gets) }
      commit.call
      writer = Thread.new { commit.call && sleep(0.002) until Thread.current[:done] }
      earlier = replies.size
      begin
        yield
      ensure
        writer[:done] = true
        writer.join
      end
      assert_equal ["committed\n"], replies.uniq
      earlier
    end
  end

  def read_timeout_ms
    settings, = Open3.capture2('bash', '-c', '. "$LIBRARY/load" configuration/settings; print_database_settings | format_settings')
    Integer(settings[%r{DB/TIMEOUT "(\d+)"}, 1] || 2500)
  end

  def wrap(name, prelude)
    File.write("#{@programs}/#{name}", "#!/bin/bash\n#{prelude}\nPATH=${PATH#*:}\nPATH=#{@programs}:$PATH exec \"$(command -v #{name})\" \"$@\"\n", perm: 0o755)
  end

  def run_script(script)
    @output, status = Open3.capture2e({ 'HOME' => @home, 'PATH' => "#{@programs}:#{ENV.fetch('PATH')}" }, 'bash', '-c', script)
    status.success?
  end

  def query(file, sql)
    output, status = Open3.capture2e('sqlite3', '-bail', file, sql)
    assert_predicate status, :success?, output
    output.split
  end
end
