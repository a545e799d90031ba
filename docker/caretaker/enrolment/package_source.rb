require 'digest'
require 'shellwords'
require_relative '../runtime/command'
require_relative 'report'

module Enrolment
  # Delivers the package repository's login (the `packageLogin` input) to hosts, rotates it and removes it. Each host records which
  # revision of the login it has, so the record survives a failover or a restore of the front-end.
  class PackageSource
    FUNCTIONS = %w[host-packages package-login package-source].map { |file| File.read(File.join(__dir__, file)) }.join.freeze
    # Shell command that prints a host's revision of the login, or nothing if the host has no login. Any user may run the command.
    PROBE = 'cat /etc/opennebula-kubernetes/package-login-revision 2>/dev/null || true'.freeze

    # Returns the revision in the output of PROBE, or nil if the host has no login.
    def self.parse_revision(output)
      output[/^package login revision: (\w+)$/, 1]
    end

    # `settings` is the plan's `login.packageSource`.
    def initialize(settings, administrator, presence)
      @settings = settings
      @administrator = administrator
      @presence = presence
      @revision = Digest::SHA256.hexdigest(settings['revision'])[0, 16] if settings.key?('revision')
    end

    # Returns shell code that passes the login to the script that follows the code.
    def build_login_variables
      return '' if @revision.nil?

      "login_revision=#{@revision}\nOPENNEBULA_PACKAGE_LOGIN=#{Shellwords.escape(@settings.fetch('login'))}\n"
    end

    # Updates the hosts that have a different login than the plan. Returns the reasons for failures, by host name.
    def update(names)
      outdated = names.reject { |name| current?(name) }
      return {} if outdated.empty?

      failures = run(outdated, 'update_package_source', build_login_variables)
      report_updates(outdated - failures.keys)
      failures.transform_values { |reason| "the package repository login can't be updated: #{reason}" }
    end

    # Removes the login from hosts that leave the cloud. A failure is only a warning, because such a host may be powered off.
    def remove(names)
      answers = names.zip(Command.parallel(names) { |name| Command.ssh(name, PROBE, tries: 1) })
      holders = answers.select { |_, answer| answer.success? ? self.class.parse_revision(answer.out) : @revision }
      run(holders.map(&:first), 'remove_package_login').each do |name, reason|
        Report.warn(name, "may still have the package repository login, so delete it on the host or rotate it: #{reason}")
      end
    end

    private

    def current?(name)
      @presence.package_login_revision(name) == @revision
    end

    # Asks the hosts again, because a host with its own package source stores no login.
    def report_updates(names)
      @presence.try(names)
      names.select { |name| @presence.there?(name) && current?(name) }.each do |name|
        Report.done('HypervisorPackageLoginUpdated', name, "package repository login #{@revision ? 'updated' : 'removed'}")
      end
    end

    # Calls a shell function on the hosts, as root. Returns the reasons for failures, by host name.
    def run(names, function, login = '')
      variables = @settings.fetch('variables').map { |name, value| "#{name}=#{Shellwords.escape(value)}\n" }.join
      script = "#{login}#{variables}#{FUNCTIONS}set -eu\ncarry_on #{function}\n"
      answers = names.zip(Command.parallel(names) { |name| @administrator.run(name, script) }).to_h
      answers.reject { |_, answer| answer.success? }.transform_values(&:reason)
    end
  end
end
