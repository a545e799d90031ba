require_relative '../runtime/command'
require_relative 'architecture'
require_relative 'confinement'
require_relative 'former_keys'
require_relative 'identity'
require_relative 'numbers'
require_relative 'package_source'

module Enrolment
  # Finds out which hosts let oneadmin in, and reads the version of OpenNebula's package there, and whether leases were prepared. A host
  # that is down doesn't delay the others.
  class Presence
    WAITING = "doesn't let oneadmin log in yet; run the prepareCommand output on the host as root".freeze
    # Such as a host that was off while the front-end got another key.
    SHUT = "no longer lets oneadmin log in; run the prepareCommand output on the host as root".freeze
    # Ends well wherever oneadmin can log in.
    VERSION = "dpkg-query -W -f '${Version}' opennebula-node-kvm 2>/dev/null || rpm -q --qf '%{VERSION}' opennebula-node-kvm 2>/dev/null || true".freeze
    LEASE = 'ls /etc/sanlock/opennebula-kubernetes 2>/dev/null || true'.freeze
    DRIVERS_NEED_PACKAGE = Gem::Version.new('7.5')

    # By name: advice for a new host that doesn't know the front-end's key, and the reason why a host that has worked
    # before gets its changes later.
    attr_reader :waiting, :missed

    def initialize(plan)
      @plan = plan
      @waiting, @missed, @answers = {}, {}, {}
    end

    # Tries to log in to these hosts, except those that are switched off, and to new ones in the plan. Yields a host, to
    # ask whether it has worked before.
    def look(hosts)
      known = hosts.to_h { |host| [host.name, host] }
      names = hosts.reject(&:offline?).map(&:name) | @plan.hypervisors.map(&:name)
      try(names)
      names.select { |name| ours?(name) && away?(name) }.each do |name|
        if known.key?(name) && yield(known[name]) then @missed[name] = absence(name)
        elsif @plan.declared?(name) && refuses?(name) then @waiting[name] = WAITING
        end
      end
    end

    # Asks these hosts, also again.
    def try(names)
      answers = Command.parallel(names) { |name| ask(name) }
      names.zip(answers) { |name, answer| @answers[name] = answer }
    end

    # Without a list, all hosts are the user's to care for.
    def ours?(name)
      !@plan.manage? || @plan.declared?(name)
    end

    # Declared hosts that are to work now.
    def declared
      @plan.hypervisors.reject { |hypervisor| @waiting.key?(hypervisor.name) || @missed.key?(hypervisor.name) }
    end

    # Hosts that don't let oneadmin in, new or not.
    def shut
      (@waiting.keys + @missed.keys).select { |name| refuses?(name) }
    end

    # Takes in a host that was prepared.
    def admit(name)
      @waiting.delete(name)
      @missed.delete(name)
    end

    # True if the host can't be reached, or doesn't let oneadmin work, for whatever reason.
    def away?(name)
      @answers.key?(name) && !@answers[name].success?
    end

    # True if oneadmin has just logged in.
    def there?(name)
      @answers.key?(name) && !away?(name)
    end

    def reason(name)
      @answers.fetch(name).reason
    end

    def lease_prepared?(name)
      @answers.fetch(name).out.include?('sanlock')
    end

    # Returns, by host name, why VMs on that host can open each other's disks.
    def confinement_gaps
      @answers.select { |_, answer| answer.success? }.transform_values { |answer| Confinement.find_gap(answer.out) }.compact
    end

    # Returns, by host name, what doesn't work on that host because of its CPU architecture.
    def architecture_mismatches
      @answers.select { |_, answer| answer.success? }.transform_values { |answer| Architecture.find_mismatch(answer.out) }.compact
    end

    # Version such as 7.4.0; nil if the package isn't installed.
    def version(name)
      answer = @answers[name]
      text = answer&.success? ? answer.out[/\A\d+(\.\d+)+/] : nil
      text && Gem::Version.new(text)
    end

    # Returns the hosts whose package can't run the drivers of this version. From 7.6, it has their directory and their privileged scripts.
    def list_incompatible(front_end)
      return [] if front_end < DRIVERS_NEED_PACKAGE

      @answers.keys.select { |name| version(name)&.<(DRIVERS_NEED_PACKAGE) }
    end

    def package_login_revision(name)
      PackageSource.parse_revision(@answers.fetch(name).out)
    end

    # Returns what a host has printed, or nil if it wasn't asked.
    def read_output(name)
      @answers[name]&.out
    end

    # What the hosts have said that let oneadmin in.
    def answers
      @answers.each_value.select(&:success?).map(&:out)
    end

    private

    # One that was away while the front-end's key changed gets the present one by a former one.
    def ask(name)
      # `echo` ends the line with the package version, because the other facts must each start a line.
      probes = [VERSION, 'echo', PackageSource::PROBE, LEASE, Numbers::LOOK, Architecture::PROBE, Identity::PROBE, Confinement::PROBE]
      look = -> { Command.ssh(name, probes.join('; ')) }
      answer = look.call
      answer.refused? && FormerKeys.bring(name) ? look.call : answer
    end

    # True if the host is up, and doesn't know the front-end's key.
    def refuses?(name)
      @answers.fetch(name).refused?
    end

    def absence(name)
      refuses?(name) ? "#{SHUT}: #{reason(name)}" : "can't be reached: #{reason(name)}"
    end
  end
end
