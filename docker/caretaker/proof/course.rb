require_relative '../runtime/lock'
require_relative '../vm-backup/remains'
require_relative 'console'
require_relative 'gate'
require_relative 'hypervisor'
require_relative 'network'
require_relative 'saved_machine'
require_relative 'step'
require_relative 'tiny_machine'

module Proof
  # Proves that the cloud works, step by step, with tiny machines of its own. Nothing of them is left, and the next run deletes what a
  # killed one has left.
  class Course
    # What all that it makes is for.
    PURPOSE = /\Acloud-proof\b/.freeze
    SIMULATED = 'the hosts are simulated'.freeze
    # For live migrations, a machine needs a disk.
    MACHINE = { 'DISK' => { 'TYPE' => 'fs', 'FORMAT' => 'raw', 'SIZE' => 1 }, 'OS' => { 'ARCH' => 'x86_64' },
                'GRAPHICS' => { 'TYPE' => 'VNC', 'LISTEN' => '127.0.0.1' }
              }.freeze
    # Asks each of these others for its login methods, because only a migration gets a login. Prints why it fails.
    REACH = <<~'BASH'.freeze
      for each; do
        reason=$(ssh -o BatchMode=yes -o ConnectTimeout=10 -o PreferredAuthentications=none "$each" true </dev/null 2>&1 >/dev/null) ||
          [[ $reason == *'Permission denied ('* ]] || echo "$each: ${reason##*$'\n'}"
      done
    BASH

    def initialize(cloud, simulated: File.read('/etc/one/oned.conf').include?('/simulation/'))
      @cloud, @simulated, @steps = cloud, simulated, []
      @network, @saved, @gate = Network.new(cloud), SavedMachine.new(cloud), Gate.new
    end

    # All results, as the command shows them.
    def run
      Lock.hold('cloud-proof', 'waiting for another smoke test to finish') do
        clean
        @hosts = @cloud.list('host').map { |host| Hypervisor.new(host) }
        prove
        @steps.map(&:to_h)
      ensure
        clean
      end
    end

    private

    def prove
      @running = start
      reach
      connect
      real('The front-end reaches the console of a VM on each host') { |host| Console.greeting(host) }
      real('VMs on each host can reach OneGate', @gate.obstacle) { |host| @gate.ask(host) }
      migrate
      save
    end

    def step(title)
      Step.new(title).tap { |step| @steps << step }
    end

    # A step that asks the hypervisors themselves.
    def real(title, obstacle = nil, hosts = @running, &block)
      obstacle = SIMULATED if @simulated
      found = step(title)
      obstacle ? found.leave_out(obstacle) : found.try(hosts, &block)
    end

    def start
      more = { **MACHINE, **@gate.context }
      step('A VM starts on each host').try(@hosts) do |host|
        raise Step::Impossible, host.excuse if host.excuse
        raise Problem, host.fault if host.fault

        host.machine = TinyMachine.make(@cloud, "cloud-proof-#{host.id}", **more)
        host.machine.deploy(host.id)
        'runs'
      end
    end

    # Those with which a hypervisor exchanges machines and disks.
    def neighbours(host)
      @running.select { |other| other.cluster == host.cluster && other != host }
    end

    def reach
      real('Each host reaches the other hosts in its cluster over SSH, for migrations and disk transfers') do |host|
        others = neighbours(host).map(&:name)
        raise Step::Impossible, 'is the only host in its cluster' if others.empty?

        answer = Command.ssh(host.name, 'bash', '-s', '--', *others, input: REACH, tries: 1)
        raise Problem, answer.reason unless answer.success?
        raise Problem, "can't reach #{answer.out.split(/[\r\n]+/).join('; ')}" unless answer.out.strip.empty?

        "reaches #{Hypervisor.list(others)}"
      end
    end

    def connect
      @network.join(@running) unless @simulated || @running.empty? || @network.obstacle
      real('VMs on each host reach VMs on the other hosts over a virtual network', @network.obstacle) { |host| @network.look(host, neighbours(host)) }
    end

    # All at the same time, each to the next hypervisor of its cluster.
    def migrate
      step('A running VM live-migrates from each host to another host').try(@running) do |host|
        others = neighbours(host)
        raise Step::Impossible, 'is the only host in its cluster' if others.empty?

        target = others.select { |other| other.id > host.id }.min_by(&:id) || others.min_by(&:id)
        host.machine.migrate(target.id)
        "migrates to #{target}"
      end
    end

    def save
      real('A VM is restored from its backup', @saved.obstacle, @running.first(1)) { |host| @saved.prove(host) }
    end

    def clean
      VmBackup::Remains.take(@cloud) do
        @saved.clean
        TinyMachine.clean(@cloud, PURPOSE)
        VmBackup::Attempt.clean(@cloud)
        VmBackup::Remains.delete(@cloud, PURPOSE)
        @network.clean
      end
    end
  end
end
