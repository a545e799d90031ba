require_relative '../runtime/oned'
require_relative 'disk'
require_relative 'nic'

module Admission
  # The VM template that `oneimage restore` creates as its caller, from all attributes of the VM in the backup.
  module RestoredTemplate
    # The new VM gets the current values of these from its datastores and networks.
    INHERITED = (Disk::CONNECTION.map { |name| "DISK/#{name}" } + (Nic::WIRING + Nic::OPTIONS).flat_map { |name| ["NIC/#{name}", "NIC_ALIAS/#{name}"] }).freeze

    # @param template [Hash{String => String, Hash, Array}]
    # @param user [String] the caller's name
    # @return [Hash] the template, without the attributes that the caller may not set
    def self.strip(template, user)
      oned = Oned.new(port: 2633, timeout: 60)
      is_administrator = oned.as(user).document('one.user.info', -1).at_xpath('/USER/GROUPS[ID=0]')
      paths = is_administrator ? [] : INHERITED + oned.document('one.system.config').xpath('/*/VM_RESTRICTED_ATTR').map(&:text)
      paths.map { |path| path.upcase.split('/') }.each_with_object(template) do |(name, field), result|
        next result.delete(name) if field.nil? && result[name].is_a?(String)

        [result[name]].flatten.grep(Hash).each { |section| section.delete(field) }
      end
    end
  end
end
