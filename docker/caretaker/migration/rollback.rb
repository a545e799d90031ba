require 'fileutils'
require_relative 'fence'
require_relative 'storage'
require_relative 'transfer'

module Migration
  # Replaces a fenced server's database and keys with those of the pod. The fence stays in place throughout.
  module Rollback
    BACKUPS = "#{Server::HOME}/backups".freeze
    # The state of a rollback: the zones from before it, and its ID once the database is loaded.
    ZONES = "#{BACKUPS}/migration-zones".freeze
    LOADED = "#{BACKUPS}/migration-loaded".freeze
    # A statement of mysqldump, up to its table's name. A row can't match, because its line breaks are escaped.
    STATEMENT = %r{\A(?:DROP TABLE IF EXISTS|CREATE TABLE|LOCK TABLES|INSERT INTO|/\*!\d+ ALTER TABLE) `?\K\w+}

    class << self
      def read_loaded
        File.read(LOADED) if File.exist?(LOADED)
      end

      # Checks that the server can load the tar archive on stdin, without changing its data.
      def try_backup
        unpack do |directory|
          needed = Database.count_bytes + Dir.glob("#{directory}/database.*").sum { |file| File.size(file) }
          raise Failure, "#{Server::HOME} needs #{(needed >> 20) + 1} MiB free for the database. Free up space." if Storage.measure(BACKUPS)[:free] < needed
          next load_dump(directory) { false } if Database.mysql?

          result = Server.run('sqlite3', '-bail', "#{directory}/database.sqlite", 'PRAGMA quick_check(1)').strip
          raise Failure, "the front-end's database is corrupt: #{result}. Restore a backup first." unless result == 'ok'
        end
      end

      # Loads the tar archive on stdin.
      def receive_backup(id)
        unpack do |directory|
          next if read_loaded == id

          keep_former(id)
          Fence.add_note('load', id)
          copy_home("#{directory}/home")
          authorize_own_key
          load_database(directory)
          Database.query(File.read("#{ZONES}-#{id}"))
          Server.run('sync', '-f', Server::HOME)
          File.write(LOADED, id)
        end
      end

      # Puts back the database and the keys that a rollback has replaced, in whole or in part.
      def revert(id)
        Services.lock
        Fence.add_note('load', id)
        FileUtils.rm_f(LOADED)
        copy_home("#{BACKUPS}/before-#{id}", '--exclude=/database.*')
        load_database("#{BACKUPS}/before-#{id}")
        FileUtils.rm_f("#{ZONES}-#{id}")
        Fence.add_note('load', '')
      end

      private

      def unpack
        Transfer.in_scratch do |directory|
          is_complete = system('tar', '-C', directory, '-xf', '-') && File.exist?("#{directory}/complete")
          raise Failure, 'the transfer was interrupted, or /var/tmp is full.' unless is_complete

          Services.lock
          yield directory
        end
      end

      # The home directory keeps its own mode.
      def copy_home(directory, *options)
        sources = Dir.children(directory).map { |name| "#{directory}/#{name}" }
        Server.run('rsync', '-rlpIK', '--exclude=authorized_keys*', '--exclude=/.ssh/front-end.conf', *options, *sources, "#{Server::HOME}/")
      end

      def load_database(directory)
        if Database.mysql?
          # Both sides have the same schema version, so the table with the fence is never replaced.
          load_dump(directory) { |table| table != Fence::TABLE }
          Database.match_character_set
        else
          Server.run('sqlite3', '-bail', "#{directory}/database.sqlite", input: Fence.format_copy)
          Database.query(".restore '#{directory}/database.sqlite'\n")
        end
      end

      # Replaces the tables that the block selects. The other tables are loaded under temporary names, and then dropped.
      def load_dump(directory)
        temporary = {}
        Database.load do |input|
          File.foreach("#{directory}/database.sql", mode: 'rb') do |line|
            statement = line.sub(STATEMENT) do |table|
              next table if yield(table)

              temporary[table] ||= "opennebula_old_#{table}"
            end
            input.write(statement)
          end
        end
      ensure
        Database.query(temporary.values.map { |table| "DROP TABLE IF EXISTS #{table};" }.join)
      end

      # The zones have this server's own endpoint and Raft peers, so they outlast the load. A second try must not save a half-loaded database.
      def keep_former(id)
        return if File.exist?("#{ZONES}-#{id}")

        directory = "#{BACKUPS}/before-#{id}"
        FileUtils.mkdir_p(directory)
        Database.dump(directory)
        %w[.one .ssh].each { |name| Transfer.copy("#{Server::HOME}/#{name}", "#{directory}/#{name}", is_required: true) }
        text = Database.mysql? ? "X'%s'" : "CAST(X'%s' AS TEXT)"
        updates = Database.list_bodies('zone_pool').map do |body|
          "UPDATE zone_pool SET body = #{format(text, body.unpack1('H*'))} WHERE oid = #{Integer(Inventory.read_field(body, 'ID'))};\n"
        end
        File.write("#{ZONES}.new", updates.join)
        Server.run('sync', '-f', directory)
        File.rename("#{ZONES}.new", "#{ZONES}-#{id}")
      end

      # Drivers log in to the front-end itself, and the key may have been rotated.
      def authorize_own_key
        file = "#{Server::HOME}/.ssh/authorized_keys"
        key = File.read("#{Server::HOME}/.ssh/id_rsa.pub").strip
        File.write(file, "\n#{key}\n", mode: 'a') unless File.exist?(file) && File.read(file).include?(key.split[1])
      end
    end
  end
end
