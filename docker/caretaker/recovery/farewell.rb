require 'base64'
require 'socket'
require 'zlib'

module Recovery
  # Tells OpenNebula that nothing is known of a dead host's virtual machines any more. By itself it notices that only
  # after three minutes, and only machines in state UNKNOWN can start elsewhere. A host that has lost its machines sends
  # the same message.
  module Farewell
    CONFIGURATION = '/etc/one/monitord.conf'.freeze
    TEXT = "SYNC_STATE=yes\nMISSING_STATE=UNKNOWN\n".freeze

    # Messages that aren't newer than the host's last one don't count, and its clock may have been ahead: so each try is dated later.
    def self.tell(host, attempt)
      payload = Base64.strict_encode64(Zlib::Deflate.deflate(TEXT))
      Socket.tcp('127.0.0.1', port, connect_timeout: 2) do |socket|
        socket.write("STATE_VM SUCCESS #{host} #{Time.now.to_i + (attempt**2)} #{payload}")
      end
    rescue SystemCallError => e
      puts "OpenNebula's monitor daemon doesn't respond: #{e.message}"
    end

    def self.port
      File.read(CONFIGURATION)[/^\s*PORT\s*=\s*"?(\d+)/, 1].to_i
    end
  end
end
