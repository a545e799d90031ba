require_relative '../runtime/key'

module Admission
  # The values that an administrator has given to a VM. A value counts if an administrator has shared a VM template that has it too. The
  # VM keeps a signature of it, so that it still starts after that template has changed.
  class Approvals
    ATTRIBUTE = 'APPROVED_VALUES'.freeze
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
      return false unless @machine.administrators? || templated?(attribute)

      add(attribute)
      true
    end

    # @param attribute [Nokogiri::XML::Element]
    def add(attribute) = @added << sign(attribute)

    # @return [Hash{String => String}, nil] the change of the VM's attributes, if there are new approvals
    def build_update = (@added - @stored).empty? ? nil : { ATTRIBUTE => (@stored | @added).join(' ') }

    private

    def sign(attribute) = Key.derive("approval #{Machine.name_attribute(attribute)}=#{attribute.text}").unpack1('H16')

    def templated?(attribute)
      path = "TEMPLATE/#{Machine.name_attribute(attribute)}"
      path += " | TEMPLATE/NIC_DEFAULT/#{attribute.name}" if attribute.parent.name == 'NIC'
      @machine.list_templates.flat_map { |template| template.xpath(path).map(&:text) }.any? do |value|
        attribute.parent.name == 'CONTEXT' ? expands_to?(value, attribute.text) : value == attribute.text
      end
    end

    def expands_to?(value, text) = text.match?(/\A#{value.split(VARIABLE, -1).map { |part| Regexp.escape(part) }.join('(?:\w[\w.@-]*)?')}\z/)
  end
end
