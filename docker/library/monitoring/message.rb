require 'zlib'

module Monitoring
  # A message isn't passed on. `reason` is the label in the metric of dropped messages.
  class Rejection < StandardError
    attr_reader :reason

    def initialize(reason, message = reason.to_s)
      super(message)
      @reason = reason
    end
  end

  # A line of OpenNebula's monitoring protocol: TYPE STATUS HOST_ID TIMESTAMP base64(zlib(payload)).
  class Message
    FORMAT = /\A([A-Z_]{1,20}) ([A-Z-]{1,10}) (-?\d{1,10}) (\d{1,12})(?: |\s*\z)/
    # The metrics of 1,000 VMs take less than half of this.
    MAX_PAYLOAD_BYTES = 4 * 1024 * 1024
    BOOT_TIME = Time.now.to_f - Process.clock_gettime(Process::CLOCK_MONOTONIC)

    attr_reader :type, :status, :host_id, :time, :payload

    class << self
      # With `truncate`, a payload above the limit loses its end instead of being rejected.
      def parse(line, limit: MAX_PAYLOAD_BYTES, truncate: false)
        match = FORMAT.match(line.b) or raise Rejection.new(:malformed, 'the message has no valid header')
        payload = decode(match.post_match, limit: limit)
        raise Rejection.new(:oversized, "the payload exceeds #{limit} bytes") if payload.bytesize > limit && !truncate

        new(match[1], match[2], match[3].to_i, payload, time: match[4].to_i)
      end

      # Inflates in chunks and stops after the limit, so that a small message can't allocate much more.
      def decode(text, limit: Float::INFINITY)
        compressed = text.unpack1('m')
        payload = ''.b
        return payload if compressed.empty?

        stream = Zlib::Inflate.new
        stream.inflate(compressed) { |chunk| return payload if (payload << chunk).bytesize > limit }
        stream.finished? ? payload : raise(Zlib::BufError, 'truncated data')
      rescue Zlib::Error => e
        raise Rejection.new(:malformed, "the payload isn't valid zlib data: #{e.message}")
      ensure
        stream&.reset
        stream&.close
      end

      # Returns the date of a message to onemonitord. It never goes back, because onemonitord ignores a report that predates the last one.
      def read_clock
        (BOOT_TIME + Process.clock_gettime(Process::CLOCK_MONOTONIC)).to_i
      end
    end

    def initialize(type, status, host_id, payload, time: Message.read_clock)
      @type = type
      @status = status
      @host_id = host_id
      @payload = payload
      @time = time
    end

    def success?
      status == 'SUCCESS'
    end

    # Returns this message with another payload, dated by the proxy's clock instead of the host's.
    def with(payload, status: self.status)
      Message.new(type, status, host_id, payload)
    end

    def to_s
      "#{type} #{status} #{host_id} #{time} #{[Zlib::Deflate.deflate(payload, Zlib::BEST_SPEED)].pack('m0') unless payload.empty?}\n"
    end
  end
end
