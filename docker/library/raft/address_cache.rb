require 'fileutils'
require 'socket'

module Raft
  # Resolves names in the background and stores their addresses for address_cache.c, so that neither replication nor a failover
  # waits for DNS. The last known address stays in effect while DNS is unavailable.
  class AddressCache
    DIRECTORY = '/run/one/raft/addresses'.freeze
    # Ruby 3.1 reports the resolver's error only as this text. It means that DNS has answered.
    UNKNOWN_NAME = /Name or service not known|No address associated/

    # @param name [String]
    def initialize(name)
      @name = name
      @file = "#{DIRECTORY}/#{name}"
    end

    # Refreshes the address in a thread.
    # @param period [Numeric] seconds between two queries
    def start(period)
      Thread.new do
        loop do
          refresh
          sleep period
        end
      end.abort_on_exception = true
    end

    # Queries DNS once. The address of a deleted pod is forgotten, because another pod may get it.
    def refresh
      store(Addrinfo.getaddrinfo(@name, nil, nil, :STREAM, nil, Socket::AI_CANONNAME).first.ip_address)
    rescue SocketError => e
      forget if e.message.match?(UNKNOWN_NAME)
    rescue SystemCallError
      forget
    end

    private

    def store(address)
      return if address == @address

      FileUtils.mkdir_p(DIRECTORY)
      File.write("#{@file}.new", address)
      File.rename("#{@file}.new", @file)
      @address = address
    end

    def forget
      FileUtils.rm_f(@file)
      @address = nil
    end
  end
end
