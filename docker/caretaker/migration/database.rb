require 'tempfile'
require_relative 'server'

module Migration
  # The old front-end's SQLite or MySQL database.
  module Database
    FILE = "#{Server::HOME}/one.db".freeze
    # The transaction holds a shared lock, for less than the 2.5 seconds after which oned drops a write.
    LOCKED_COPY = <<~SQL.freeze
      BEGIN; SELECT COUNT(*) FROM sqlite_master;
      .shell timeout -s KILL 2 dd if="$SOURCE" of="$COPY" bs=1M conv=notrunc status=none && echo copied
    SQL

    class << self
      def mysql?
        Server.read_setting('DB/BACKEND').to_s.casecmp?('mysql')
      end

      # Returns the rows of the statements' result.
      def query(statements)
        return with_login { |login| Server.run('mysql', login, '-N', '-B', '--binary-mode', name, input: statements) }.lines.map(&:split) if mysql?
        raise Failure, "#{FILE} doesn't exist. Start OpenNebula once, or check DB/BACKEND in oned.conf." unless File.exist?(FILE)

        Server.run('sqlite3', '-bail', '-separator', ' ', '-cmd', '.timeout 60000', FILE, input: statements).lines.map(&:split)
      end

      def read_value(statement)
        query(statement).flatten.first
      end

      # Returns the XML of each object in a table. oned stores UTF-8 even in a latin1 column, so the server must not convert it.
      def list_bodies(table, condition = '1 = 1')
        query("SELECT HEX(body) FROM #{table} WHERE #{condition} ORDER BY oid;").map { |row| row.pack('H*').force_encoding('UTF-8').scrub }
      end

      def list_ids(table, condition)
        query("SELECT oid FROM #{table} WHERE #{condition} ORDER BY oid;").flatten.map(&:to_i)
      end

      def list_tables
        query(mysql? ? 'SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE();' : 'SELECT name FROM sqlite_master;').flatten
      end

      # Returns the character sets of OpenNebula's tables on a MySQL server.
      def list_character_sets
        query("SELECT DISTINCT character_set_name FROM information_schema.columns WHERE table_schema = DATABASE() AND column_name = 'body';").flatten
      end

      # Gives a MySQL database the character set of its tables, without which oned doesn't start.
      def match_character_set
        collation = read_value("SELECT table_collation FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'system_attributes';")
        character_set = collation.to_s[/\A([a-z\d]+)_\w+\z/, 1]
        query("ALTER DATABASE CHARACTER SET #{character_set} COLLATE #{collation};") if character_set
      end

      def count_bytes
        return File.size(FILE) unless mysql?

        read_value('SELECT SUM(data_length + index_length) FROM information_schema.tables WHERE table_schema = DATABASE();').to_i
      end

      # Writes a consistent copy into a directory, under its name in a backup.
      def dump(directory)
        return copy_sqlite(FILE, "#{directory}/database.sqlite") unless mysql?

        options = ['--single-transaction', '--quick', '--no-tablespaces', '--hex-blob', "--result-file=#{directory}/database.sql"]
        # By default, MySQL's client needs the RELOAD privilege on a server with GTIDs, and a table that MariaDB lacks.
        options += %w[set-gtid-purged column-statistics].select { |each| Server.query('mysqldump', '--help').include?(each) }.map { |each| "--#{each}=OFF" }
        with_login { |login| Server.run('mysqldump', login, *options, name) }
      end

      # Copies a SQLite file that oned may be writing to. `.backup` starts over after each write, so it is only the fallback.
      def copy_sqlite(source, copy)
        client = ['env', "SOURCE=#{source}", "COPY=#{copy}", 'sqlite3', '-bail', '-cmd', '.timeout 60000', source]
        if Server.run(*client, input: 'PRAGMA journal_mode;').strip != 'wal'
          # This inconsistent copy fills the page cache, which shortens the lock.
          Server.run('cp', source, copy)
          return if Server.run(*client, input: LOCKED_COPY).include?('copied')

          File.delete(copy)
        end
        Server.run(*client, input: ".backup '#{copy}'\n")
      end

      # Yields a stream that takes a MySQL dump.
      def load(&block)
        with_login { |login| IO.popen(['mysql', login, '--binary-mode', name], 'wb', &block) }
        raise Errno::EPIPE unless Process.last_status.success?
      rescue Errno::EPIPE
        raise Failure, 'mysql failed to load the database, for the reason above.'
      end

      private

      def name
        Server.read_setting('DB/DB_NAME') || 'opennebula'
      end

      # Other users can read a process's arguments.
      def with_login
        values = { 'host' => 'SERVER', 'port' => 'PORT', 'user' => 'USER', 'password' => 'PASSWD' }.transform_values { |key| Server.read_setting("DB/#{key}") }
        %w[user password].each { |key| values[key] ||= 'oneadmin' }
        lines = values.reject { |_, value| [nil, '', '0'].include?(value) }.map { |key, value| "#{key}=\"#{value.gsub(/["\\]/) { |sign| "\\#{sign}" }}\"\n" }
        Tempfile.create('login') do |file|
          File.write(file.path, "[client]\ndefault-character-set=utf8mb4\nmax-allowed-packet=1G\n#{lines.join}")
          yield "--defaults-extra-file=#{file.path}"
        end
      end
    end
  end
end
