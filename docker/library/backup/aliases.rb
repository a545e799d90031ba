require 'securerandom'
require 'socket'

module Backup
  # Finds the hosts of a backup that the stack declares under another name, such as an FQDN in place of a short name.
  module Aliases
    TIMEOUT_SECONDS = 10

    class << self
      # Returns true if a name from each list leads to the same address. The DNS servers of a lost site may not answer.
      def overlap?(names, others)
        lookups = [names, others].map { |list| list.map { |name| Thread.new { resolve_own(name) } } }
        deadline = Time.now + TIMEOUT_SECONDS
        lookups.map { |threads| threads.flat_map { |thread| thread.join([deadline - Time.now, 0].max)&.value.to_a } }.reduce(:&).any?
      end

      private

      # A wildcard record would make all hosts of a domain look like one server.
      def resolve_own(name)
        addresses = resolve(name)
        addresses.include?(name) ? addresses : addresses - resolve(name.sub(/\A[^.]*/, SecureRandom.hex(8)))
      end

      def resolve(name)
        Addrinfo.getaddrinfo(name, nil, nil, :STREAM).reject { |address| address.ipv4_loopback? || address.ipv6_loopback? }.map(&:ip_address)
      rescue SocketError
        []
      end
    end
  end
end
