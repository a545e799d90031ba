require_relative 'administrator'
require_relative 'hosts'
require_relative 'monitoring'
require_relative 'package_source'
require_relative 'report'

module Enrolment
  # Runs the script of `enrolment.login` as root. It makes KVM hosts of machines that don't let oneadmin in, and brings other hosts the
  # packages of the front-end's version, and what a lease needs.
  class Installation
    FRONT_END = Gem::Version.new(File.read('/var/lib/one/remotes/VERSION').strip)

    attr_reader :package_source

    def initialize(plan, presence)
      @login, @seconds, @presence = plan.login, plan.timeout, presence
      @administrator = Administrator.new(@login.user, @seconds)
      @package_source = PackageSource.new(@login.package_source, @administrator, presence)
    end

    # Returns the reasons, by name, of machines that failed.
    def prepare
      names = @presence.shut
      return {} if names.empty?

      puts "preparing #{names.join(', ')}"
      answers = run(names)
      @presence.try(names)
      answers.to_h { |name, answer| [name, failure(name, answer)] }.compact
    end

    def outdated?(name)
      version = @presence.version(name)
      !version.nil? && version < FRONT_END
    end

    # True if the script has something to do there.
    def due?(name)
      outdated?(name) || (@login.lease && !@presence.lease_prepared?(name))
    end

    # Updates some hosts at a time, whose virtual machines keep running, and stops at the first failure. Returns the reasons, by name,
    # of hosts that failed.
    def update(names)
      names.each_slice(@login.at_once) do |some|
        puts "installing OpenNebula #{FRONT_END} on #{some.join(', ')}"
        failures = install(some)
        done = some - failures.keys
        Hosts.restart_monitoring(Hosts.new.select { |host| done.include?(host.name) })
        failures.merge!(Monitoring.new(done, @seconds).await)
        (some - failures.keys).each { |name| Report.done('HypervisorUpdated', name, "updated to OpenNebula #{@presence.version(name)}") }
        return failures unless failures.empty?
      end
      {}
    end

    # Returns the reasons, by name, of hosts that didn't get the front-end's version.
    def install(names)
      failed = run(names).reject { |_, answer| answer.success? }
      @presence.try(names - failed.keys)
      still = (names - failed.keys).select { |name| outdated?(name) }
      failed.transform_values { |answer| "OpenNebula #{FRONT_END} can't be installed: #{answer.reason}" }
            .merge(still.to_h { |name| [name, "its package repositories don't provide OpenNebula #{FRONT_END}"] })
    end

    private

    # The answers, by name.
    def run(names)
      script = @package_source.build_login_variables + @login.script
      names.zip(Command.parallel(names) { |name| @administrator.run(name, script) }).to_h
    end

    def failure(name, answer)
      return keep_waiting(name, answer) if answer.absent? && !begun?(answer)

      return "can't be prepared: #{answer.reason}" unless answer.success?
      return "was prepared, but oneadmin can't log in: #{@presence.reason(name)}" if @presence.away?(name)

      @presence.admit(name)
      Report.done('HypervisorPrepared', name, "prepared with OpenNebula #{@presence.version(name)}")
      nil
    end

    # The script has written a command, or what it does.
    def begun?(answer)
      answer.output.match?(/^[+*] /)
    end

    def keep_waiting(name, answer)
      waiting = @presence.waiting
      waiting[name] = "#{@administrator.user} can't log in with the key of enrolment.login: #{answer.reason}" if waiting.key?(name)
      nil
    end
  end
end
