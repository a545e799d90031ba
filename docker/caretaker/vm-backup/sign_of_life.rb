require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/command'
require_relative 'machine'

module VmBackup
  # Finds out whether a machine on trial works, as its host sees it. It asks the guest agent first. Without an agent, a
  # system with IPv6 answers a ping to all neighbours: its bridge has no other machine.
  class SignOfLife
    include Clock

    POLL = 5
    # Asks the guest agent first, then pings. The host's list of neighbours has the guest's address, by the MAC address of its card.
    LOOK = <<~'SCRIPT'.freeze
      export PATH=$PATH:/usr/sbin:/sbin
      if virsh -c qemu:///system qemu-agent-command "$1" '{"execute": "guest-ping"}' >/dev/null 2>&1; then
        echo "its guest agent"
        exit 0
      fi
      command -v ping >/dev/null || { echo "no ping"; exit 0; }
      ping -6 -c 2 -w 4 -I "$2" ff02::1 >/dev/null 2>&1 || true
      ip -6 neighbour show dev "$2" | grep -i "$3" | grep -v FAILED | head -n 1 | sed -E 's/^([^ ]+) .*/a ping at \1/' | grep .
    SCRIPT

    def initialize(cloud, id)
      @cloud, @id = cloud, id
    end

    # Waits for an answer, and returns its source.
    def await(seconds)
      ending = now + seconds
      loop do
        machine = Machine.new(@cloud.show('vm', @id))
        raise Problem, 'the restored VM was deleted' if machine.done?

        found = look(machine)
        return found if found
        raise Problem, silence(machine, seconds) if now > ending

        sleep POLL
      end
    end

    # Asks the guest once. Returns the source of its answer, or nil.
    def ask
      machine = Machine.new(@cloud.show('vm', @id))
      raise Problem, 'the restored VM was deleted' if machine.done?

      look(machine)
    end

    private

    def look(machine)
      host = machine.text('HISTORY_RECORDS/HISTORY[last()]/HOSTNAME')
      words = %w[DEPLOY_ID TEMPLATE/NIC/BRIDGE TEMPLATE/NIC/MAC].map { |path| machine.text(path) || 'none' }
      return unless host && machine.active? && words.all?(/\A[\w:.-]+\z/)

      answer = Command.ssh(host, 'bash', '-s', '--', *words, input: LOOK, tries: 1)
      raise Problem, "#{host} doesn't have ping, which the restore test needs: install iputils-ping on the host" if answer.out.strip == 'no ping'

      answer.out.strip if answer.success? && !answer.out.strip.empty?
    end

    def silence(machine, seconds)
      return "the restored VM is running, but didn't respond within #{seconds} s" if machine.running?

      reason = machine.text('USER_TEMPLATE/SCHED_MESSAGE | USER_TEMPLATE/ERROR')
      "the restored VM failed to start#{": #{reason}" if reason}"
    end
  end
end
