require 'rexml/document'
require_relative '../runtime/administrators'
require_relative '../runtime/oned'
require_relative 'destination'
require_relative 'refusal'
require_relative 'stored_disk'

module Imports
  # A message from oned to the datastore or marketplace driver. The driver's scripts put a user's attributes into shell commands, and read any source that
  # the user names with oneadmin's rights.
  class Request
    ACTIONS = %i[stat cp mkfs clone export].freeze
    # Characters that mean nothing to a shell.
    PLAIN = %r{\A[[:alnum:]_./+@%:=,-]*\z}
    PLAIN_ATTRIBUTES = %w[FORMAT FS TEMPLATE/MD5 TEMPLATE/SHA1].freeze
    # The scripts put a URL in single quotes, and print it with `echo -e`.
    UNSAFE_IN_URL = /[^!-~]|['"`\\]/n
    BACKUP_URL = %r{\A(?:restic|rsync)(?:\+rbd)?://(?<datastore>\d+)/\d*/(?<chain>[^/]+)/}
    # With these drivers, PATH names something on a host.
    HOST_DRIVERS = %w[dev dummy iscsi_libvirt virtiofs].freeze
    FILES_DATASTORE = '2'.freeze
    # caller.c links this, followed by the ID of a request for a size, to the ID of the user who asks.
    CALLER = '/run/one/size-request-'.freeze

    # @param oned [Oned]
    # @param action [Symbol]
    # @param id [String] of the image, or of a request for a size
    # @param message [String] in Base64
    # @return [String] the message for the action's script
    # @yieldparam reason [String] why the action is refused
    def self.check(oned, action, id, message)
      ACTIONS.include?(action) ? new(oned, message).check(action, id) : message
    rescue Refusal, Problem, Oned::Silent => e
      yield e.message
    end

    # @param oned [Oned]
    # @param message [String] in Base64
    def initialize(oned, message)
      @oned = oned
      @message = message
      @root = REXML::Document.new(message.unpack1('m')).root
      @path = read('IMAGE/PATH')
    end

    # @param action [Symbol]
    # @param id [String]
    # @return [String] the message for the action's script
    # @raise [Refusal]
    def check(action, id)
      return check_stored_disk(action) if %i[clone export].include?(action)

      user = action == :stat ? take_caller(id) : read('IMAGE/UID')
      PLAIN_ATTRIBUTES.each { |name| require_plain(name) }
      check_path unless @path.empty? || url?
      is_administrator = administrator?(user)
      # `stat` returns only a size.
      authorize(action) unless action == :stat || is_administrator
      Confinement::Driver.action.environment = build_environment(is_administrator)
      encode_url
    end

    private

    attr_reader :oned

    def read(path, parent = @root) = list(path, parent).first.to_s
    def list(path, parent = @root) = parent.get_elements(path).map { |element| REXML::XPath.match(element, './/text()').map(&:value).join }
    def url? = @path.match?(%r{\Ahttps?://})
    def owner = oned.as(read('IMAGE/UNAME'))
    def administrator?(user) = !user.empty? && (@administrators ||= Administrators.new { oned.document('one.group.info', 0).root }).include?(user)
    def administrators_market? = administrator?(read('MARKETPLACE/UID'))

    # oned copies an attribute of the user's into this message without escaping it, so the datastore's settings must be its own.
    def take_caller(id)
      raise Refusal, 'The image is refused, because its attributes have XML. Remove it.' unless @root.elements.map(&:name) == %w[IMAGE DATASTORE]

      File.readlink("#{CALLER}#{id}").tap { File.delete("#{CALLER}#{id}") }
    rescue Errno::ENOENT
      ''
    end

    def keeps_archives? = read('DATASTORE/TYPE') == FILES_DATASTORE || read('DATASTORE/TEMPLATE/NO_DECOMPRESS').casecmp?('yes')
    def host_device? = (HOST_DRIVERS - ['dummy']).include?(read('DATASTORE/DS_MAD'))

    # These scripts let `qemu-img` guess the format, and a guest decides what the first bytes of a saved raw disk are.
    def check_stored_disk(action)
      # An app of a VM template or a service template has no image.
      return @message unless @root.elements['IMAGE']

      original = oned.document('one.image.info', Integer(read(action == :clone ? 'IMAGE/CLONING_ID' : 'IMAGE/ID'), 10)).root
      format, file, datastore = %w[FORMAT SOURCE DATASTORE_ID].map { |name| original.at_xpath(name).text }
      reference = StoredDisk.find_image_reference(file, oned.document('one.datastore.info', Integer(datastore, 10)).root) if format == 'raw'
      reference ? raise(Refusal, "The copy is refused, because the raw image begins with a disk image that refers to #{Header.describe(reference)}.") : @message
    end

    def build_environment(is_administrator)
      { Destination::VARIABLE => (Destination::EVERYWHERE if is_administrator || administrators_market?),
        Header::KEEP_ARCHIVES => ('yes' if keeps_archives?) }.compact
    end

    def encode_url
      return @message unless url? && UNSAFE_IN_URL.match?(@path.b)

      element = @root.elements['IMAGE/PATH']
      element.children.each(&:remove)
      element.add_text(@path.b.gsub(UNSAFE_IN_URL) { |byte| format('%%%02X', byte.ord) })
      [@root.to_s].pack('m0')
    end

    def check_path
      require_plain('PATH')
      require_safe_directory unless @path.include?('://') || HOST_DRIVERS.include?(read('DATASTORE/DS_MAD'))
    end

    def require_plain(name)
      return if list("IMAGE/#{name}").all?(PLAIN)

      raise Refusal, "The image is refused, because its #{File.basename(name)} has special characters. Use only letters, digits and _./+@%:=,-"
    end

    # Only some of the drivers make this test, and none of them for `stat`.
    def require_safe_directory
      script = '. /var/lib/one/remotes/datastore/libfs.sh && set_up_datastore "" "$1" "$2" && check_restricted "$3"'
      directories = %w[RESTRICTED_DIRS SAFE_DIRS].map { |name| read("DATASTORE/TEMPLATE/#{name}") }
      return if IO.popen(['bash', '-c', script, 'bash', *directories, File.expand_path(@path)], &:read) == "0\n"

      raise Refusal, "The image is refused, because #{@path} is in the datastore's RESTRICTED_DIRS. Upload the file, or use a URL."
    end

    # With a marketplace in the message, oned has replaced PATH with the app's source.
    def authorize(action)
      raise Refusal, 'The image is refused, because its datastore uses devices of the hosts. Ask an administrator to create it.' if host_device?
      return if action == :mkfs

      owner.call('one.marketapp.info', Integer(read('IMAGE/TEMPLATE/FROM_APP'), 10)) if @root.elements['MARKETPLACE']
      return if administrators_market? || !@path.include?('://') || url? || own_backup?

      raise Refusal, "The image is refused, because its PATH isn't an HTTP URL, a file or a backup that its owner may use. Correct PATH."
    end

    def own_backup?
      url = BACKUP_URL.match(@path) or return false
      snapshots = url[:chain].split(',').map { |link| link.split(':').last }
      owner.document('one.imagepool.info', -2, -1, -1).xpath("/IMAGE_POOL/IMAGE[TYPE=6 and DATASTORE_ID=#{url[:datastore]}]").any? do |backup|
        snapshots.any? && (snapshots - backup.xpath('SOURCE | BACKUP_INCREMENTS/INCREMENT/SOURCE').map(&:text)).empty?
      end
    end
  end
end
