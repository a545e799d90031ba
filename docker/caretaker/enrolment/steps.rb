require 'forwardable'
require_relative '../check/hypervisors'
require_relative '../recovery/leases'
require_relative '../recovery/removal'
require_relative '../runtime/command'
require_relative '../runtime/reality'
require_relative 'connectivity'
require_relative 'delivery'
require_relative 'drivers'
require_relative 'former_keys'
require_relative 'hosts'
require_relative 'installation'
require_relative 'monitoring'
require_relative 'numbers'
require_relative 'preflight'
require_relative 'presence'
require_relative 'readmission'
require_relative 'report'
require_relative 'ssh_files'
require_relative 'trust'

module Enrolment
  # The steps that make OpenNebula's hosts what the plan says. Each looks at what is there first, so an enrolment that was killed can
  # start again.
  class Steps
    extend Forwardable

    OFFLINE = 'is offline and doesn\'t have the latest changes'.freeze

    # Problem of each host that failed, by name.
    attr_reader :failures

    attr_reader :preflight

    # Advice for new hosts that don't let oneadmin in, and reasons why others get their changes later, by name.
    def_delegators :@presence, :waiting, :missed
    def_delegators :@presence, :confinement_gaps, :architecture_mismatches

    def initialize(plan)
      @plan, @presence = plan, Presence.new(plan)
      @delivery, @trust = Delivery.new(plan.service_address), Trust.new(plan)
      @installation = Installation.new(plan, @presence) if plan.login
      @preflight = Preflight.new(plan, @presence)
      @failures, @behind = {}, []
    end

    # Names of the hosts with missed changes that can't be reached.
    def away
      (missed.keys | @behind).select { |name| @presence.away?(name) }
    end

    def run
      Recovery::Removal.cancel if @plan.recovery?
      hosts = Hosts.new
      admit_returning(hosts.first_site)
      leaving = @plan.manage? ? hosts.select { |host| host.marked? && !declared?(host.name) } : []
      refuse_running(leaving)
      SshFiles.write(@plan.hypervisors, leaving.map(&:name)) if @plan.manage?
      @presence.look(hosts.to_a - leaving) { |host| has_worked?(host) }
      Readmission.new(@presence, @trust).run
      @failures.merge!(@installation.prepare) if @installation && @plan.manage?
      upgrade_incompatible
      @preflight.start(leaving.map(&:name))
      # The front-end already has the new addresses, so a broken path of one host must not keep them from the others.
      return synchronize if @preflight.failed?

      @plan.manage? ? reconcile(hosts, leaving) : synchronize
      Recovery::Removal.run(Hosts.cloud) unless @plan.recovery?
      release_leases if !@plan.lease? && Hosts.new.any?(&:leased?)
    end

    # The state of each declared host, and of others that miss something.
    def result
      hosts = Hosts.new
      names = @plan.hypervisors.map(&:name) | missed.keys
      shown = Command.parallel(names.filter_map { |name| hosts.named(name) }) { |host| Hosts.show(host.id) }
      names.map { |name| state(name, shown.find { |host| host.name == name }) }
    end

    private

    def reconcile(hosts, leaving)
      @installation&.package_source&.remove(leaving.map(&:name))
      remove(leaving)
      spare_disks
      declare(hosts)
      synchronize
      try_host_keys
      await_monitoring
      Connectivity.warn_about_clocks
      synchronize_late_hosts
      update if @installation && !@preflight.failed?
      update_package_logins if @installation
    end

    # These hosts can't even store the drivers, so they don't wait for the others' success.
    def upgrade_incompatible
      names = @presence.list_incompatible(Installation::FRONT_END)
      upgradable = @installation && @plan.manage? ? names.select { |name| declared?(name) } : []
      @failures.merge!(@installation.install(upgradable)) if upgradable.any?
      (names - upgradable).each do |name|
        reason = "needs opennebula-node-kvm #{Installation::FRONT_END}, without which no action works there. Install it, or set `enrolment.login`"
        declared?(name) ? @failures[name] = reason : Report.warn(name, reason)
      end
    end

    # No wait can save an update that has already failed, and a host that has failed would only use up the timeout.
    def await_monitoring
      return if @failures.any? && !@plan.warn_only?

      names = @presence.declared.map(&:name) - @failures.keys
      # Their agents can't start, and the program may create the DNS record after this Job.
      names.reject! { |name| @preflight.unresolved?(name, 'udp') } unless @plan.strict?
      @failures.merge!(Monitoring.new(names, @plan.timeout).await)
      @preflight.confirm_reports(names - @failures.keys)
    end

    # Without `recovery`, no pod does it.
    def release_leases
      Recovery::Leases.new(Oned.new(port: 2633)).give_back.each do |host|
        Report.warn(host.name, 'may still hold its sanlock lease, so its watchdog resets it if the shared datastore is deleted. Reboot it first')
      end
    end

    def declared?(name)
      @plan.declared?(name)
    end

    # A host of the first site may still run VMs that were restored here, so it can be declared only after an administrator has deleted its record.
    def admit_returning(first_site)
      host = first_site.find { |each| declared?(each.name) }
      if host
        raise Problem, "#{host.name} belongs to the site from which this front-end was restored, and may still run the original VMs. " \
                       "Reinstall the host, run `onehost delete #{host.id}`, then run `up` again. Nothing was changed."
      end
      waiting = first_site.sum { |each| each.machines.size }
      puts "this is a second site: the first site's hosts stay offline, and their #{waiting} VMs await `vm-backup restore --all`" if waiting.positive?
      SecondSite.unblock_hosts(Dir.home, @plan.hypervisors.map(&:name))
    end

    # If the component doesn't manage OpenNebula's hosts, only missed changes matter.
    def has_worked?(host)
      (@plan.manage? || outdated?(host)) && (host.monitored? || host.out_of_service? || @trust.known?(host))
    end

    def outdated?(host)
      @delivery.outdated?(host) || @trust.outdated?(host)
    end

    def state(name, host)
      complete = host && @trust.complete?(host)
      # The next `up` has to look again, also when somebody has put the host back into service.
      lack = OFFLINE if complete == false && host.offline?
      { name: name, id: host&.id, state: host&.state, lastMonitored: host&.last_monitored,
        version: @presence.version(name)&.to_s, hasSshKeys: complete, error: @failures[name] || waiting[name] || missed[name] || lack || @preflight.describe(name),
        waiting: waiting.key?(name), missed: missed.key?(name) || !lack.nil? }
    end

    # Before anything changes. Nobody asks a removed host again what runs there.
    def refuse_running(leaving)
      there = leaving.zip(Command.parallel(leaving) { |host| unknown_machines(host) })
      busy = there.reject { |host, unknown| (host.machines + unknown).empty? }
      return if busy.empty?

      list = busy.map { |host, unknown| "#{host.name} (VMs #{(host.machines + unknown).join(', ')})" }
      lost = busy.flat_map(&:last)
      advice = " #{lost.join(', ')} is running there but unknown to OpenNebula: run `npx opennebula-kubernetes check` for the next steps." if lost.any?
      raise Problem, "#{list.join(', ')} can't be removed while hosting VMs: migrate or terminate the VMs, or add " \
                     "the host back to the list. Nothing was changed.#{advice}"
    end

    # Numbers of those that run there by the host's own word only, such as after a migration that OpenNebula takes for failed. One that is off runs none.
    def unknown_machines(host)
      Check::Hypervisors.answer(host.name, tries: 1).sightings.map(&:machine) - host.machines
    rescue Problem
      []
    end

    def remove(leaving)
      # The comparison after a restore has to ask them what runs there.
      reason = leaving.empty? ? nil : Reality.unknown(Hosts.cloud)
      return leaving.each { |host| Report.warn(host.name, "will be removed by a later `up`, because #{reason}") } if reason

      Command.parallel(leaving) do |host|
        Hosts.remove(host) do
          # The installation of others has taken a while, and only now nothing new starts there.
          unknown = unknown_machines(host)
          raise Problem, "#{host.name} was not removed because VMs #{unknown.join(', ')} are now running on it" if unknown.any?

          # Else its watchdog would reset it as soon as it no longer sees our storage.
          Recovery::Leases.ask(host, 'free') if host.leased?
        end
        Drivers.remove(host)
        SshFiles.forget(host.name)
        Report.done('HypervisorRemoved', host.name, "removed (host ID #{host.id})")
      end
    end

    # Before a machine can start on a new host.
    def spare_disks
      last = Numbers.begin_above(Hosts.cloud, @presence.answers) or return
      puts "the hosts have disks of VMs up to ID #{last} that are unknown to OpenNebula: new VMs get higher IDs"
    end

    def declare(hosts)
      known, new = @plan.hypervisors.partition { |hypervisor| hosts.named(hypervisor.name) }
      Command.parallel(known) { |hypervisor| adapt(hosts.named(hypervisor.name), hypervisor) }
      # A host whose preparation failed is registered by the `up` that prepares it.
      new.reject! { |hypervisor| @failures.key?(hypervisor.name) && !@presence.declared.include?(hypervisor) }
      duplicates = Identity.new(@plan, @presence).find_duplicates(new, Hosts.new.to_a)
      @failures.merge!(duplicates)
      new.reject! { |hypervisor| duplicates.key?(hypervisor.name) }
      Command.parallel(new) { |hypervisor| create(hypervisor) }.each do |id|
        @delivery.received(id)
        # What was noted for this number is of another host, from before a restore.
        @trust.forget(id)
      end
    end

    def adapt(host, hypervisor)
      changed = Hosts.adapt(host, hypervisor)
      text = "#{changed.join(', ')} of host #{host.id} changed"
      Report.done('HypervisorChanged', host.name, text) unless changed.empty?
      puts "#{host.name}: remains in maintenance mode (#{host.state})" if host.out_of_service?
    end

    def create(hypervisor)
      id = Hosts.create(hypervisor)
      Report.done('HypervisorCreated', hypervisor.name, "created (host ID #{id})")
      id
    end

    # A new host that missed the first SSH connection may be monitored by now. It can't fetch disks until it has the front-end's host key.
    def synchronize_late_hosts
      away = @presence.declared.map(&:name).select { |name| @presence.away?(name) }
      late = away.empty? ? [] : Hosts.new.select { |host| away.include?(host.name) && host.kvm? && host.monitored? }.map(&:name)
      @presence.try(late)
      return if late.none? { |name| @presence.there?(name) }

      spare_disks
      synchronize
    end

    # Monitoring of a host goes on if its declared key is wrong: only a new connection shows that.
    def try_host_keys
      declared = @presence.declared.select(&:host_key)
      declared.zip(Command.parallel(declared) { |hypervisor| Command.ssh(hypervisor.name, 'true') }) do |hypervisor, answer|
        @failures[hypervisor.name] = "SSH with the declared host key fails: #{answer.reason}" unless answer.success?
      end
    end

    # Only where all is well: what is wrong may come with the new version.
    def update
      due = @presence.declared.map(&:name).select { |name| @installation.due?(name) }
      @failures.merge!(@installation.update(due)) if @failures.empty?
      (due - @failures.keys).select { |name| @installation.outdated?(name) }.each do |name|
        missed[name] = "stays on OpenNebula #{@presence.version(name)} because #{@failures.keys.join(', ')} failed"
      end
    end

    # Skips hosts that await their upgrade: their package source must stay at their version until then.
    def update_package_logins
      names = @presence.declared.map(&:name).select { |name| @presence.there?(name) && !@installation.outdated?(name) }
      @failures.merge!(@installation.package_source.update(names - @failures.keys))
    end

    # All hosts need the settings and the front-end's keys, also hosts that aren't declared. A host that is away gets them
    # later.
    def synchronize
      away, hosts = Hosts.new.partition { |host| @presence.away?(host.name) }
      warn_of_absence(away, hosts)
      failed = @delivery.bring(hosts, away) do |host, restarted|
        Report.done('HypervisorSynchronized', host.name, "synchronized#{', monitoring restarted' if restarted}")
      end
      failed = @trust.bring(hosts, away) { |host| Report.done('HypervisorKeysBrought', host.name, 'its SSH keys are up to date') }.merge(failed)
      stale = Connectivity.update_proxies(hosts.select { |host| @presence.there?(host.name) } - failed.keys) { |warning| @preflight.add_warning(warning) }
      # The path test reports a target without a DNS record, and makes the next `up` try again.
      failed = stale.reject { |host, _| @preflight.unresolved?(host.name, 'onegate', 'proxy') }.merge(failed)
      failed.each { |host, reason| report_unsynchronized(host, reason) }
      # A note that says so may be older than a restore, and a restored list may lack some.
      FormerKeys.delete if (away + hosts).all? { |host| @presence.there?(host.name) } && Reality.unknown(Hosts.cloud).nil?
    end

    def warn_of_absence(away, others)
      away.select { |host| outdated?(host) && !declared?(host.name) && !missed.key?(host.name) }.each do |host|
        @behind |= [host.name]
        Report.warn(host.name, "is unreachable and doesn't have the latest changes: #{@presence.reason(host.name)}")
      end
      others.select { |host| host.offline? && outdated?(host) }.each do |host|
        Report.warn(host.name, OFFLINE)
      end
    end

    # Of a host in error, monitoring has the better reason.
    def report_unsynchronized(host, reason)
      if host.failed? || !@presence.ours?(host.name)
        Report.warn(host.name, "#{reason}; the host is #{host.state} and doesn't have the latest changes")
      else
        @failures[host.name] ||= reason
      end
    end
  end
end
