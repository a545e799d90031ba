require 'socket'
require_relative '../runtime/command'

module Proof
  # The screen of a virtual machine, by the way that Sunstone's console takes: from this pod to the hypervisor.
  module Console
    SECONDS = 10
    GREETING = /\ARFB \d{3}\.\d{3}\n\z/.freeze

    class << self
      def greeting(host)
        port = host.machine.info.at_xpath('TEMPLATE/GRAPHICS/PORT')&.text.to_i
        place = "#{host}, port #{port}"
        text = read(address(host), port)
        raise Problem, "the service at #{place} is not VNC" unless GREETING.match?(text)

        "responds on port #{port}"
      rescue SystemCallError, SocketError, IOError => e
        raise Problem, "#{place} is unreachable, but Sunstone's console needs it: #{e.message}"
      end

      private

      # As ssh finds it, since only that knows each hypervisor's address.
      def address(host)
        Command.must('ssh', '-G', host.name).out[/^hostname (.+)$/, 1]
      end

      def read(address, port)
        Socket.tcp(address, port, connect_timeout: SECONDS) do |socket|
          socket.wait_readable(SECONDS) ? socket.readpartial(12) : ''
        end
      end
    end
  end
end
