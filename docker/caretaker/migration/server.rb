require 'etc'
require 'open3'

# The program that `migrate` runs on the old front-end. README.md lists its actions. The server may have Ruby 2.5.
module Migration
  class Failure < StandardError; end

  # The old front-end's server: its commands, its user and its oned.conf.
  module Server
    HOME = '/var/lib/one'.freeze
    TOKEN = /"(?:[^"\\]|\\.)*"|#.*|[\[\],=]|[^\s"#\[\],=]+/

    class << self
      # Returns a command's output. Raises if the command fails.
      def run(*command, input: '')
        out, err, status = Open3.capture3(*command, stdin_data: input, binmode: true)
        raise Failure, "#{command.first} failed: #{err.force_encoding('UTF-8').scrub.strip.lines.last || status}" unless status.success?

        out.force_encoding('UTF-8').scrub
      rescue Errno::ENOENT
        raise Failure, "the command #{command.first} is missing. Install it."
      end

      # Returns a command's output, whatever its exit code is, or '' if the command is missing.
      def query(*command)
        Open3.capture3(*command).first.scrub
      rescue Errno::ENOENT
        ''
      end

      # oneadmin can redirect every path in its home with a link, and NFS servers don't trust root.
      def become_oneadmin
        user = Etc.getpwnam('oneadmin')
        Process.initgroups(user.name, user.gid)
        Process::GID.change_privilege(user.gid)
        Process::UID.change_privilege(user.uid)
        ENV.update('HOME' => HOME, 'USER' => user.name)
        Dir.chdir('/')
      end

      # Runs the block as oneadmin, in another process.
      def run_as_oneadmin
        pid = fork do
          become_oneadmin
          yield
        rescue Failure => e
          abort(e.message)
        end
        exit(1) unless Process.wait2(pid).last.success?
      end

      # Returns a value from oned.conf, such as DB/BACKEND, or nil.
      def read_setting(path)
        @settings ||= parse_settings(File.read('/etc/one/oned.conf').scrub.scan(TOKEN).reject { |token| token.start_with?('#') })
        @settings[path]
      end

      def read_version
        run('oned', '--version')[/OpenNebula (\d+\.\d+\.\d+)/, 1] or raise Failure, '`oned --version` printed no version.'
      end

      def find_datastore_directory(id)
        "#{read_setting('DATASTORE_LOCATION') || "#{HOME}/datastores"}/#{Integer(id)}"
      end

      private

      def parse_settings(tokens)
        block = nil
        tokens.each_cons(3).with_object({}) do |(key, sign, value), settings|
          block = nil if key == ']'
          next unless sign == '='

          if value == '['
            block = key
          else
            settings[[block, key].compact.join('/').upcase] ||= value.sub(/\A"(.*)"\z/m, '\1').gsub('\"', '"')
          end
        end
      end
    end
  end
end
