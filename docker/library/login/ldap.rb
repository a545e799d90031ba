#!/usr/bin/ruby
# OpenNebula's LDAP driver, corrected for names that it can't handle. Its answer is "ldap NAME DN GROUP...".
require 'stringio'
require 'uri'

packaged = ENV.fetch('PACKAGED', '/usr/share/opennebula-kubernetes/remotes/auth/ldap/authenticate')

module OpenNebula
  # Distinguished names in one form. Servers write characters such as commas and umlauts as hexadecimal digits, and people don't.
  module DistinguishedNames
    SPECIAL = /[ "#+,;<=>\\]/n.freeze

    def self.plain(name)
      name.to_s.b.gsub(/\\(\h\h)/n) { |code| (byte = code[1..].hex.chr).match?(SPECIAL) ? "\\#{byte}" : byte }.force_encoding('UTF-8')
    end

    def initialize(options)
      super
      %i[group group_admin_group_dn].each { |key| @options[key] &&= DistinguishedNames.plain(@options[key]) }
      @mapping = @mapping.transform_keys { |group| DistinguishedNames.plain(group) }
    end

    def find_user(name)
      super.tap { |_, _, _, groups| groups&.map! { |group| DistinguishedNames.plain(group) } }
    end

    # The driver searches by a filter, in which a backslash has to be escaped.
    def get_groups # rubocop:disable Naming/AccessorMethodName
      field = @options[:user_group_field]
      @user[field] = Net::LDAP::Filter.escape(@user[field].first.to_s) unless @options[:rfc2307bis]
      super
    end

    def in_hash_ignore_case?(groups, name)
      super(groups, DistinguishedNames.plain(name))
    end
  end

  # The packaged file adds the rest.
  class LdapAuth
    prepend DistinguishedNames
  end
end

answer = $stdout = StringIO.new
begin
  load packaged
rescue SystemExit => e
  code = e.status
end
$stdout = STDOUT
driver, name, rest = answer.string.split(' ', 3)
if name
  # oned looks for the name as people type it. They must encode the characters that it rejects, such as a space.
  decoded = URI.decode_www_form_component(name.gsub('+', '%2B')).downcase
  puts "#{driver} #{decoded.match?(/[\s|\\"{}<>#]/) ? name : decoded} #{rest}"
end
exit code || 0
