require 'json'
require 'socket'
require 'time'
require_relative '../enrolment/host'
require_relative '../runtime/oned'

module Status
  # OpenNebula's hosts, as the command `status` shows them.
  module Hosts
    TEXTS = { maintenance: 'MAINTENANCE', version: 'NODE_VERSION', recovered: 'RECOVERED', forecast: 'RECOVERY_FORECAST' }.freeze

    class << self
      def all(oned)
        # The list of hosts lacks the time of their newest measurements.
        newest = oned.document('one.hostpool.monitoring', 0).xpath('//MONITORING')
        times = newest.to_h { |one| %w[ID TIMESTAMP].map { |key| one.at_xpath(key).text.to_i } }
        found = oned.document('one.hostpool.info').xpath('/HOST_POOL/HOST')
        proxy = read_proxy_status
        clocks = proxy.fetch('clocks', []).to_h { |host| host.values_at('id', 'offsetSeconds') }
        silent = proxy.fetch('silent', []).to_h { |host| host.values_at('id', 'since') }
        times.update(silent)
        hosts = found.map { |element| fields(element, times[element.at_xpath('ID').text.to_i]) }
        hosts.map { |host| { **host, clockOffsetSeconds: clocks[host[:id]], isSilent: silent.key?(host[:id]) || nil }.compact }.sort_by { |host| host[:id] }
      end

      private

      def read_proxy_status
        status = UNIXSocket.open('/run/one/monitoring/control') { |socket| socket.write("{}\n") && socket.gets }
        JSON.parse(status || '{}')
      rescue Errno::ENOENT, Errno::ECONNREFUSED
        {}
      end

      # Those that have a value.
      def fields(element, seconds)
        host = Enrolment::Host.new(element)
        value = ->(key) { element.at_xpath("TEMPLATE/#{key}")&.text.to_s[/.+/m] }
        { name: host.name, id: host.id, state: host.state, lastMonitored: seconds && Time.at(seconds).utc.iso8601,
          waitingPatches: value['WAITING_PATCHES']&.to_i, waitsForRestart: value['WAITING_RESTART'] == 'YES' || nil,
          error: host.error, **TEXTS.transform_values(&value) }.compact
      end
    end
  end
end

begin
  puts JSON.generate(Status::Hosts.all(Oned.new(port: 2633)))
rescue Oned::Silent => e
  abort e.message
end
