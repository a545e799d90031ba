require_relative 'server_cipher_auth'

module Standin
  # How oned speaks: XML-RPC, in which each call begins with a login.
  module Rpc
    ESCAPED = { '&' => '&amp;', '<' => '&lt;', '>' => '&gt;' }.freeze
    PLAIN = ESCAPED.invert.freeze
    VALUE = %r{<value>\s*<(string|i4|boolean)(?:/>|>([^<]*)<)}.freeze

    # The answer to what a client sends: whether it went well, the answer or the reason, and the reason's number.
    def respond(body)
      method = body[%r{<methodName>(.*?)<}, 1]
      login, *values = body.scan(VALUE).map { |type, text| read(type, text.to_s) }
      @turn.synchronize do
        enter(login.to_s)
        answer(1, call(method, *values), 0)
      end
    rescue Refusal => e
      answer(0, "[#{method}] #{e.message}", e.code)
    rescue Fault => e
      "<methodResponse><fault><value><struct><member><name>faultString</name><value><string>#{e.message}</string></value></member></struct></value></fault></methodResponse>"
    end

    private

    def read(type, text)
      case type
      when 'i4' then text.to_i
      when 'boolean' then text == '1'
      else text.gsub(/&(?:amp|lt|gt);/, PLAIN)
      end
    end

    def answer(flag, value, code)
      type = value.is_a?(Integer) ? 'i4' : 'string'
      values = ["<boolean>#{flag}</boolean>", "<#{type}>#{value.to_s.gsub(/[&<>]/, ESCAPED)}</#{type}>", "<i4>#{code}</i4>"]
      "<methodResponse><params><param><value><array><data>#{values.map { |one| "<value>#{one}</value>" }.join}</data></array></value></param></params></methodResponse>"
    end

    # With serveradmin's password, a service acts for other users, by a token.
    def enter(login)
      name, password = login.split(':', 2)
      name, password = password.split(':', 2) if name == 'serveradmin'
      @user, = @objects['user'].find { |_, user| user.fields['NAME'] == name }
      good = login.start_with?('serveradmin:') ? speaks_for?(name, password) : !@settings['login'] || login == @settings['login']
      raise Refusal.new(:login, "User couldn't be authenticated, aborting call.") unless good
    end

    def speaks_for?(name, token)
      OpenNebula::ServerCipherAuth.new('serveradmin', @settings.fetch('serveradmin')).login_token(token.to_i, name).end_with?(":#{token}")
    end
  end
end
