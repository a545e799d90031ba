# Usage: backup_filter.rb REPOSITORY GRANT
# The forced command of a host that may add a backup. The host's own command line is never run.
require 'set'

module Confinement
  # An SFTP server that lets restic add a backup to one repository. A host can't read a backup's content, or change an existing file.
  class BackupFilter
    MAX_PACKET_BYTES = 262_144
    # The request types of SFTP version 3.
    INIT, OPEN, CLOSE, READ, WRITE, LSTAT, FSTAT, SETSTAT, FSETSTAT, OPENDIR, READDIR, REMOVE, MKDIR = 1, *3..14
    STAT, RENAME, READLINK = *17..19
    EXTENDED = 200
    READ_ONLY = 0x01
    CREATE_EXCLUSIVELY = 0x28
    # sftp-server answers READLINK with "permission denied", so a refused request becomes one.
    SERVER = %w[/usr/lib/openssh/sftp-server -P readlink -u 077].freeze

    # @param repository [String] a directory
    # @param grant [String] a directory that exists while the backup runs
    def initialize(repository, grant)
      @prefix = "#{repository}/".b
      @grant = grant
      @temporary = Set.new
    end

    def run
      IO.popen(SERVER, 'wb') do |server|
        while (size = $stdin.binmode.read(4)&.unpack1('N'))
          abort 'The SFTP request has an invalid size.' unless size.between?(5, MAX_PACKET_BYTES)
          packet = $stdin.read(size)
          abort 'The backup has ended.' unless packet&.bytesize == size && File.exist?(@grant)
          packet = filter(packet)
          server.write([packet.bytesize].pack('N'), packet)
        end
      end
    end

    private

    def filter(packet)
      type, id = packet.unpack('CN')
      return packet if [INIT, CLOSE, READ, WRITE, FSTAT, READDIR].include?(type)

      @fields = packet.byteslice(5..)
      subject = take_string
      # restic sets modes, which would also apply to a file that it may only read. These requests succeed without an effect.
      return [type, id, subject.bytesize, subject, 0].pack('CNNa*N') if type == FSETSTAT || (type == SETSTAT && locate(subject))

      allowed?(type, subject) ? packet : [READLINK, id, 0].pack('CNN')
    end

    def take_string = @fields.slice!(0, 4 + @fields.unpack1('N').to_i).byteslice(4..).to_s

    # Returns the name in the repository, or nil for any other path. restic before 0.17 also looks for the directory "key".
    def locate(path)
      name = "#{path.chomp('/')}/".delete_prefix(@prefix).chomp('/')
      name if "#{path}/".start_with?(@prefix) && name.match?(%r{\A(?:config|(?:keys?|index|snapshots|locks|data(?:/\h\h)?)(?:/\h{64}[\w-]*)?)?\z}n)
    end

    def allowed?(type, subject)
      return allowed_extension?(subject) if type == EXTENDED

      name = locate(subject) or return false
      case type
      when LSTAT, STAT, OPENDIR then true
      when OPEN then allow_opening(subject, name, @fields.unpack1('N').to_i)
      when MKDIR then name.match?(%r{\A(?:locks|data/\h\h)\z}n)
      when REMOVE then @temporary.include?(subject) || name.match?(%r{\Alocks/\h{64}\z}n)
      when RENAME then new_name?(subject, take_string)
      end
    end

    def allowed_extension?(name)
      name == 'posix-rename@openssh.com' ? new_name?(take_string, take_string) : name == 'fsync@openssh.com'
    end

    def allow_opening(path, name, flags)
      return name.match?(%r{\A(?:config|(?:keys|index|locks)/\h{64})\z}n) if flags == READ_ONLY

      flags.allbits?(CREATE_EXCLUSIVELY) && name.match?(%r{\A(?!key).*/\h{64}-restic-temp-\h+\z}n) && !File.exist?(path) && @temporary.add(path)
    end

    def new_name?(old, new) = @temporary.delete?(old) && new == old[/\A.*(?=-restic-temp-)/n] && !File.exist?(new)
  end
end

Confinement::BackupFilter.new(*ARGV).run
