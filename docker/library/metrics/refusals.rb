require_relative '../edge/refusals'
require_relative '../monitoring/control'
require_relative 'results'

module Metrics
  # Counts the clients and logins that the pod has turned away. The gates send a datagram for each.
  class Refused
    include Result

    # HAProxy's termination states for a timeout before or during the body, an invalid request, and a full queue. A client that
    # leaves by itself, as a health check does, has another.
    REFUSAL = /\A(\d{2,5}|login) (?:c[RDH]|PR|sQ)/
    # Only the pod can send datagrams, but each subject is a series.
    MAX_SUBJECTS = 64
    # Written by Raft::StatusReport.
    RAFT_STATUS = '/run/one/raft/status.json'.freeze

    def initialize
      @counts = Hash.new(0)
    end

    # Counts in a new thread, and returns the socket.
    def listen(port)
      socket = UDPSocket.new
      socket.setsockopt(:SOCKET, :RCVBUF, 4 * 1024 * 1024)
      socket.bind('127.0.0.1', port)
      Thread.new { loop { count(socket.recv(64)) } }
      socket
    end

    # @param metrics [Exposition]
    def measure(metrics)
      counts = @counts.dup
      metrics.counter('refused_logins_total', 'Logins that were refused because too many others were waiting', counts.delete(Edge::Refusals::LOGIN) || 0)
      others = [read(RAFT_STATUS), read_monitoring].map { |status| status.fetch('refusedConnections', {}) }
      { '22' => 0, '2633' => 0 }.merge(counts, *others).each do |port, count|
        metrics.counter('refused_connections_total', 'Clients that were idle, too slow, or found no capacity, by port', count, port: port)
      end
    end

    private

    def count(message)
      subject = message[REFUSAL, 1]
      @counts[subject] += 1 if subject && (@counts.key?(subject) || @counts.size < MAX_SUBJECTS)
    end

    # MonitoringProxy reports why the status is missing.
    def read_monitoring
      Monitoring::Control.read_status
    rescue Problem
      {}
    end
  end
end
