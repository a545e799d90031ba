require_relative '../runtime/clock'
require_relative '../runtime/key'
require_relative '../runtime/notes'

module Admission
  # The values that an administrator has given to a VM. A value counts if an administrator has shared a VM template that has it too. The
  # VM keeps a signature of it, so that it still starts after that template has changed.
  class Approvals
    include Clock

    ATTRIBUTE = 'APPROVED_VALUES'.freeze
    # The note with the ID of the key that has made the stored signatures.
    SIGNER = 'signing key'.freeze
    # How long a check waits for identity/resigning.rb, which runs when oned starts.
    RESIGNING_SECONDS = 60
    VARIABLE = /\$\w+(?:\[[^\]]*\])?/

    # @param machine [Machine]
    def initialize(machine)
      @machine = machine
      @stored = machine.read("USER_TEMPLATE/#{ATTRIBUTE}").split
      @added = []
    end

    # @param attribute [Nokogiri::XML::Element]
    # @return [Boolean]
    def approve?(attribute)
      return true if @stored.include?(sign(attribute))
      return false unless @machine.administrators? || templated?(attribute) || resigned?(attribute)

      add(attribute)
      true
    end

    # @param attribute [Nokogiri::XML::Element]
    def add(attribute) = @added << sign(attribute)

    # @return [Hash{String => String}, nil] the change of the VM's attributes, if there are new approvals
    def build_update = (@added - @stored).empty? ? nil : { ATTRIBUTE => (@stored | @added).join(' ') }

    # @param former [Key]
    # @return [Hash{String => String}] the current signatures, by the stored ones that the former key has made
    # @yieldparam attribute [Nokogiri::XML::Element] one that only its signature approves
    def list_replacements(former)
      signed = @machine.element.xpath('TEMPLATE//*[not(*)]').select { |attribute| @stored.include?(sign(attribute, former)) }
      signed.each { |attribute| yield attribute unless @machine.administrators? || templated?(attribute) }
      signed.to_h { |attribute| [sign(attribute, former), sign(attribute)] }
    end

    private

    def sign(attribute, key = Key) = key.derive("approval #{Machine.name_attribute(attribute)}=#{attribute.text}").unpack1('H16')

    # oned may have sent the VM before its signatures were replaced.
    def resigned?(attribute)
      return false if @stored.empty?

      within(RESIGNING_SECONDS, every: 0.5) { Notes.new(@machine.cloud).read(SIGNER) == Key.current.id } or
        raise Problem, 'its approvals are still being signed with a new key'
      @stored = Machine.load(@machine.cloud, @machine.id).read("USER_TEMPLATE/#{ATTRIBUTE}").split
      @stored.include?(sign(attribute))
    end

    def templated?(attribute)
      paths = [Machine.name_attribute(attribute), *("NIC_DEFAULT/#{attribute.name}" if attribute.parent.name == 'NIC')]
      paths.flat_map { |path| @machine.list_templates(path).flat_map { |template| template.xpath("TEMPLATE/#{path}").map(&:text) } }.any? do |value|
        attribute.parent.name == 'CONTEXT' ? expands_to?(value, attribute.text) : value == attribute.text
      end
    end

    def expands_to?(value, text) = text.match?(/\A#{value.split(VARIABLE, -1).map { |part| Regexp.escape(part) }.join('(?:\w[\w.@-]*)?')}\z/)
  end
end
