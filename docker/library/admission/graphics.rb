require 'securerandom'

module Admission
  # Keeps a VM's console from the network.
  module Graphics
    WILDCARD = /\A[0:.\[\]]*\z/

    # Edits the text, because the host's script depends on the quotes that oned writes.
    # @param domain [String] the XML from oned, of a VM whose syntax is valid
    # @param machine [Machine]
    # @return [String]
    def self.protect(domain, machine)
      return domain unless machine.element.at_xpath('TEMPLATE/GRAPHICS')

      domain.sub(%r{<graphics( type=[^>]*)/>}) do
        values = Regexp.last_match(1).scan(/(\w+)='([^']*)'/).to_h
        values['listen'] = '127.0.0.1' unless named_by_administrator?(values['listen'].to_s, machine)
        # VNC allows eight characters.
        values['passwd'] ||= SecureRandom.base64(6)
        "<graphics #{values.map { |name, value| "#{name}='#{value}'" }.join(' ')}/>"
      end
    end

    # If the VM names no address, it comes from the host, the cluster or the driver's configuration.
    def self.named_by_administrator?(address, machine)
      own = machine.element.at_xpath('TEMPLATE/GRAPHICS/LISTEN[string()]')
      !WILDCARD.match?(address) && address != '127.0.0.1' && (own.nil? || machine.approvals.approve?(own))
    end
    private_class_method :named_by_administrator?
  end
end
