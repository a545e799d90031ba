require 'json'
require 'timeout'
require 'yaml'
begin
  require 'load_opennebula_paths'
rescue LoadError
  nil
end
require 'net/ldap'

module Doctor
  # A login to each LDAP server that OpenNebula asks, with the options of OpenNebula's driver. Prints a line of JSON for each: what fails, and why.
  class Login
    GIVEN = '/etc/one/auth/ldap_auth.conf'.freeze
    PACKAGED = '/usr/share/opennebula-kubernetes/etc/auth/ldap_auth.conf'.freeze

    def self.all
      conf = YAML.load(File.read(GIVEN))
      names = File.read(GIVEN) == File.read(PACKAGED) ? [] : [conf[:order]].flatten.compact
      names.map { |name| Thread.new { new(name, conf.fetch(name)).told } }.map(&:value)
    end

    def initialize(name, server)
      @name, @server = name, server
    end

    def told
      failed, reason = attempt
      { name: @name, **@server.slice(:host, :port, :base), failed: failed, reason: reason }.compact
    end

    private

    def attempt
      Timeout.timeout(10) { failure }
    rescue Timeout::Error
      ['connection', 'no response within 10 s']
    rescue StandardError => e
      [e.message.match?(/certificate|hostname/i) ? 'certificate' : 'connection', e.message]
    end

    def failure
      ldap = client
      return ['login', ldap.get_operation_result.message] unless ldap.bind

      ldap.search(base: @server[:base], scope: Net::LDAP::SearchScope_BaseObject, return_result: false)
      result = ldap.get_operation_result
      ['base', result.message] unless result.code.zero?
    end

    def client
      user, password = @server.values_at(:user, :password)
      auth = user ? { method: :simple, username: user, password: password } : { method: :anonymous }
      Net::LDAP.new(**@server.slice(:host, :port, :encryption).compact, auth: auth)
    end
  end
end

Doctor::Login.all.each { |attempt| puts JSON.generate(attempt) }
