require 'open3'
require_relative '../runtime/command'
require_relative 'kinds'

module Undo
  # Rows of OpenNebula's database while oned runs, each as a hash of texts. A replica that doesn't lead has them too, and oned has no work
  # with it.
  class Database
    # The file of SQLite, and the login at a server of MariaDB or MySQL.
    FILE, LOGIN = '/var/lib/one/one.db'.freeze, '/run/one/database.cnf'.freeze

    def self.here
      return new(FILE) unless File.size?(LOGIN)

      ServerDatabase.new(LOGIN, File.read("#{LOGIN}.name").chomp)
    end

    def initialize(path)
      @path = path
    end

    def rows(table, condition = nil)
      columns(table).empty? ? [] : ask(query(table, condition)).each_line(chomp: true).map { |line| row(table, line) }
    end

    # All rows of these tables at one moment, by table and number. They are texts, which `row` reads: most are only compared.
    def all(tables)
      there = tables.reject { |table| columns(table).empty? }
      parts = ask("#{beginning}; #{there.map { |table| "#{query(table)}; SELECT '-';" }.join} COMMIT;").split("-\n", -1)
      there.zip(parts).to_h do |table, part|
        # The number comes first.
        [table, part.each_line(chomp: true).to_h { |line| [text(line[0, line.index(separator)]), line] }]
      end
    end

    # A row as a hash.
    def row(table, line)
      columns(table).zip(line.split(separator, -1).map { |value| text(value) }).to_h
    end

    private

    def query(table, condition = nil)
      "SELECT #{columns(table).map { |column| written(column) }.join(', ')} FROM #{table}#{" WHERE #{condition}" if condition}"
    end

    def text(value)
      [value].pack('H*').force_encoding('UTF-8').scrub
    end

    # Older versions lack some tables.
    def columns(table)
      @columns ||= ask(structure).lines(chomp: true).map { |line| line.split(separator) }.group_by(&:first).transform_values { |pairs| pairs.map(&:last) }
      @columns.fetch(table, [])
    end

    def ask(query)
      out, err, status = Open3.capture3(*client, stdin_data: query, binmode: true)
      raise Problem, "the database can't be read: #{err.lines.first&.chomp}" unless status.success?

      out
    end

    def client
      ['sqlite3', '-readonly', '-bail', '-batch', '-init', File::NULL, '-cmd', '.timeout 60000', @path]
    end

    def separator
      '|'
    end

    def beginning
      'BEGIN'
    end

    def structure
      "SELECT m.name, p.name FROM sqlite_master m, pragma_table_info(m.name) p WHERE m.type = 'table';"
    end

    # Any client writes texts like this without a loss.
    def written(column)
      "hex(#{column})"
    end
  end

  # The same on a server.
  class ServerDatabase < Database
    def initialize(login, name)
      super(login)
      @name = name
    end

    private

    # Text must be read as oned reads it: see library/database/charset.sh.
    def ask(query)
      super("SET character_set_connection = @@character_set_database; #{query}")
    end

    def client
      ['mysql', "--defaults-file=#{@path}", '--connect-timeout=10', '--default-character-set=utf8mb4', '-N', '-B', '-r', @name]
    end

    def separator
      "\t"
    end

    def beginning
      'START TRANSACTION WITH CONSISTENT SNAPSHOT'
    end

    def structure
      'SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = DATABASE() ORDER BY table_name, ordinal_position;'
    end

    # A number would be written in another way.
    def written(column)
      "hex(ifnull(cast(#{column} AS CHAR), ''))"
    end
  end

  # Writes rows through the API, so that all replicas and zones get them. oned reads an object from the database for each call.
  class Writer
    # Numbers that every database gives back as they are, in a column of texts too.
    NUMBER = /\A(?:0|-?[1-9]\d{0,17})\z/.freeze

    def initialize(cloud)
      @cloud = cloud
      @sqlite = cloud.document('system.config').at_xpath('DB/BACKEND')&.text != 'mysql'
    end

    # It replaces nothing: the database refuses a number or name that is taken.
    def insert(table, row)
      write(table, "INSERT INTO #{table} (#{row.keys.join(', ')}) VALUES (#{row.values.map { |value| literal(value) }.join(', ')})")
    rescue Cloud::Refusal
      raise Problem, 'the same object was created or restored concurrently: check the list again'
    end

    # Replaces a text only while it is the one that was read. A server doesn't compare texts that it sorts in different ways, so their digits are
    # compared.
    def exchange(table, condition, column, former, new)
      text = @sqlite ? column : "CAST(#{column} AS CHAR)"
      write(table, "UPDATE #{table} SET #{column} = #{literal(new)} WHERE #{condition} AND HEX(#{text}) = '#{former.unpack1('H*').upcase}'")
    end

    private

    def write(table, statement)
      @cloud.call('system.sql', statement, Kind.shared?(table))
    end

    def literal(value)
      return value if value.match?(NUMBER)
      return "''" if value.empty?

      text = "X'#{value.unpack1('H*')}'"
      @sqlite ? "CAST(#{text} AS TEXT)" : "CAST(#{text} AS CHAR)"
    end
  end
end
