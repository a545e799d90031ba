require_relative 'database'

module Migration
  # A server's ownership record: rows with a schema version that oned rejects, whichever init system, chart or administrator starts it.
  # The first row has the ID of the cutover or rollback that stopped the server. Each further row is a note, as NAME=VALUE.
  module Fence
    TABLE = 'local_db_versioning'.freeze
    VERSION = 'moved-to-kubernetes'.freeze

    class << self
      # Returns the fence's ID as 'fence', and the latest value of each note. Empty if the server isn't fenced.
      def read
        id, *notes = list_rows
        id ? notes.map { |note| note.partition('=').values_at(0, 2) }.to_h.merge('fence' => id) : {}
      end

      # A running oned doesn't read the version again, so it can be fenced before it is stopped.
      def create(id)
        Database.query(format_row(id)) if list_rows.empty?
      end

      def add_note(name, value)
        raise Failure, "the server isn't fenced. Run the command again." if list_rows.empty?

        Database.query(format_row("#{name}=#{value}")) unless read[name] == value
      end

      def remove
        Database.query(format_removal)
      end

      # Returns the statements that give another database this record.
      def format_copy
        "#{format_removal}#{list_rows.map { |text| format_row(text) }.join}"
      end

      private

      def list_rows
        Database.query("SELECT comment FROM #{TABLE} WHERE version = '#{VERSION}' ORDER BY oid;").flatten
      end

      def format_removal
        "DELETE FROM #{TABLE} WHERE version = '#{VERSION}';"
      end

      def format_row(text)
        comment = text.scrub.gsub(%r{[^\w@.:/=\[\]-]}, '?')[0, 250]
        "INSERT INTO #{TABLE} (oid, version, timestamp, comment) SELECT MAX(oid) + 1, '#{VERSION}', #{Time.now.to_i}, '#{comment}' FROM #{TABLE};"
      end
    end
  end
end
