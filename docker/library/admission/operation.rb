require_relative 'archive'
require_relative 'backups'
require_relative 'graphics'
require_relative 'machine'
require_relative 'raw_disk'

module Admission
  # A message from oned to the virtualization driver.
  class Operation
    # These give a VM something new. Any other action must work for every VM, so it loses the invalid attributes instead.
    CHECKED = %i[ATTACHDISK ATTACHNIC DEPLOY MIGRATE RESIZE RESTORE UPDATENIC UPDATESG].freeze

    # @param cloud [Cloud]
    # @param name [Symbol]
    # @param message [String] XML in Base64
    def initialize(cloud, name, message)
      @name = name
      @message = message
      @root = Nokogiri::XML(message.unpack1('m'), &:huge).root
      @machine = Machine.new(cloud, @root.at_xpath('VM'))
    end

    # @return [String] the message for the action
    # @raise [Refusal]
    def check
      @root.xpath('HOST[string()] | MIGR_HOST[string()]').each { |host| @machine.check_host(host.text) }
      check_input if @name == :EXEC
      Backups.new(@machine).check if @name == :BACKUP
      check_context if @root.at_xpath('TM_COMMAND[starts-with(., "CONTEXT")]')
      return remove_invalid unless CHECKED.include?(@name)

      @machine.check
      check_raw_disks if @name == :MIGRATE
      @name == :DEPLOY ? prepare_domain : @message
    end

    # @param reason [String]
    # @return [String] the text of a failure, which for an update begins with the object that has changed
    def format_failure(reason) = [*@root.xpath('SECURITY_GROUP_ID | VIRTUAL_NETWORK_ID').map(&:text), reason].join(' ')

    private

    def encode = [@root.to_xml(save_with: Nokogiri::XML::Node::SaveOptions::AS_XML, encoding: 'UTF-8')].pack('m0')

    def check_input
      return if @machine.read('TEMPLATE/QEMU_GA_EXEC/STDIN').match?(%r{\A[A-Za-z0-9+/=]*\z})

      raise Refusal, "The command is refused, because its input isn't in Base64. Encode it."
    end

    # A rule without one of its attributes would admit more.
    def remove_invalid
      invalid = Syntax.find_invalid(@machine.element)
      invalid.each { |attribute| (attribute.parent.name == 'SECURITY_GROUP_RULE' ? attribute.parent : attribute).remove }
      invalid.empty? ? @message : encode
    end

    def check_context
      @machine.check_syntax(%w[TEMPLATE/CONTEXT])
      @machine.check_privileges(%w[CONTEXT/FILES])
    end

    # The script creates each disk at the destination, with the format and the size that `qemu-img` guesses.
    def check_raw_disks
      host, datastore = %w[HOST DATASTORE/BASE_PATH].map { |path| @root.at_xpath(path).text }
      RawDisk.list(@machine).each { |disk| disk.check_copy(host, "#{datastore}/#{@machine.id}/disk.#{disk.id}") }
    end

    def prepare_domain
      @machine.check_privileges
      file = @root.at_xpath('LOCAL_DEPLOYMENT_FILE').text
      File.write(file, Graphics.protect(File.read(file, encoding: 'UTF-8'), @machine))
      @machine.store_approvals
      repack_state
    end

    def repack_state
      states = @machine.element.xpath('USER_TEMPLATE/TPM_STATE[string()]')
      states.each { |state| state.content = Archive.repack(state.text) }
      states.empty? ? @message : encode
    end
  end
end
