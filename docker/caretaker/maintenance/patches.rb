require_relative '../enrolment/administrator'
require_relative '../enrolment/monitoring'
require_relative '../proof/tiny_machine'
require_relative '../runtime/cloud'
require_relative 'restart'

module Maintenance
  # Installs system patches on an empty host, and tries a virtual machine before the host is in service again.
  class Patches
    # Another program installs packages there, and nothing has changed.
    class Busy < Problem; end

    FUNCTIONS, SCRIPT, PROBE = %w[enrolment/host-packages maintenance/patch-host enrolment/patches-probe].map do |file|
      File.read(File.join(__dir__, '..', file)).freeze
    end
    MACHINE = 'patch-trial'.freeze

    def initialize(administrator, seconds, cloud = Cloud.new(Oned.new(port: 2633)))
      @administrator, @seconds, @cloud = administrator, seconds, cloud
    end

    # Number of waiting packages, and true if a restart is waiting.
    def waiting(host)
      run(host, 'count')
    end

    # Returns false if the host has yet to restart.
    def bring(host)
      puts "#{host.name}: system packages updated"
      reason = Restart.new(@administrator, @cloud).take(host) if run(host, 'patch').last
      return put_off(host, reason) if reason

      prove(host)
      true
    end

    private

    # Only monitoring that begins anew sees the new system. On a host that a person had put offline, no machine could be tried.
    def prove(host)
      @cloud.call('host.status', host.id, HostStatus::OFFLINE)
      @cloud.call('host.status', host.id, host.offline? ? HostStatus::DISABLED : HostStatus::ENABLED)
      failure = Enrolment::Monitoring.new([host.name], @seconds).await[host.name]
      raise Problem, "#{host.name}: #{failure}" if failure

      try_machine(host)
    rescue Problem
      Enrolment::Hosts.disable(host)
      raise
    end

    # Its machines go on, so it does too.
    def put_off(host, reason)
      puts "#{host.name}: updated, but not rebooted: #{reason}"
      false
    end

    # The probe that OpenNebula's monitoring uses knows what is waiting. As a block, it can't read itself.
    def run(host, action)
      done = @administrator.run(host.name, "action=#{action}\n#{FUNCTIONS}#{SCRIPT}set +eu\n{\n#{PROBE}} </dev/null\n")
      raise (done.code == 75 ? Busy : Problem), "#{host.name}: #{done.reason}" unless done.success?

      packages = done.out[/^WAITING_PATCHES="(\d+)"/, 1]
      raise Problem, "#{host.name}: its package manager doesn't report the pending patches" if packages.nil?

      [Integer(packages), done.out.include?('WAITING_RESTART="YES"')]
    end

    # A killed maintenance may have left such a machine.
    def try_machine(host)
      Proof::TinyMachine.clean(@cloud, MACHINE)
      machine = Proof::TinyMachine.make(@cloud, MACHINE)
      machine.deploy(host.id)
      puts "#{host.name}: the test VM is running"
    rescue Problem => e
      raise Problem, "#{host.name}: the test VM failed to start: #{e.message}"
    ensure
      machine&.delete
    end
  end
end
