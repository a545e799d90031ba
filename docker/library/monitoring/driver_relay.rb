require_relative '../runtime/clock'
require_relative 'filter'
require_relative 'message'

module Monitoring
  # Runs a monitoring driver for onemonitord. It adds a host's key to the request that starts the agent over SSH, and filters the first
  # report, which returns the same way.
  class DriverRelay
    include Clock

    REQUESTS = %w[START_MONITOR STOP_MONITOR].freeze
    # A request that hangs, as on a host that has just failed, delays the next one for no longer than this.
    REQUEST_TIMEOUT_SECONDS = 120
    # The agent lists the host's own reports first, so a longer reply loses only reports that guests contribute to.
    MAX_REPLY_BYTES = 4 * Message::MAX_PAYLOAD_BYTES

    # `host_values` returns the current NETWORK settings for hosts, which differ from those of onemonitord.
    def initialize(command, host_values, hosts, receiver)
      @command = command
      @host_values = host_values
      @hosts = hosts
      @receiver = receiver
      @sent_at = {}
      @waiting = {}
      @lock = Mutex.new
    end

    # Relays between onemonitord's connection and the driver, until either ends. onemonitord then connects again.
    def serve(monitord)
      @monitord = monitord
      monitord.each_line { |line| @lock.synchronize { handle_request(line) } }
    rescue IOError, Errno::EPIPE, Errno::ECONNRESET
      nil
    ensure
      monitord.close
      @driver&.close_write unless @driver&.closed?
    end

    private

    # OpenNebula's own drivers answer every request, and do nothing without one.
    def packaged?
      File.basename(@command.first).start_with?('one_im_') && File.executable?(@command.first)
    end

    # oned gives onemonitord 10 seconds to start all drivers, and most clouds use only one of them. So they start with their first request.
    def handle_request(line)
      type, _, id = line.split(' ', 4)
      if type == 'INIT'
        driver unless packaged?
        @monitord.write("INIT SUCCESS - 0\n")
      elsif REQUESTS.include?(type)
        enqueue(id.to_i, add_host_settings(Message.parse(line, limit: Float::INFINITY)))
      else
        @driver&.write(line)
      end
    end

    # The driver runs requests concurrently, so a late STOP_MONITOR would kill the agent that the next request has started.
    def enqueue(id, request)
      return @waiting[id] = request if packaged? && @sent_at.key?(id) && now - @sent_at[id] < REQUEST_TIMEOUT_SECONDS

      @waiting.delete(id)
      @sent_at[id] = now
      driver.write(request.to_s)
    end

    def add_host_settings(request)
      host = @hosts[request.host_id]
      before, tag, settings = request.payload.rpartition('<MONITOR_CONFIGURATION>')
      settings = settings.sub(%r{<NETWORK>.*?</NETWORK>}m) do |network|
        @host_values.call.reduce(network) { |xml, (name, value)| xml.sub(%r{<#{name}>.*?</#{name}>}m) { "<#{name}><![CDATA[#{value}]]></#{name}>" } }
      end
      key = "<MONITOR_KEY>#{host.key.unpack1('H*')}</MONITOR_KEY>" if host && request.type == 'START_MONITOR'
      request.with("#{before}#{tag}#{key}#{settings}")
    end

    def driver
      @driver ||= IO.popen(@command, 'r+b', err: File::NULL).tap do |pipe|
        pipe.write("INIT\n")
        Thread.new { relay_replies(pipe) }
      end
    end

    def relay_replies(pipe)
      pipe.each_line do |line|
        type, status, id = line.split(' ', 4)
        @monitord.write(type == 'START_MONITOR' ? filter_start(line, status, id.to_i) : line) unless type == 'INIT'
        @lock.synchronize { finish(id.to_i) } if REQUESTS.include?(type)
      end
    rescue IOError, Errno::EPIPE
      nil
    ensure
      @monitord.close
      pipe.close
    end

    def finish(id)
      @sent_at.delete(id)
      enqueue(id, @waiting[id]) if @waiting.key?(id)
    end

    def filter_start(line, status, id)
      host = @hosts[id]
      host&.starting = @waiting.key?(id)
      host&.started_time = nil
      # onemonitord only logs the text of a failure.
      return line unless status == 'SUCCESS'

      reply = Message.parse(line, limit: MAX_REPLY_BYTES, truncate: true)
      reply.with(host.nil? || reply.payload.strip.empty? ? '' : filter_reports(host, reply.payload)).to_s
    rescue Rejection => e
      Message.new('START_MONITOR', 'FAILURE', id, "invalid output of the probes: #{e.message}").to_s
    end

    def filter_reports(host, xml)
      raise Rejection.new(:malformed, Template.sanitize(xml.byteslice(0, 200)).inspect) unless xml.lstrip.start_with?('<MONITOR_MESSAGES>')

      host.pushed_at ||= now if @hosts.measure_leadership
      host.started_time = xml[%r{<TIMESTAMP>(\d{1,12})</TIMESTAMP>}, 1]&.to_i
      @receiver.reject(host, 'MONITOR_VM', Rejection.new(:oversized, "the reply exceeds #{MAX_REPLY_BYTES} bytes")) if xml.bytesize > MAX_REPLY_BYTES
      reports = Filter::TYPES.filter_map do |type|
        payload = filter_report(host, type, xml[%r{<#{type}>([A-Za-z0-9+/=\s]*+)</#{type}>}, 1].to_s.unpack1('m'))
        "<#{type}>#{[payload].pack('m0')}</#{type}>" unless payload.empty?
      end
      "<MONITOR_MESSAGES>#{reports.join}<TIMESTAMP>#{Message.read_clock}</TIMESTAMP></MONITOR_MESSAGES>"
    end

    # A failed start puts the host into the error state, which no guest may cause.
    def filter_report(host, type, payload)
      raise Rejection.new(:oversized, "the payload exceeds #{Message::MAX_PAYLOAD_BYTES} bytes") if payload.bytesize > Message::MAX_PAYLOAD_BYTES

      @receiver.filter(host) { |filter| filter.filter_payload(type, payload) }
    rescue Rejection => e
      raise unless Filter::GUEST_TYPES.include?(type)

      @receiver.reject(host, type, e)
      ''
    end
  end
end
