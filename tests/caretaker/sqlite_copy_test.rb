require 'open3'
require_relative 'support'

# The copy of a SQLite database that oned is writing to, for a backup, a new replica or a migration.
class SqliteCopyTest < Minitest::Test
  # Both ends of the file count the commits, so a copy of two states has two numbers. Each commit also moves pages.
  TABLES = <<~SQL.freeze
    CREATE TABLE first (commits); INSERT INTO first VALUES (0);
    CREATE TABLE history (body); INSERT INTO history SELECT zeroblob(20000) FROM generate_series(1, 1000);
    CREATE TABLE last (commits); INSERT INTO last VALUES (0);
  SQL
  COMMIT = <<~SQL.freeze
    BEGIN IMMEDIATE; UPDATE first SET commits = commits + 1; UPDATE last SET commits = commits + 1;
    DELETE FROM history WHERE rowid = (SELECT MIN(rowid) FROM history); INSERT INTO history VALUES (randomblob(30000)); COMMIT;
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

  def test_no_write_fails_while_a_slow_volume_is_read
    wrap('dd', 'sleep 3')
    assert_copied_under_writes(BACKUP)
  end

  def test_a_hanging_volume_fails_the_copy_before_it_fails_a_write
    wrap('dd', 'sleep 600')
    wrap('timeout', 'echo "$1" >~/limit; set -- 1 "${@:2}"')
    write_steadily { refute run_script(BACKUP) }
    assert_includes @output, 'migrate to MariaDB'
    assert_operator Integer(File.read("#{@home}/limit")) * 1000, :<, read_timeout_ms
  end

  def test_a_failed_read_fails_the_backup
    wrap('dd', 'exit 1')
    refute run_script(BACKUP)
  end

  def test_a_lost_lock_fails_the_backup
    wrap('dd', 'kill -KILL "$(cat ~/client)"')
    wrap('sqlite3', 'echo $$ >~/client')
    refute run_script(BACKUP)
  end

  def test_a_corrupt_database_fails_the_backup
    File.write(@live, 'x' * 4096, 2 * 4096)
    refute run_script(BACKUP)
    assert_includes @output, 'corrupt'
  end

  def test_the_transaction_of_a_killed_writer_is_omitted
    # With a small cache, SQLite writes to the file before the commit.
    Open3.capture2e('sqlite3', @live, 'PRAGMA cache_size = 5; BEGIN; UPDATE first SET commits = 7; DELETE FROM history', '.shell kill -KILL $PPID')
    assert_path_exists "#{@live}-journal"
    assert run_script(BACKUP), @output
    assert_equal %w[0 1000], query(@copy, 'SELECT commits FROM first; SELECT COUNT(*) FROM history')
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
  def test_unchanged_pages_keep_their_position
    query(@live, 'DELETE FROM history WHERE rowid = 1')
    assert run_script(BACKUP), @output
    assert FileUtils.identical?(@live, @copy)
  end

  private

  def assert_copied_under_writes(script)
    earlier = write_steadily { assert run_script(script), @output }
    first, last, integrity = query(@copy, 'SELECT commits FROM first; SELECT commits FROM last; PRAGMA integrity_check')
    assert_equal [first, 'ok'], [last, integrity]
    assert_operator Integer(first), :>=, earlier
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
