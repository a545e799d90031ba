require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative 'apart'
require_relative 'host'
require_relative 'identity'
require_relative 'power'
require_relative 'relocation'
require_relative 'replica_nodes'

module Recovery
  # Tries the hosts before one dies. Their power controls must answer, and belong to them.
  class Drill
    include Clock

    MOUNTS = 'findmnt -rno TARGET,OPTIONS -t nfs,nfs4'.freeze
    # A datastore by NFS 3, whose server keeps the locks of its clients.
    LOCKING = %r{^/var/lib/one/datastores\S* (?!\S*(?:nolock|local_lock=(?:all|posix)))\S*\bvers=3\b}.freeze
    # Seconds between two looks for new hosts, and between two tries for a host, after a fault and otherwise. Controllers lock out a user
    # who gives a wrong password too often.
    PAUSE, FAULTY, AGAIN = 10, 120, 600

    def initialize(oned, powers, apart = Apart.new(powers))
      @cloud, @powers, @apart, @next = Cloud.new(oned), powers, apart, {}
    end

    # Returns the seconds until the next look.
    def look
      hosts, rest = Host.all(@cloud).partition { |host| host.state == 'on' && now >= @next.fetch(host.name, 0) }
      return PAUSE if hosts.empty?

      off = rest.zip(Command.parallel(rest) { |host| off?(host) }).filter_map { |host, is_off| host.name if is_off }
      Command.parallel(hosts) { |host| try(host, off) }
      PAUSE
    end

    private

    # True if the host's power control says so, or can't say anything for a host that was recovered and is still silent.
    def off?(host)
      says = @apart.off?(host.name)
      says.nil? ? host.dead? && !answers?(host) : says
    end

    def answers?(host)
      Command.ssh(host.name, 'true', tries: 1).success?
    end

    # The hosts `off` were off just now.
    def try(host, off)
      name = host.name
      # A host that has just died is no measure of its power control.
      answer = Command.ssh(name, "#{Identity::COMMAND}; #{MOUNTS}; cat #{ReplicaNodes::BOOT_ID_FILE}; true", tries: 1)
      return unless answer.success?

      host.note(@cloud, Relocation::NFS3 => LOCKING.match?(answer.out) ? 'YES' : '', Host::BOOT_ID => answer.out[ReplicaNodes::BOOT_ID])
      return @next[name] = now + AGAIN unless @powers.key?(name)

      # libvirt may just start there.
      uuid = Identity.read(answer.out) || host.uuid
      @powers[name].place&.look_up
      fault = @powers[name].fault(uuid)
      @next[name] = now + (fault ? FAULTY : AGAIN)
      # It may also have died between these questions.
      return if fault && !answers?(host)

      @apart.note(name, off) unless fault
      host.note(@cloud, Host::UUID => uuid, Host::FAULT => fault, Host::TRIED => (@powers[name].place&.digest unless fault))
      puts "#{name} can't be fenced: #{fault}" if fault
    end
  end
end
