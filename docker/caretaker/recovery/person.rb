require_relative '../agreement/restored'
require_relative '../runtime/clock'
require_relative 'expiry'
require_relative 'host'
require_relative 'pulse'
require_relative 'rescue'

module Recovery
  # Recovery by a user who has seen that a host is off. The host is asked all the same, since a mistake would destroy
  # disks.
  class Person
    include Clock

    # Seconds for the comparison after a restore, and between two looks whether it has ended.
    COMPARISON, PAUSE = 600, 5

    def initialize(oned, pulse = Pulse.new)
      @cloud, @expiry, @pulse = Cloud.new(oned), Expiry.new(oned), pulse
      @restored = Agreement::Restored.new(@cloud)
    end

    def confirm(name)
      hosts = Host.all(@cloud)
      host = hosts.find { |each| each.name == name } or return forget(name)
      old = Reality.unknown(@cloud)
      idle = old.nil? && host.offline? && Relocation.new(@cloud, host.id).empty?
      return puts "#{name} is in maintenance mode and has no VMs to fail over" if idle

      others = (hosts - [host]).reject(&:out_of_service?)
      Command.parallel([host, *others]) { |each| each.address, each.port = place(each.name) }
      await_comparison(host, others, old) if old
      puts Rescue.in_turn(@cloud, host, offline: host.offline?) { |found| recover(host, found, others, asked: old.nil?) }
    end

    private

    # While another recovery went on, the host may have come back. Who had to say that it is off, so that a comparison could end, hasn't asked
    # for machines that may have been off before.
    def recover(host, found, others, asked:)
      refuse_living(host, others)
      Rescue.new(@cloud, found, silent: -> { @pulse.silent(others).map(&:id) }, asked: asked).run('a user confirmed that it is powered off')
    end

    def refuse_living(host, others)
      if @pulse.silent([host]).empty? || @pulse.heard([host], others)[host] == :alive
        raise Problem, "#{host.name} responds, so it isn't powered off. To evacuate it, run `npx opennebula-kubernetes hypervisors drain #{host.name}`"
      end

      @expiry.refuse_renewed(host, others)
    end

    # After a restore, its machines may run elsewhere. The comparison no longer waits for this host.
    def await_comparison(host, others, reason)
      refuse_living(host, others)
      @restored.note_off(host.name)
      puts "#{host.name} is powered off. Failover of its VMs is postponed because #{reason}"
      return if within(COMPARISON, every: PAUSE) { Reality.unknown(@cloud).nil? }

      raise Problem, "no VMs fail over yet: run `npx opennebula-kubernetes status` to see which hosts are still missing, then run this command again"
    end

    # A host that came after the restored backup. What ran there is in no database.
    def forget(name)
      raise Problem, "#{name} isn't an OpenNebula host. Run `onehost list` for the host names" unless @restored.lacks?(name)

      @restored.note_off(name)
      puts "#{name} is powered off, so the post-restore consistency check doesn't wait for it. The backup contains none of its VMs"
    end

    # Address and port of the host, as ssh finds them.
    def place(name)
      settings = Command.must('ssh', '-G', name).out
      [settings[/^hostname (.+)$/, 1], settings[/^port (\d+)$/, 1].to_i]
    end
  end
end
