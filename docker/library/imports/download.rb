require 'digest'
require 'uri'
require_relative 'destination'
require_relative 'refusal'

module Imports
  # Runs curl for a URL that a user chose. It follows the redirects itself, because each one needs the same check.
  class Download
    # A private CA, which `configFiles` can add.
    CA_FILE = '/etc/one/download-ca.crt'.freeze
    # Has a file for each URL at which this pod offers a disk to oned: vm-backup/disk_server.rb.
    OFFERS = '/run/one/offered-disks'.freeze
    MAX_REDIRECTS = 50
    # Seconds before each further attempt.
    RETRY_SECONDS = [1, 3, 5].freeze
    # With a limit of 0, curl reports a redirect without printing its body.
    CURL = %w[curl --disable --fail --silent --show-error --globoff --connect-timeout 30 --speed-time 60 --location --max-redirs 0].freeze
    REPORT = "%{stderr}\n%{size_download} %{http_code} %{redirect_url}".freeze # rubocop:disable Style/FormatStringToken
    # curl's exit codes.
    WRITE_ERROR = 23
    REDIRECTED = 47
    UNTRUSTED = 60

    # @param url [String]
    # @return [String] the file that permits a download from the loopback
    def self.locate_offer(url) = "#{OFFERS}/#{Digest::SHA256.hexdigest(url)}"

    # @param options [Array<String>] curl's options
    # @param destination [Destination]
    def initialize(options, destination = Destination.new)
      @options = options
      @options += ['--cacert', CA_FILE, '--capath', '/etc/ssl/certs'] if File.exist?(CA_FILE)
      @destination = destination
    end

    # Writes the response to stdout.
    # @param url [String]
    # @return [Integer] curl's exit code
    # @raise [Refusal]
    def run(url)
      MAX_REDIRECTS.times do
        code, error, target = request(url)
        next url = target if code == REDIRECTED
        raise Refusal, "The certificate of #{URI(url).host} isn't trusted. Ask an administrator to add its CA. #{error.lines.first}" if code == UNTRUSTED

        # The reader closes the pipe when it needs only a disk's header, and reports its own errors.
        warn error unless error.empty? || code == WRITE_ERROR
        return code
      end
      raise Refusal, "The download is redirected more than #{MAX_REDIRECTS} times. Use the file's final URL."
    end

    private

    # curl's own --retry would repeat the bytes that it has already written to the pipe.
    def request(url)
      [*RETRY_SECONDS, nil].each do |delay|
        code, error, report = run_curl(url)
        bytes, status, target = report.split(' ', 3)
        is_final = [0, WRITE_ERROR, REDIRECTED, UNTRUSTED].include?(code) || bytes != '0' || status.match?(/\A4(?!08|29)/)
        return [code, error, target] if is_final || delay.nil?

        sleep delay
      end
    end

    def run_curl(url)
      IO.pipe do |reader, writer|
        pid = spawn(*CURL, *@options, *choose_route(url), '--write-out', REPORT, '--url', url, err: writer)
        writer.close
        error, _, report = reader.read.scrub.rpartition("\n")
        [Process.wait2(pid).last.exitstatus || WRITE_ERROR, error.strip, report]
      end
    end

    # Pins the checked addresses, so that neither a second DNS answer nor another reading of the URL changes where curl connects.
    def choose_route(url)
      return ['--noproxy', '*'] if File.exist?(self.class.locate_offer(url))

      uri = parse(url)
      proxy = uri.find_proxy
      addresses = resolve(uri.hostname, proxy)
      addresses.each { |address| @destination.check(uri.host, address) }
      return ['--proxy', proxy.to_s, '--noproxy', ''] if proxy

      list = addresses.map { |address| address.include?(':') ? "[#{address}]" : address }.join(',')
      ['--noproxy', '*', '--connect-to', "::checked.invalid:#{uri.port}", '--resolve', "checked.invalid:#{uri.port}:#{list}"]
    end

    # Only the scheme and the authority matter here. Servers accept paths that RFC 3986 doesn't.
    def parse(url)
      uri = URI(url[%r{\A[^/]*//[^/?#]*}].to_s)
      uri.is_a?(URI::HTTP) && !uri.host.to_s.empty? ? uri : raise(URI::InvalidURIError)
    rescue URI::InvalidURIError
      raise Refusal, "The download is refused, because its URL or a redirect isn't a valid HTTP or HTTPS URL. Correct the URL."
    end

    # Behind a proxy, the pod may be unable to resolve public names.
    def resolve(host, proxy)
      Addrinfo.getaddrinfo(host, nil, nil, :STREAM).map(&:ip_address).uniq
    rescue SocketError => e
      proxy ? [] : raise(Refusal, "The download failed, because #{host} can't be resolved (#{e.message}). Correct the URL.")
    end
  end
end

if $PROGRAM_NAME == __FILE__
  begin
    exit Imports::Download.new(ARGV.drop(1)).run(ARGV.first)
  rescue Imports::Refusal => e
    abort e.message
  end
end
