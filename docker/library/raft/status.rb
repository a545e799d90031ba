require_relative '../runtime/oned'
require_relative 'stored_status'

module Raft
  # Ports of the image's roles, by name, from the file for the shell.
  PORTS = File.read("#{__dir__}/../runtime/ports.sh").scan(/^readonly (\w+)_PORT=(\d+)$/).to_h { |name, port| [name, port.to_i] }.freeze

  # The state of an oned in the zone's Raft: index of its last log record, of the last committed one, and the last one's term.
  Status = Struct.new(:state, :term, :index, :commit, :last_term) do
    def leads?
      state == 3
    end

    def follows?
      state == 2
    end

    def takes_part?
      leads? || follows?
    end

    # Nil without an answer. The local leader's status comes from its database if the call times out.
    def self.of(host)
      fetch(host).tap { |status| @local = status if host == '127.0.0.1' }
    rescue Oned::Silent => e
      return unless host == '127.0.0.1'

      # Any other error means that oned has ended, and the next one starts as a follower.
      e.cause.is_a?(Timeout::Error) ? StoredStatus.read(@local) : @local = nil
    end

    # Like `of`, but raises Oned::Silent with the cause.
    def self.fetch(host)
      body = client(host).call('one.zone.raftstatus')
      fields = %w[STATE TERM LOG_INDEX COMMIT LOG_TERM].map { |name| body[/<#{name}>(-?\d+)</, 1] }
      new(*fields.map(&:to_i)) unless fields.any?(&:nil?)
    end

    # The answer to an API call, nil without one. With TLS, the oned of another pod can only be reached through RaftProxy.
    def self.ask(host, method, *values)
      client(host).call(method, *values)
    rescue Oned::Silent
      nil
    end

    def self.client(host)
      port = PORTS[host == '127.0.0.1' ? 'ONED' : 'RAFT']
      Oned.new(url: "http://#{host}:#{port}/RPC2", timeout: 1)
    end
  end
end
