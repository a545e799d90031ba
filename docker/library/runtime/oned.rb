require 'cgi/escape'
require 'net/http'
require 'openssl'

# Calls oned's API, usually as oneadmin, and measures how long each call takes. It needs no gems and no other file: scripts for the shell
# run it as `oned.rb SECONDS HOST:PORT METHOD VALUE...`, also in other pods, and get the answer.
class Oned
  # There is no answer, for the reason in the message.
  class Silent < StandardError; end
  # The answer is a refusal.
  class Refused < Silent; end

  # Seconds for which a login of another user is reused. It is good for up to twice as long.
  LOGIN = 300
  ESCAPED = { '&' => '&amp;', '<' => '&lt;', '>' => '&gt;' }.freeze
  # Success of the call, then text or a number.
  ANSWER = %r{<boolean>([01])</boolean></value>\s*<value><\w+/?>([^<]*)<}.freeze

  # Duration of the last call, by method.
  attr_reader :seconds

  # Returns a login of serveradmin for a user. A token may be random, and oned starts a process for each new one, so they are kept.
  def self.impersonate(server_login, user, expiry)
    require '/usr/lib/one/ruby/opennebula/server_cipher_auth'
    tokens = (@tokens = (@tokens || {}).slice(expiry))[expiry] ||= {}
    tokens[[server_login, user]] ||= OpenNebula::ServerCipherAuth.new(*server_login.split(':', 2)).login_token(expiry, user)
  end

  # The URL is that of another front-end's API.
  def initialize(port: nil, url: "http://127.0.0.1:#{port}/RPC2", home: ENV.fetch('HOME'), timeout: 10, user: nil)
    @url, @home, @timeout, @user = URI(url), home, timeout, user
    @seconds = {}
  end

  # The same API for another user, given by name.
  def as(user)
    Oned.new(url: @url, home: @home, timeout: @timeout, user: user)
  end

  # The answer to a method, as text.
  def call(method, *values)
    started = now
    good, text = post(request(method, values)).match(ANSWER)&.captures
    @seconds[method] = now - started
    raise Silent, "#{method}: no response from oned" if good.nil?

    text = CGI.unescapeHTML(text)
    raise Refused, "#{method}: #{text}" unless good == '1'

    text
  end

  def document(method, *values)
    require 'nokogiri'
    Nokogiri::XML(call(method, *values), &:huge)
  end

  private

  def now
    Process.clock_gettime(Process::CLOCK_MONOTONIC)
  end

  def post(body)
    options = { use_ssl: @url.scheme == 'https', open_timeout: @timeout, read_timeout: @timeout }
    Net::HTTP.start(@url.hostname, @url.port, options) do |http|
      http.post(@url.path, body, 'Content-Type' => 'text/xml').body.force_encoding('UTF-8').scrub
    end
  rescue SystemCallError, SocketError, Timeout::Error, IOError, Net::ProtocolError, Net::HTTPBadResponse, OpenSSL::SSL::SSLError => e
    raise Silent, e.message
  end

  # Passwords are read each time, since they may change. OpenNebula lets serveradmin speak for everybody.
  def login
    return File.read("#{@home}/.one/one_auth").chomp if @user.nil?

    Oned.impersonate(File.read("#{@home}/.one/sunstone_auth").chomp, @user, ((Time.now.to_i / LOGIN) + 2) * LOGIN)
  end

  def request(method, values)
    params = [login, *values].map do |value|
      "<param><value>#{written(value)}</value></param>"
    end
    %(<?xml version="1.0" encoding="UTF-8"?><methodCall><methodName>#{method}</methodName><params>#{params.join}</params></methodCall>)
  rescue SystemCallError => e
    raise Silent, e.message
  end

  def written(value)
    case value
    when Integer then "<i4>#{value}</i4>"
    when true, false then "<boolean>#{value ? 1 : 0}</boolean>"
    else "<string>#{value.to_s.gsub(/[&<>]/, ESCAPED)}</string>"
    end
  end
end

if ARGV[2]&.start_with?('one.') && [__FILE__, '-'].include?($PROGRAM_NAME)
  seconds, host, method, *values = ARGV
  begin
    puts Oned.new(url: "http://#{host}/RPC2", timeout: Integer(seconds)).call(method, *values.map { |text| Integer(text, exception: false) || text })
  rescue Oned::Silent => e
    abort e.message
  end
end
