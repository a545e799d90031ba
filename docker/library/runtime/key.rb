require 'openssl'

# The key from which the front-end derives its seals and signatures. It follows from oneadmin's SSH key, which oned never loads, and
# which every replica, backup and second site has. Rotating that key replaces this one.
class Key
  HOME = '/var/lib/one'.freeze
  # Each key that has been in use stays beside oned's credentials, so that it travels with every copy of the database.
  ARCHIVE = '.one/derived_key_'.freeze

  class << self
    # @param home [String] oneadmin's home directory
    # @return [Key]
    def current(home = HOME) = new(OpenSSL::HMAC.hexdigest('SHA256', File.read("#{home}/.ssh/id_rsa").strip, 'opennebula-kubernetes secrets'))

    # @param purpose [String]
    # @return [String] 32 bytes from the current key
    def derive(purpose) = current.derive(purpose)

    # Every user can read oned's key, so it proves only to which cloud something belongs. Release 0.1.0 derived everything from it.
    # @return [Key]
    def oned = new(File.read("#{HOME}/.one/one_key").chomp)

    # @return [Array<Key>] those that stored data may depend on, the current key first
    def list = [current, *Dir.glob("#{HOME}/#{ARCHIVE}*").map { |file| new(File.read(file)) }, oned]
  end

  # @param secret [String]
  def initialize(secret)
    @secret = secret
  end

  # @return [String] a name that doesn't reveal the key
  def id = derive('id').unpack1('H16')

  # @param purpose [String]
  # @return [String] 32 bytes
  def derive(purpose) = OpenSSL::HMAC.digest('SHA256', @secret, purpose)

  # @param home [String] oneadmin's home directory
  def archive(home)
    path = "#{home}/#{ARCHIVE}#{id}"
    return if File.size?(path) == @secret.bytesize

    File.open(path, 'w', 0o600) do |file|
      file.write(@secret)
      file.fsync
    end
  end
end

Key.current(ARGV.fetch(0)).archive(ARGV.fetch(0)) if $PROGRAM_NAME == __FILE__
