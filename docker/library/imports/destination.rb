require 'ipaddr'
require 'resolv'
require 'socket'
require_relative 'refusal'

module Imports
  # Decides whether a download may connect to an address. Users choose the URL, and the pod reaches more than they do.
  class Destination
    # The loopback, the unspecified address that leads to it, link-local addresses, and AWS's metadata service for IPv6.
    LOCAL = %w[127.0.0.0/8 0.0.0.0/8 169.254.0.0/16 ::1 :: fe80::/10 fd00:ec2::/32].map { |range| IPAddr.new(range) }.freeze
    # Kubernetes names a Service's address NAME.NAMESPACE.svc.DOMAIN, and puts one more label before that for an endpoint.
    SERVICE = /\A[^.]+\.[^.]+\.svc\./
    ENDPOINT = /\A[^.]+\.[^.]+\.[^.]+\.svc\./
    CONTROL_PLANE = /\A[^.]+\.kubernetes\.default\.svc\./
    # The cluster's DNS server answers for its own addresses at once. It forwards other queries, which may get no answer.
    DNS_SECONDS = [0.5, 1].freeze

    # @param own [Array<String>] the pod's addresses
    # @param api [String, nil] the address of the Kubernetes API's Service, or nil outside a cluster
    # @param dns [Resolv::DNS]
    def initialize(own: Socket.ip_address_list.map(&:ip_address), api: ENV.fetch('KUBERNETES_SERVICE_HOST', nil), dns: Resolv::DNS.new)
      @own = own.map { |address| parse(address) }
      @api = api
      @dns = dns
      @dns.timeouts = DNS_SECONDS
    end

    # @param host [String] the name in the URL
    # @param address [String] one of its addresses
    # @raise [Refusal]
    def check(host, address)
      address = parse(address)
      place = if [*LOCAL, *@own].any? { |range| contains?(range, address) }
                'the front-end itself or a link-local address'
              elsif @api && in_cluster?(address)
                'a Service of the Kubernetes cluster'
              end
      raise Refusal, "The download from #{host} is refused, because it leads to #{place}. Use a web server outside the cluster." if place
    end

    private

    def parse(address) = IPAddr.new(address.sub(/%.*/, '')).native

    # The control plane's endpoints are servers on the LAN. In a single-node cluster, that may be the only server.
    def in_cluster?(address)
      names = find_names(address)
      return true if names.any?(SERVICE)
      return true if names.any?(ENDPOINT) && names.none?(CONTROL_PLANE)

      # Without the cluster's reverse zone, any address in the widest range of Services may be one.
      api = parse(Addrinfo.ip(@api).ip_address)
      contains?(api.mask(api.ipv4? ? 12 : 108), address) && find_names(api).none?(SERVICE)
    end

    def find_names(address) = @dns.getnames(address.to_s).map(&:to_s)
    def contains?(range, address) = range.family == address.family && range.include?(address)
  end
end
