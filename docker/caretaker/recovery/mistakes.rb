require_relative '../runtime/clock'
require_relative '../runtime/command'
require_relative 'apart'
require_relative 'power'

module Recovery
  # Power controls that don't know which server is theirs, such as power switches. If the address or plug is wrong, another host was
  # switched off, and the silent one may go on.
  class Mistakes
    include Clock

    # Seconds in which a host that is silent for another reason answers again, or is switched off itself. No server starts so quickly.
    PATIENCE = 15
    # Seconds after which a host no longer waits for the order to another power control.
    TURN = 20
    PAUSE = 1

    def initialize(pulse, apart)
      @pulse, @apart = pulse, apart
      @lock, @turn, @gone = Mutex.new, nil, {}
    end

    # Before the host is switched off, and as long as its power control says "on". From then on, no other one gets such an order, so that
    # it is known who fell silent by which. These are all other hosts, also those out of service.
    def prepare(host, others)
      turn = within(TURN, every: PAUSE) { @lock.synchronize { [nil, host.name].include?(@turn) && @turn = host.name } }
      raise Problem, "#{@turn} is currently being fenced" if turn.nil?

      silent, gone = @pulse.silent(suspects(host, others), ssh: true).partition(&:watched?)
      @gone[host.name] = gone.map(&:name)
      @apart.note(host.name, states(silent).select { |_, off| off }.keys)
    end

    # Ends what `prepare` began.
    def release(host)
      @lock.synchronize { @turn = nil if @turn == host.name }
    end

    # Fault of the host's power control, which has just said "off", if another one of these hosts may be off instead; otherwise nil.
    def find(host, others)
      deadline = now + PATIENCE
      until (lost = lost(host, others)).empty?
        release(host)
        return "it seems that its fencing device #{Power::FOREIGN}, because #{lost.join(', ')} became unresponsive when the device was used" if now > deadline

        sleep PAUSE
      end
    ensure
      release(host)
      @gone.delete(host.name)
    end

    private

    # A host out of service that is known to have another power control can't have been hit, so its timeouts aren't waited for.
    def suspects(host, others)
      others.reject { |other| !other.watched? && @apart.seen?(host.name, other.name) }
    end

    # Names of the hosts that nobody reaches, and that aren't proven to be off by a power control of their own.
    def lost(host, others)
      # No answer from before counts.
      others = suspects(host, others)
      silent = @pulse.silent(others, ssh: true)
      return [] if silent.empty? || (silent = @pulse.silent(silent)).empty?

      seen = @pulse.heard(silent, others - silent)
      states = states(silent.reject { |other| seen[other] == :alive })
      @apart.note(host.name, states.select { |_, off| off == false }.keys)
      out = silent.reject(&:watched?).map(&:name)
      states.reject { |name, off| off ? @apart.sure?(host.name, name) : out.include?(name) && gone?(host, name) }.keys
    end

    # True for a host out of service that was off or silent before, such as one that is being repaired.
    def gone?(host, name)
      @gone.fetch(host.name, []).include?(name) || @apart.seen?(host.name, name)
    end

    # By the names of the hosts: true if the power control says "off", false for "on", and nil if nobody knows.
    def states(hosts)
      hosts.map(&:name).zip(Command.parallel(hosts) { |host| @apart.off?(host.name) }).to_h
    end
  end
end
