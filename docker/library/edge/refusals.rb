require 'socket'

module Edge
  # Tells the exporter what was refused, in the form of HAProxy's log: a port and a termination state. See metrics/refusals.rb.
  module Refusals
    # METRICS_PORT in runtime/ports.sh.
    PORT = 9925
    # The client was too slow, or no capacity became free in time.
    TIMEOUT = 'cR'.freeze
    OVERLOADED = 'sQ'.freeze
    # In place of a port.
    LOGIN = 'login'.freeze

    def self.report(subject, state)
      UDPSocket.open { |socket| socket.send("#{subject} #{state}", Socket::MSG_DONTWAIT, '127.0.0.1', PORT) }
    rescue SystemCallError => e
      warn "failed to count a refusal: #{e.message}"
    end
  end
end
