require 'openssl'
require 'socket'
require_relative 'template'

module Monitoring
  # monitord.conf as the user declared it, and the variant with which onemonitord runs behind the proxy.
  class Settings
    DECLARED = '/etc/one/monitord.conf'.freeze
    # The entrypoint command prepare creates this file for `authenticateMonitoring: false`.
    ALLOW_UNSEALED = '/etc/one/monitor/allow-unsealed'.freeze
    DRIVERS = '/usr/lib/one/mads'.freeze

    # The loopback port of onemonitord.
    attr_reader :internal_port

    # Returns the NETWORK values that can change while the proxy runs.
    def self.read_current_values
      Template.parse(File.read(DECLARED)).assoc('NETWORK').last.slice('MONITOR_ADDRESS')
    end

    def initialize(text = File.read(DECLARED))
      @attributes = Template.parse(text)
      @network = @attributes.assoc('NETWORK').last
      @internal_port = find_free_port
    end

    def address
      @network.fetch('ADDRESS')
    end

    def port
      Integer(@network.fetch('PORT'), 10)
    end

    # Returns the command of each monitoring driver. onemonitord passes all arguments as one.
    def list_driver_commands
      @attributes.filter_map { |name, driver| [File.absolute_path(driver['EXECUTABLE'].to_s, DRIVERS), driver['ARGUMENTS'].to_s] if name == 'IM_MAD' }
    end

    # Returns onemonitord's configuration. The block returns the shell script that replaces the driver with an index.
    def format_internal
      index = -1
      network = { 'ADDRESS' => '127.0.0.1', 'MONITOR_ADDRESS' => '127.0.0.1', 'PORT' => internal_port.to_s, 'PUBKEY' => '', 'PRIKEY' => '' }
      changes = { 'NETWORK' => -> { network }, 'IM_MAD' => -> { { 'EXECUTABLE' => '/bin/sh', 'ARGUMENTS' => yield(index += 1) } } }
      Template.format(@attributes.map { |name, value| [name, changes.key?(name) ? value.merge(changes[name].call) : value] })
    end

    # Returns the NETWORK values for hosts, by name.
    def list_host_values
      public_key = @network['PUBKEY'].to_s
      { **Settings.read_current_values, **@network.slice('PORT'), 'PUBKEY' => public_key.empty? ? '' : File.read(public_key) }
    end

    # Returns a function that decodes the payload of an unsealed message, or nil if such messages aren't allowed.
    def create_unsealed_decoder
      return unless File.exist?(ALLOW_UNSEALED)
      return :itself.to_proc if @network['PRIKEY'].to_s.empty?

      key = OpenSSL::PKey::RSA.new(File.read(@network['PRIKEY']))
      ->(payload) { decrypt(key, payload) }
    end

    private

    # Like onemonitord, this also accepts plaintext. Newer OpenSSL versions "decrypt" any block without an error, so text is recognized first.
    def decrypt(key, payload)
      size = key.n.num_bytes
      return payload if (payload.bytesize % size).positive? || payload.dup.force_encoding(Encoding::UTF_8).valid_encoding?

      (0...payload.bytesize).step(size).map { |start| key.private_decrypt(payload.byteslice(start, size)) }.join
    rescue OpenSSL::PKey::PKeyError
      raise Rejection.new(:malformed, "the payload isn't encrypted with the current RSA key")
    end

    def find_free_port
      TCPServer.open('127.0.0.1', 0) { |tcp| UDPSocket.open { |udp| udp.bind('127.0.0.1', tcp.addr[1]) && tcp.addr[1] } }
    rescue Errno::EADDRINUSE
      retry
    end
  end
end
