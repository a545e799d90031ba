require 'socket'
require_relative 'database'

module Migration
  # The names and addresses of the old front-end, which stop working once it is deleted.
  class Identity
    LOOPBACK = /\A(localhost[\w.]*|ip6-\w+|127\.[\d.]+|::1)\z/
    # OpenNebula's services are on the new pod's loopback too.
    OWN_PORT = /\A\]?:(210[12]|2474|2616|263[34]|5030)\b/
    WORD = /(?<![\w:])(?:\h{0,4}:){2,7}\h{1,4}(?![\w.])|\w+(?:[.-]+\w+)*/
    # A short name such as "one" is also an ordinary word, so it counts only after such a key or command, or as part of a URL.
    ADDRESS_KEY = /(host|hostname|server|bridge_list|endpoint|url|addr|address)s?["']?\s*[=:]|\b(ssh|scp|rsync|curl|mysql)\s/i

    class << self
      # Reads the identity of this server, and of the other servers in its zone.
      def read
        hostname = Socket.gethostname
        names = [hostname, hostname[/[^.]*/], *Server.query('hostname', '-f').split, *list_addresses, *list_endpoints, *list_service_names(hostname)]
        names = names.compact.map(&:downcase)
        aliases = File.read('/etc/hosts').scrub.downcase.gsub(/#.*/, '').lines.map(&:split)
        new(names + aliases.select { |address, *| names.include?(address) || LOOPBACK.match?(address.to_s) }.flatten)
      end

      # Returns true if the source is a Helm release.
      def pod?
        ENV.key?('KUBERNETES_SERVICE_HOST')
      end

      # Returns a name's IP address, or nil.
      def resolve(name)
        Addrinfo.getaddrinfo(name, nil, nil, :STREAM).min_by { |address| address.ipv4? ? 0 : 1 }.ip_address
      rescue SocketError
        nil
      end

      private

      def list_addresses
        Socket.ip_address_list.reject(&:ipv6_linklocal?).map(&:ip_address)
      end

      def list_endpoints
        zone = Database.list_bodies('zone_pool', "oid = #{Server.read_setting('FEDERATION/ZONE_ID').to_i}").join
        urls = "#{zone} #{Server.read_setting('ONEGATE_ENDPOINT')}".scan(%r{https?://(?:\[([\h:]+)|([\w.-]+))}).flatten
        floating = Server.read_setting('RAFT_LEADER_HOOK/ARGUMENTS').to_s.scan(%r{([\h.:]+)/\d+}).flatten
        [Server.read_setting('HOSTNAME'), *urls, *floating]
      end

      def list_service_names(hostname)
        return [] unless pod?

        service = hostname.sub(/-\d+\z/, '')
        labels = [service, *File.read('/etc/resolv.conf')[/^search\s+(\S+)/, 1].to_s.split('.')]
        [ENV["#{service.upcase.tr('-', '_')}_SERVICE_HOST"], *(1..labels.size).map { |count| labels.first(count).join('.') }]
      end
    end

    attr_reader :names

    def initialize(names)
      # 169.254.16.9 is the hosts' transparent proxy.
      @names = names.grep(/\A[\w.:-]+\z/).grep_v(LOOPBACK).grep_v(/\A(169\.254\.|0\.0\.0\.0\z)/).uniq
    end

    # Returns true if this name or address leads to the old front-end, also through DNS.
    def include?(name)
      own = ->(each) { @names.include?(each) || LOOPBACK.match?(each) }
      !name.empty? && (own.call(name.downcase) || own.call(Identity.resolve(name).to_s))
    end

    # Returns the names in a text. The loopback counts only if the front-end itself acts on the text, as opposed to a host or a guest.
    def scan(text, is_local: false)
      text.downcase.each_line.grep_v(/\A\s*#/).flat_map { |line| scan_line(line.b, is_local) }.uniq
    end

    private

    def scan_line(line, is_local)
      key = line.index(ADDRESS_KEY) || line.size
      found = []
      line.scan(WORD) do |word|
        from, to = Regexp.last_match.offset(0)
        is_loopback = is_local && LOOPBACK.match?(word) && !OWN_PORT.match?(line[to, 7])
        next unless is_loopback || @names.include?(word)

        is_qualified = !is_loopback && word.match?(/[.:]/)
        found << word.force_encoding('UTF-8') if is_qualified || used_as_address?(line, from, to, key)
      end
      found
    end

    # Returns true if the word between the offsets `from` and `to` is in a URL, has a user, port or path, or follows the address key at `key`.
    def used_as_address?(line, from, to, key)
      before = line[[from - 3, 0].max...from]
      return true if before.end_with?('://', '@')
      return true if line[to, 2].match?(%r{\A:[/\d]})

      from > key && !before.end_with?('/')
    end
  end
end
