require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'
require_relative '../runtime/states'
require_relative 'service'

module Maintenance
  # Restarts a host that was emptied for its update. That took minutes, in which somebody may have started a virtual machine there: OpenNebula
  # refuses that on no host but one that is offline, and even there it starts machines that were off.
  class Restart
    include Clock

    SCRIPT = File.read(File.join(__dir__, 'restart-host')).freeze
    # Exit codes: of the script, if machines run there, and of ssh, whose connection the restart may end.
    RUNS, CUT = 76, 255
    # Seconds until oneadmin can log in again, and between two looks.
    LONGEST, PAUSE = 1200, 10
    # How often the host is emptied once more.
    TRIES = 3

    def initialize(administrator, cloud, service = Service.new)
      @administrator, @cloud, @service = administrator, cloud, service
    end

    # Returns nil, or the reason why the host isn't restarted now.
    def take(host)
      # Without that, nobody could tell the new system from the old one.
      before = boot(host) or return 'it doesn\'t report its boot ID'
      reason = nil
      TRIES.times do
        reason = order(host) or return await(host, before)
        puts "#{host.name}: not rebooted yet, because #{reason}"
        sleep PAUSE
      end
      reason
    rescue Service::Stuck => e
      "it still has #{e.machines}"
    end

    private

    # Returns nil, or what keeps the host from its restart.
    def order(host)
      @service.empty(host, only_running: true)
      # From here on, oned carries out no plan there that it made before.
      @cloud.call('host.status', host.id, HostStatus::OFFLINE)
      running = FinalStep.take("reboot of #{host.name}", ours: FinalStep::FINE, still_so: -> { in_service(host) },
                                                       memory: -> { Reality.unknown(@cloud) }, way_back: FinalStep::FINE) { ask(host) }
      return if running.empty?

      @cloud.call('host.status', host.id, HostStatus::DISABLED)
      "#{running.join(', ')} is running on it"
    end

    def in_service(host)
      'it was taken out of maintenance mode' unless Enrolment::Hosts.show(host.id).out_of_service?
    end

    # The host itself looks, and restarts in the same moment.
    def ask(host)
      puts "#{host.name}: restarts"
      done = @administrator.run(host.name, SCRIPT)
      return done.out.split if done.code == RUNS
      raise Problem, "#{host.name} can't be rebooted: #{done.reason}" unless done.success? || done.code == CUT

      []
    end

    def await(host, before)
      deadline = now + LONGEST
      until [nil, before].none?(boot(host))
        raise Problem, "#{host.name} didn't come back online within #{LONGEST} s of its reboot" if now > deadline

        puts "#{host.name}: waiting for the reboot"
        sleep PAUSE
      end
      nil
    end

    # ID of the running system; nil if the host doesn't answer.
    def boot(host)
      answer = Command.ssh(host.name, 'cat /proc/sys/kernel/random/boot_id', tries: 1)
      answer.success? ? answer.out.strip : nil
    end
  end
end
