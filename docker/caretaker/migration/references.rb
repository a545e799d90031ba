require 'yaml'
require_relative 'identity'

module Migration
  # Finds the objects and files that point to the old front-end. Returns names and addresses, but no other part of a value.
  class References
    # The front-end acts on the attributes of these kinds, and hosts or guests on those of the others.
    LOCAL_KINDS = %w[datastore marketplace hook].freeze
    OTHER_KINDS = %w[host cluster network vn_template secgroup template vrouter document vm].freeze
    ATTRIBUTE = %r{<(\w+)>(?:<!\[CDATA\[((?>.*?(?=\]\]>)))\]\]>|([^<]*))</\1>}m
    # Text that nothing connects to, and the URL that the cutover replaces.
    IGNORED = /\A([UG]?NAME|HOSTNAME|DESCRIPTION|ERROR|SCHED_MESSAGE|SSH_PUBLIC_KEY|ONEGATE_ENDPOINT)\z/
    SERVER_KEY = /(\ABRIDGE_LIST|_HOST|_SERVER|ENDPOINT|_URL)\z/
    LOCAL_FILE = %r{\A(/etc/one|#{Server::HOME}/remotes/(auth|datastore|hooks|ipam|market))/}

    def initialize(identity)
      @identity = identity
      @mention = Regexp.new(Regexp.union(identity.names).source, Regexp::IGNORECASE)
    end

    # Returns the kind, ID and matching attributes of each object.
    def list_objects
      mentions = ['1 = 0', *@identity.names.map { |name| "LOWER(body) LIKE '%#{name}%'" }].join(' OR ')
      tables = Database.list_tables
      (LOCAL_KINDS + OTHER_KINDS).select { |kind| tables.include?("#{kind}_pool") }.flat_map do |kind|
        search(kind, LOCAL_KINDS.include?(kind) ? '1 = 1' : "#{'state <> 6 AND ' if kind == 'vm'}(#{mentions})")
      end
    end

    # Returns the attributes of an object that point to the old front-end, such as "BRIDGE_LIST: localhost".
    def scan_object(body, is_local:)
      body.scan(ATTRIBUTE).flat_map do |key, data, text|
        value = data || text
        next [] unless is_local || @mention.match?(value)
        next [] if IGNORED.match?(key)

        scan_attribute(key, value, is_local).map { |name| "#{key}: #{name}" }
      end.uniq
    end

    # Returns the names in the changed lines of a file from Files#list_changes.
    def scan_file(file)
      text = file[:content].to_s.unpack1('m').force_encoding('UTF-8').scrub
      return scan_ldap(text) if file[:path] == '/etc/one/auth/ldap_auth.conf'

      is_local = LOCAL_FILE.match?(file[:path]) && (file[:state] == 'added' || !file[:original].nil?)
      @identity.scan((text.lines - file[:original].to_s.lines).join, is_local: is_local) | scan_proxy_targets(text)
    end

    private

    def scan_attribute(key, value, is_local)
      names = @identity.scan("#{key}=#{value}", is_local: is_local)
      return names unless names.empty?
      return [] unless is_local && SERVER_KEY.match?(key)

      list_servers(value).select { |name| @identity.include?(name) }
    end

    def search(kind, condition)
      Database.list_ids("#{kind}_pool", condition).each_slice(2000).flat_map do |ids|
        objects = Database.list_bodies("#{kind}_pool", "oid IN (#{ids.join(', ')})").map do |body|
          is_local = LOCAL_KINDS.include?(kind) && !body.match?(/<REMOTE><!\[CDATA\[YES/i)
          { kind: kind, id: body[/<ID>(\d+)/, 1], attributes: scan_object(body, is_local: is_local).first(10) }
        end
        objects.reject { |object| object[:attributes].empty? }
      end
    end

    # A `:tproxy` entry may use an alias that only DNS knows. Its loopback is the host's.
    def scan_proxy_targets(text)
      names = text.downcase.gsub(/#.*/, '').scan(/:remote_addr: *["']?([\w.-]+)/).flatten
      names.uniq.grep_v(Identity::LOOPBACK).select { |name| @identity.include?(name) }
    end

    def list_servers(value)
      value.split.map { |each| each[%r{\A(?:\w+://)?(?:[^/@]*@)?([a-z][\w.-]*)}i, 1] }.compact
    end

    # The packaged file already has two servers on localhost, so what matters is which ones are in use.
    def scan_ldap(text)
      servers = YAML.safe_load(text.gsub(/(^|\s):(?=\w)/, '\1'))
      used = [servers['order'], servers['match_user_regex'].to_h.values].flatten.compact
      used.map { |name| servers.dig(name, 'host').to_s }.select { |name| @identity.include?(name) }.uniq
    rescue Psych::Exception, NoMethodError, TypeError
      @identity.scan(text, is_local: true)
    end
  end
end
