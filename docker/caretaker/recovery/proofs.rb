require_relative '../runtime/command'
require_relative 'host'

module Recovery
  # A proof that may still come. After these seconds it is looked for again.
  class Later < Problem
    attr_reader :seconds

    def initialize(message, seconds)
      super(message)
      @seconds = seconds
    end
  end

  # The host has answered again, so nothing has to be proven.
  class Answer < StandardError; end

  # Proof that a silent host runs no virtual machine any more: its power control says "off", or its lease has run out.
  class Proofs
    OFF = 'its fencing device reports that it is powered off'.freeze
    OVER = 'its sanlock lease has expired, so its watchdog has reset it'.freeze
    NEITHER = 'it has neither `powerControl` nor a sanlock lease'.freeze

    # `expiry` is nil without `recovery.lease`.
    def initialize(powers, expiry = nil)
      @powers, @expiry = powers, expiry
    end

    # What happens to a silent host now, for its status.
    def step(host)
      @powers[host.name] ? 'it is being fenced' : 'waiting for its sanlock lease to expire'
    end

    # False if there can't be any.
    def possible?(host)
      !(@powers[host.name] || @expiry).nil?
    end

    # Reason why nothing would prove that a host is dead; nil if something would.
    def lack(host)
      power = @powers[host.name]
      return if (power && host.fault.empty?) || (@expiry && host.lease)
      return host.fault if power
      return NEITHER if @expiry.nil?

      "it has no `powerControl` and no sanlock lease: #{host.leased? ? host.attribute(Host::LEASE) : 'not checked yet'}"
    end

    # Switches the host off, or finds out that its lease has run out, and returns that in a sentence. The problem says why there is no
    # proof. The block runs before a host is switched off.
    def find(host, others, &check)
      failure = switch_off(host, &check) or return OFF
      by_lease(host, others, failure)
    end

    # True if the proof is certainly that of this host.
    def certain?(host, proof = nil)
      proof == OVER || @powers[host.name].verified?(host.uuid)
    end

    private

    # Returns nil if the host is off. Its power control may have lost its power, too.
    def switch_off(host, &check)
      return '' if @powers[host.name].nil?

      @powers[host.name].switch_off(host.uuid, host.fault, host.tried, &check)
      nil
    rescue Problem => e
      raise if @expiry.nil?

      "#{e.message}, and "
    end

    def by_lease(host, others, failure)
      raise Problem, NEITHER if @expiry.nil?

      @expiry.check(host, others)
      OVER
    rescue Later => e
      raise Later.new("#{failure}#{e.message}", e.seconds)
    rescue Problem => e
      raise Problem, "#{failure}#{e.message}"
    end
  end
end
