require_relative '../runtime/clock'
require_relative '../runtime/command'
require_relative 'agent'
require_relative 'identity'
require_relative 'ipmi'
require_relative 'place'
require_relative 'redfish'

module Recovery
  # Power control of a host, as its owner has declared it. Only the state "off" is a proof.
  class Power
    include Clock

    # Seconds within which a host must be off, and the same after the controller has refused the order.
    PATIENCE, REFUSED = 40, 5
    PAUSE = 0.5
    # Seconds for which a host must be off that nobody has switched off here, and how often it must be after an order. Some controllers say
    # "off" for a moment after their own restart.
    STEADY, TIMES = 5, 2
    # The same for a controller that certainly hasn't restarted, and the time after an answer within which the next question belongs to it.
    AWAKE, GAP = 0.4, 3
    # Seconds without the answer "on" after which the next one means that the server has just got its power back.
    UNPOWERED = 10
    # Seconds until the next look whether its user may switch the host. Controllers write each order into their log.
    DAY = 86_400
    # Part of a fault for which the host is never switched off, and never taken for dead.
    FOREIGN = 'is that of another server'.freeze
    UNTRIED = 'its fencing device reports "off", but was never tested while the host was on, so it may belong to another server'.freeze

    def self.of(settings)
      kind = { 'redfish' => Redfish, 'ipmi' => Ipmi, 'agent' => Agent }.find { |key, _| settings&.dig(key) }&.last
      kind && new(kind.new(settings), checked: settings.fetch('checkServer', true), place: Place.new(settings))
    end

    # The server that it switches, by its settings.
    attr_reader :place
    # When the server was last seen to get its power back, so that it began to boot; nil if that wasn't seen.
    attr_reader :powered_at
    # Power controls of the other hosts, by name.
    attr_writer :others
    # Tells whether its device hasn't restarted for a while. Nobody knows that of each.
    attr_writer :awake

    def initialize(control, checked: true, place: nil)
      @control, @checked, @place, @others = control, checked, place, {}
    end

    # Switches the host off and looks until it is. The problem says why there is no proof. Another server than the one with this UUID
    # stays on. `fault` is what was found when the host was still on, and `tried` which settings were right then. The block gets the order,
    # and only if there is one.
    def switch_off(uuid = nil, fault = nil, tried = nil)
      raise Problem, fault if fault.to_s.include?(FOREIGN)

      off = off?
      compare(uuid)
      raise Problem, UNTRIED if off && !verified?(uuid) && @place && @place.digest != tried
      return if off && stays_off?(uuid)

      order = -> { await_off(problem { @control.switch_off }) }
      block_given? ? yield(order) : order.call
    end

    # True if the device has reported this server UUID. Not every device knows one. Concurrent callers can have different UUIDs for a host,
    # so only the device's answer is stored.
    def verified?(uuid)
      Identity.known?(uuid) && Identity.same?(uuid, @reported_uuid)
    end

    # True if both name different outlets or systems of one device.
    def beside?(other)
      !@place.nil? && !other.place.nil? && @place.beside?(other.place)
    end

    # Who asks again and again also learns for how long it has said so.
    def off?
      asked = now
      off = @control.off?
      # Some controllers take seconds for each answer.
      @since = nil unless off && @answered && asked - @answered < GAP
      @asked, @answered = asked, now
      @since ||= @answered if off
      track_power(!off)
      off
    rescue Problem
      @since = nil
      track_power(false)
      raise
    end

    # True if the last question was answered with "on".
    def says_on?
      !@answered.nil? && @unpowered_since.nil?
    end

    def says_off?
      !@since.nil?
    end

    # True if the server with this UUID is off, whatever else anybody says. It asks once.
    def surely_off?(uuid)
      off? && Identity.known?(uuid) && compare(uuid).nil? && verified?(uuid) && steady?(uuid)
    end

    # Reason why the power control can't be used for the host with this UUID; nil if it can.
    def fault(uuid = nil)
      return "its fencing device #{FOREIGN}, because it reports \"off\" while the host is on: correct the address in `powerControl`" if @control.off?

      compare(uuid)
      denial&.then { |reason| "the user of its fencing device can read the power state but not change it: grant the user the Operator role (#{reason})" }
    rescue Problem => e
      e.message
    end

    private

    def track_power(on)
      since = @unpowered_since
      @powered_at = now if on && since && now - since >= UNPOWERED
      @unpowered_since = on ? nil : since || now
    end

    # Agents order nothing for a host that is on, so they don't tell.
    def denial
      return if !@control.respond_to?(:denial) || (@allowed && now - @allowed < DAY)

      @control.denial.tap { |reason| @allowed = now unless reason }
    end

    def stays_off?(uuid)
      until steady?(uuid)
        sleep PAUSE
        return false unless off?
      end
      true
    end

    def steady?(uuid)
      says_off? && @asked - @since >= (verified?(uuid) && @awake&.call ? AWAKE : STEADY)
    end

    # Some controllers give no answer, or a wrong one, while they switch.
    def await_off(refusal)
      deadline, times = now + (refusal ? REFUSED : PATIENCE), 0
      loop do
        off = nil
        last = problem { off = @control.off? }
        times = off ? times + 1 : 0
        return if times == TIMES
        raise Problem, refusal || last || "it is still powered on after #{PATIENCE} s" if now > deadline

        sleep PAUSE
      end
    end

    # The block's problem, as text; nil if there is none.
    def problem
      yield
      nil
    rescue Problem => e
      e.message
    end

    # Refuses a controller that shows another UUID than the host's.
    def compare(uuid)
      found = (@reported_uuid = @control.uuid) if @checked && Identity.known?(uuid)
      return refuse_shared unless Identity.known?(found)
      return if Identity.same?(uuid, found)

      raise Problem, "its fencing device #{FOREIGN}, with UUID #{found} instead of #{uuid}: correct the address in `powerControl`, or set " \
                     '`powerControl.checkServer: false` if the BMC reports a wrong UUID'
    end

    # The order for one host would switch off the other one.
    def refuse_shared
      name, = @others.find { |_, other| @place&.same?(other.place) }
      raise Problem, "its fencing device #{FOREIGN} too, #{name}: give each host its own device in `powerControl`" if name
    end
  end
end
