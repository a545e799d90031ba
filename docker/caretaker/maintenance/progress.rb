require_relative '../runtime/clock'

module Maintenance
  # Reports what a host waits for while it is emptied, and for how long.
  class Progress
    include Clock

    # Seconds after which a machine gets a word of its own, each time, and doesn't keep others from moving any more.
    SLOW = 600

    def initialize(host)
      @host, @began, @said, @names = host, {}, Hash.new(0), ''
    end

    # Takes the machines that are moving now, and returns the machines that others wait for.
    def look(machines)
      @began = machines.to_h { |machine| [machine.id, @began.fetch(machine.id, now)] }
      name(machines.join(', '))
      machines.reject { |machine| slow?(machine) }
    end

    private

    def name(names)
      puts "#{@host.name}: waiting for #{names}" unless [@names, ''].include?(names)
      @names = names
    end

    def slow?(machine)
      times = ((now - @began[machine.id]) / SLOW).floor
      if times > @said[machine.id]
        @said[machine.id] = times
        puts "#{@host.name}: still waiting for #{machine} after #{times * SLOW / 60} minutes#{advice(machine)}"
      end
      times.positive?
    end

    def advice(machine)
      return unless machine.migrating?

      ". The VM may be writing to memory faster than it can be copied. Run `virsh domjobabort one-#{machine.id}` on the host to abort this attempt. Then power " \
        'the VM off, or set FEATURES/MIGRATE_AUTO_CONVERGE with `onevm updateconf`'
    end
  end
end
