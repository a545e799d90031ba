require 'json'
require 'time'
require_relative 'configuration'
require_relative 'destinations'
require_relative 'diagnosis'
require_relative 'inventory'
require_relative 'survey'

module Paths
  # The findings of one test of the configured paths.
  class Report
    # `status` and the metrics read this file.
    FILE = '/run/one/paths.json'.freeze
    # A load balancer and OneGate may still be catching up with a restart or a leader change.
    GRACE_SECONDS = 15

    # `untested` has the reason by host name.
    attr_reader :findings, :untested

    # Tests the paths from these hosts. A `periodic` test omits other servers: MySQL, for one, blocks a host after 100 unused connections.
    def initialize(inventory, hosts = inventory.list_active_hosts, periodic: false, enrolling: false)
      @time = Time.now
      configuration = Configuration.new
      tested = periodic ? configuration.paths.select(&:front_end?) : configuration.paths
      paths = hosts.to_h { |host| [host, inventory.select_needed(tested, host)] }
      survey = Survey.new(paths, grace_seconds: GRACE_SECONDS, periodic: periodic, enrolling: enrolling)
      Destinations.check(survey.results) if enrolling
      diagnosis = Diagnosis.new(survey.results, inventory, configuration.facts)
      @findings = diagnosis.explain + diagnosis.find_unknown_networks(configuration.paths)
      @untested = survey.untested
      @tested = hosts.size - @untested.size
    end

    # Returns a message about the untested hosts, or nil.
    def describe_untested(except: [])
      hosts = @untested.except(*except).sort.map { |host, reason| "#{host} (#{reason})" }
      "The network paths couldn't be tested from #{Diagnosis.format_list(hosts)}." if hosts.any?
    end

    # Replaces the stored report, unless that is of a test that began later.
    def save
      return if File.exist?(FILE) && File.mtime(FILE).between?(@time, Time.now)

      findings = @findings.map { |finding| { **finding.to_h.slice(:input, :cause, :hosts, :usage), message: finding.message } }
      temporary = "#{FILE}.#{SecureRandom.hex(4)}"
      File.write(temporary, JSON.generate(time: @time.getutc.iso8601, tested: @tested, untested: @untested.keys.sort, findings: findings))
      File.utime(@time, @time, temporary)
      File.rename(temporary, FILE)
    end
  end
end
