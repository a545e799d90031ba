require 'json'
require 'net/http'
require 'openssl'
require 'timeout'
require_relative '../runtime/command'

module Recovery
  # A power control gives no answer, so it has refused nothing, and may be asked again soon.
  class Unanswered < Problem; end

  # The power of a host by Redfish, the interface of its management controller (BMC).
  class Redfish
    # Seconds for a connection and without a sign of life, and for a whole answer, which has at most so many bytes.
    SECONDS, WHOLE, BYTES = 5, 15, 2_000_000
    # Redirects that are followed for one question, and those after which an order may be given again.
    REDIRECTS, AGAIN = 3, %w[307 308].freeze
    ROOT = '/redfish/v1/Systems'.freeze
    RESET = '#ComputerSystem.Reset'.freeze
    # Answers to a user who may read, but not switch.
    DENIED = %w[401 403].freeze

    # The controller doesn't do what it was asked.
    class Refusal < Problem
      attr_reader :code

      def initialize(message, code)
        super(message)
        @code = code
      end
    end

    # `system` is needed only where one controller has several, such as that of a blade centre.
    def initialize(settings)
      @url = URI(settings.fetch('redfish'))
      @user, @password, @system = settings.values_at('user', 'password', 'system')
      @checked = settings.fetch('checkCertificate', true)
    end

    def switch_off
      order('ForceOff')
    end

    # Orders a host that is on to be on: that changes nothing, but takes the right to switch it. Returns the reason why the user lacks that.
    # Only a controller that announces its orders surely tells them apart.
    def denial
      reset = @seen&.dig('Actions', RESET) or return
      order('On') if reset.key?('target') && reset.fetch('ResetType@Redfish.AllowableValues', ['On']).include?('On')
      nil
    rescue Refusal => e
      # Others call the order needless.
      e.message if DENIED.include?(e.code)
    end

    def off?
      @seen = ask(Net::HTTP::Get, path)
      case state = @seen['PowerState']
      when 'Off' then true
      # A host that is just being switched on or off isn't off yet.
      when 'On', /\APowering/, 'Paused' then false
      else raise Problem, "its fencing device at #{@url.host} reports \"#{state}\" instead of on or off"
      end
    rescue Problem
      # The controller may have another name for the system after an update.
      @path = nil
      raise
    end

    # As it was in the last answer.
    def uuid
      @seen&.fetch('UUID', nil)
    end

    private

    def order(type)
      place = @seen&.dig('Actions', RESET, 'target') || "#{path.chomp('/')}/Actions/ComputerSystem.Reset"
      ask(Net::HTTP::Post, place, 'ResetType' => type)
    end

    def path
      @path ||= begin
        known = Array(ask(Net::HTTP::Get, ROOT)['Members']).filter_map { |member| member['@odata.id'] if member.is_a?(Hash) }
        found = @system ? known.select { |each| File.basename(each).casecmp?(File.basename(@system)) } : known
        raise Problem, several(known) unless found.one?

        found.first
      end
    end

    def several(known)
      "its fencing device at #{@url.host} has #{known.empty? ? 'no system' : "the systems #{known.map { |each| File.basename(each) }.join(', ')}"}; " \
        'specify the host\'s system in `powerControl.system`'
    end

    def ask(method, path, body = nil)
      url = URI.join(@url, path)
      REDIRECTS.times do
        answer = connect(url) { |http| receive(http, request(method, url, body)) }
        return read(answer.body.to_s) if answer.is_a?(Net::HTTPSuccess)

        url = redirected(url, answer, method) or
          raise Refusal.new("its fencing device at #{@url.host} rejected the request: #{answer.code} #{answer.message}", answer.code)
      end
      raise Problem, "its fencing device at #{@url.host} redirects too many times: specify the final address"
    rescue URI::Error
      raise Problem, "its fencing device at #{@url.host} returned an invalid URL"
    end

    def request(method, url, body)
      method.new(url.request_uri, 'Accept' => 'application/json', 'Content-Type' => 'application/json').tap do |request|
        request.basic_auth(@user, @password.to_s) if @user
        request.body = JSON.generate(body) if body
      end
    end

    # The place to which the answer leads; nil if it leads nowhere, or if the order must not be given again.
    def redirected(url, answer, method)
      return unless answer.is_a?(Net::HTTPRedirection) && answer['location'] && (method == Net::HTTP::Get || AGAIN.include?(answer.code))

      URI.join(url, answer['location'])
    end

    # The login is for one controller, and goes nowhere else.
    def refuse_other_host(url)
      return if url.is_a?(URI::HTTP) && host(url) == host(@url) && (url.scheme == 'https' || @url.scheme == 'http')

      raise Problem, "its fencing device at #{@url.host} redirects to #{url.scheme}://#{url.host}: if that address is correct, set it in `powerControl.redfish`"
    end

    def host(url)
      url.hostname.to_s.downcase.chomp('.')
    end

    def receive(http, request)
      http.request(request) do |answer|
        text = +''
        answer.read_body do |part|
          text << part
          raise Problem, "the service at #{@url.host} isn't Redfish: its response exceeds #{BYTES / 1_000_000} MB" if text.bytesize > BYTES
        end
        answer.body = text
      end
    end

    # Orders may have an empty answer.
    def read(text)
      found = text.strip.empty? ? {} : JSON.parse(text)
      found.is_a?(Hash) ? found : raise(JSON::ParserError)
    rescue JSON::ParserError
      raise Problem, "the service at #{@url.host} isn't Redfish"
    end

    def connect(url, &block)
      refuse_other_host(url)
      options = { use_ssl: url.scheme == 'https', open_timeout: SECONDS, read_timeout: SECONDS }
      options[:verify_mode] = OpenSSL::SSL::VERIFY_NONE unless @checked
      Timeout.timeout(WHOLE) { Net::HTTP.start(url.hostname, url.port, options, &block) }
    rescue OpenSSL::SSL::SSLError => e
      raise Problem, "the TLS handshake with its fencing device at #{@url.host} failed: #{e.message}" unless e.message.match?(/certificate|hostname/i)

      raise Problem, "the certificate of its fencing device at #{@url.host} isn't trusted (#{e.message}); set `powerControl.checkCertificate: false`, " \
                     'because most BMCs have a self-signed certificate'
    rescue SystemCallError, SocketError, Timeout::Error, IOError, Net::ProtocolError, Net::HTTPBadResponse => e
      raise Unanswered, "its fencing device at #{@url.host} doesn't respond: #{e.message}"
    end
  end
end
