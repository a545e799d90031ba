require_relative '../runtime/administrators'
require_relative '../runtime/oned'
require_relative 'disk'
require_relative 'nic'

module Admission
  # The VM template that `oneimage restore` creates as its caller, from all attributes of the VM in the backup.
  module RestoredTemplate
    # The new VM gets the current values of these from its datastores and networks.
    INHERITED = (['DISK'].product(Disk::CONNECTION) + %w[NIC NIC_ALIAS].product(Nic::WIRING + Nic::OPTIONS + Nic::FILTERS)).map { |path| path.join('/') }.freeze

    # @param template [Hash{String => String, Hash, Array}]
    # @param user [String] the caller's name
    # @return [Hash] the template, without the attributes that the caller may not set
    def self.strip(template, user)
      oned = Oned.new(port: 2633, timeout: 60)
      administrators = Administrators.new { oned.document('one.group.info', 0).root }
      is_administrator = administrators.include?(oned.as(user).document('one.user.info', -1).at_xpath('/USER/ID').text)
      paths = is_administrator ? [] : INHERITED + oned.document('one.system.config').xpath('/*/VM_RESTRICTED_ATTR').map(&:text)
      # Earlier releases restrict a section only by its attributes.
      has_whole_sections = Gem::Version.new(oned.call('one.system.version')) >= Gem::Version.new('7.5')
      paths.map { |path| path.upcase.split('/') }.each_with_object(template) do |(name, field), result|
        next result.delete(name) if field.nil? && (has_whole_sections || result[name].is_a?(String))

        [result[name]].flatten.grep(Hash).each { |section| section.delete(field) }
      end
    end
  end
end
