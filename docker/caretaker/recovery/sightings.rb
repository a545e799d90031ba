require_relative '../agreement/restored'
require_relative '../check/hypervisors'
require_relative '../runtime/clock'
require_relative '../runtime/command'
require_relative 'host'

module Recovery
  # Which hypervisors run which virtual machines, by their own word. OpenNebula may believe something else: somebody has moved a machine without
  # it, or its database is older. A machine that runs already must not start once more.
  class Sightings
    include Clock

    # Hypervisors that are asked at the same time, and seconds without a sign of life after which one is silent.
    AT_ONCE, SILENCE = 32, 5
    # Seconds until the next look whether those that haven't answered yet are silent for everybody, and for which the answers count.
    LOOK, FRESH = 0.2, 3
    # Seconds in which a disabled host must answer or accept a connection. Mostly, one that does neither is off.
    PROMPT = Check::Hypervisors::PROMPT
    # Seconds after which a host that has said what runs there should also know its storage.
    GRACE = 0.5
    # Its disks are in no folder, so nothing is beside them.
    CEPH = 'ceph'.freeze
    SCRIPT = "REPAIRS = false\n#{Check::Hypervisors::PROBE}#{File.read(File.join(__dir__, 'probe.rb'))}".freeze

    # All but a dead host, and those that are silent now, are asked about its machines.
    def self.of_others(cloud, host, silent)
      of_all(cloud, host, -> { silent.call | [host.id] })
    end

    # Queries every host but the `silent` ones for the VMs of `host`.
    def self.of_all(cloud, host, silent)
      hosts = Host.all(cloud)
      new(hosts, without: silent.call, machines: host.machines, silent: silent, disabled: hosts.select(&:disabled?).map(&:name))
    end

    # Asks all hosts but those with these IDs, while the caller goes on. It asks declared ones too that OpenNebula lacks. MACHINES are numbers of those
    # whose overlays matter. `silent` gives the IDs of hosts that don't answer now: when several die at once, nobody waits for the others.
    # Hosts with the names `disabled` are asked like all others, but waited for only if they are reachable.
    def initialize(hosts, without: [], machines: [], silent: -> { [] }, disabled: [])
      names = hosts.reject { |host| without.include?(host.id) }.map(&:name) | Agreement::Restored.unlisted(hosts)
      offline = hosts.select(&:offline?).map(&:name)
      @names, @found, @silent, @ids = names, {}, silent, hosts.to_h { |host| [host.name, host.id] }
      @machines, @asked, @disabled = machines, names - offline, disabled
      @whole, @wholes, @storages, @errors, @unreachable = {}, Queue.new, {}, {}, []
      @asking = Thread.new do
        Command.parallel(names, at_once: AT_ONCE) { |name| @found[name] = ask(name, offline.include?(name)) }
        @completed ||= now
      end
    end

    # Counted from the last answer. Otherwise one slow host would outdate all answers, and all would be asked again for each machine.
    def fresh?
      @completed.nil? || now - @completed < FRESH
    end

    # Makes `fresh?` false.
    def expire
      @completed = -Float::INFINITY
    end

    # Why hosts haven't answered in full, by name, as far as that is known by now.
    def errors
      @errors.dup
    end

    # Why a disabled host that accepts connections hasn't listed its VMs. Nil if it has listed them, is unreachable, or wasn't queried.
    def query_error(name)
      @errors[name] unless answers.key?(name) || @unreachable.include?(name)
    end

    # Reason why the machine must not start; nil if nobody has seen it.
    def obstacle(machine)
      host, = answers.find { |_, answer| answer.runs?(machine.id) }
      "is already running on #{host}, unknown to OpenNebula: run `npx opennebula-kubernetes check` for the next steps" if host
    end

    # The UUIDs of all running VMs, in lowercase.
    def uuids
      answers.values.flat_map(&:sightings).filter_map { |sighting| sighting.uuid&.downcase }
    end

    # True if the machine has overlays beside its disks, as a backup that was cut off leaves them; nil if nobody can say so. All hosts see the same
    # shared datastore, so nobody waits for one whose storage hangs.
    def overlays?(machine, host)
      return false if machine.driver == CEPH
      return unless @machines.include?(machine.id)

      first_on(machine.shared? ? @asked : [host] & @asked, machine.place)&.overlays&.include?(machine.place)
    end

    # False if the host gives no answer, or its storage doesn't. A machine would wait there.
    def ready?(name)
      !answers[name].nil? && !@storages[name].join(GRACE).nil?
    end

    private

    def answers
      loop { break if @asking.join(LOOK) || (@ids.values_at(*(@names - @found.keys)) - @silent.call).empty? }
      @completed ||= now
      @found.compact
    end

    # The first whole answer of these hosts that knows the folder, else any; nil if none comes.
    def first_on(hosts, place)
      loop do
        whole = @whole.values_at(*hosts).compact
        found = whole.find { |answer| answer.there.include?(place) }
        return found || whole.first if found || (hosts - @whole.keys).empty?

        name, answer = @wholes.pop
        @whole[name] = answer
      end
    end

    def on?(name)
      Check::Hypervisors.on?(name)
    end

    # What runs there; nil without an answer. By OpenNebula's database, the machine isn't there.
    def ask(name, offline)
      return if offline && !on?(name)

      said, whole = Queue.new, nil
      @storages[name] = Thread.new do
        said << (whole = Check::Answer.new(answer(name, offline ? [] : @machines) { |running| said << running }.lines.last.to_s))
      rescue StandardError => e
        @errors[name] = e.message
      ensure
        @wholes << [name, whole]
        said.close
      end
      return give_up(name) if @disabled.include?(name) && unreachable?(name, said)

      running = said.pop
      running.is_a?(String) ? Check::Answer.new(running) : running
    rescue Problem => e
      @errors[name] = e.message
      nil
    end

    # The SSH login continues during the probe, so a host that misses only the probe still reports its VMs.
    def unreachable?(name, said)
      began = Process.clock_gettime(Process::CLOCK_MONOTONIC)
      return false if on?(name)

      @storages[name].join([began + PROMPT - Process.clock_gettime(Process::CLOCK_MONOTONIC), 0].max)
      said.empty?
    end

    def give_up(name)
      @unreachable << name
      @wholes << [name, nil]
      nil
    end

    # The block gets what runs there before its storage is asked, which may hang. Drivers that start machines there go on with the connection.
    def answer(name, machines, &block)
      simulation = Simulation::Probe.present
      return simulation.answer(name, []) if simulation

      Check::Hypervisors.run(name, SCRIPT, { overlays: machines }, tries: 1, silence: SILENCE, shared: true, &block)
    end
  end
end
