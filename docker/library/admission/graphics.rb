require 'securerandom'

module Admission
  # Keeps a VM's console from the network.
  module Graphics
    WILDCARD = /\A[0:.\[\]]*\z/
    MARKUP = /[<>&']/

    # Edits the text, because the host's script depends on the quotes that oned writes.
    # @param domain [String] the XML from oned, of a VM whose syntax is valid
    # @param machine [Machine]
    # @return [String]
    def self.protect(domain, machine)
      return domain unless machine.element.at_xpath('TEMPLATE/GRAPHICS')

      escape_password(domain, machine).sub(%r{<graphics( type=[^>]*)/>}) do
        values = Regexp.last_match(1).scan(/(\w+)='([^']*)'/).to_h
        values['listen'] = '127.0.0.1' unless named_by_administrator?(values['listen'].to_s, machine)
        # VNC allows eight characters.
        values['passwd'] ||= SecureRandom.base64(6)
        "<graphics #{values.map { |name, value| "#{name}='#{value}'" }.join(' ')}/>"
      end
    end

    # oned writes the password as it is. If the domain has that text twice, the place that oned has written is unknown.
    def self.escape_password(domain, machine)
      passwords = machine.element.xpath('TEMPLATE/GRAPHICS/PASSWD').map(&:text)
      return domain if passwords.none?(MARKUP)

      written = " passwd='#{passwords.first}'"
      is_unique = passwords.one? && domain.include?(written) && domain.index(written) == domain.rindex(written)
      raise Refusal, "Use plain characters in GRAPHICS/PASSWD. The VM is refused, because that attribute can't be written into its domain." unless is_unique

      domain.sub(written) { " passwd='#{passwords.first.gsub(MARKUP) { |character| "&##{character.ord};" }}'" }
    end

    # If the VM names no address, it comes from the host, the cluster or the driver's configuration.
    def self.named_by_administrator?(address, machine)
      own = machine.element.at_xpath('TEMPLATE/GRAPHICS/LISTEN[string()]')
      !WILDCARD.match?(address) && address != '127.0.0.1' && (own.nil? || machine.approvals.approve?(own))
    end
    private_class_method :escape_password, :named_by_administrator?
  end
end
