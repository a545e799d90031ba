require 'ipaddr'
require 'socket'
require_relative 'refusal'

module Imports
  # Decides whether a download may connect to an address. Users choose the URL, and the pod reaches more than they do.
  class Destination
    # Has the ranges besides the public addresses that the download may use.
    VARIABLE = 'OPENNEBULA_IMPORT_RANGES'.freeze
    EVERYWHERE = '0.0.0.0/0 ::/0'.freeze
    # The loopback, the unspecified address that leads to it, link-local addresses, and the other metadata services of AWS, Azure and Alibaba.
    LOCAL = %w[127.0.0.0/8 0.0.0.0/8 169.254.0.0/16 ::1 :: fe80::/10 fd00:ec2::/32 168.63.129.16 100.100.100.200].map { |range| IPAddr.new(range) }.freeze
    # What IANA doesn't list as globally reachable, and the range of GKE's Services.
    PRIVATE = %w[10.0.0.0/8 100.64.0.0/10 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24
                 203.0.113.0/24 224.0.0.0/3 ::/3 2001::/23 2001:db8::/32 2002::/16 3fff::/20 4000::/2 8000::/1 34.118.224.0/20]
              .map { |range| IPAddr.new(range) }.freeze
    NAT64 = IPAddr.new('64:ff9b::/96')

    # @param own [Array<String>] the pod's addresses
    # @param allowed [String] CIDR ranges
    def initialize(own: Socket.ip_address_list.map(&:ip_address), allowed: ENV.fetch(VARIABLE, ''))
      @own = own.map { |address| parse(address) }
      @allowed = allowed.split.map { |range| IPAddr.new(range) }
    end

    # @param host [String] the name in the URL
    # @param address [String] one of its addresses
    # @raise [Refusal]
    def check(host, address)
      address = parse(address)
      raise Refusal, "The download is refused, because #{host} is the front-end itself or link-local. Use another server." if within?(LOCAL + @own, address)
      return if !within?(PRIVATE, address) || within?(@allowed, address)

      raise Refusal, "The download is refused, because #{host} isn't public. Upload the file, or ask an administrator to add the server to `importRanges`."
    end

    private

    # An IPv6 address may stand for an IPv4 address.
    def parse(text)
      address = IPAddr.new(text.sub(/%.*/, '')).native
      within?([NAT64], address) ? IPAddr.new(address.to_i & 0xffffffff, Socket::AF_INET) : address
    end

    def within?(ranges, address) = ranges.any? { |range| range.family == address.family && range.include?(address) }
  end
end
