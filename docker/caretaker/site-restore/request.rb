require 'json'
require 'time'
require_relative '../runtime/command'
require_relative 'vm_summary'

module SiteRestore
  # The options of a site restore, which the CLI sends as one line of JSON.
  class Request
    DEFAULT_PARALLEL = 4
    DEFAULT_TIER_TIMEOUT = 300
    ISOLATION_NAME = /\A[a-z0-9](?:[a-z0-9-]{0,18}[a-z0-9])?\z/

    attr_reader :source, :cloud_id, :isolated, :as_of, :before, :started_at, :parallel, :tier_timeout, :networks, :datastores, :target_hosts, :hosts, :vms

    def self.parse(line)
      fields = JSON.parse(line.to_s)
      fields.is_a?(Hash) ? new(fields) : raise(JSON::ParserError)
    rescue JSON::ParserError
      raise Problem, 'stdin has no request. Pass a JSON object on one line, such as {}'
    end

    def initialize(fields)
      @fields = fields
      @source, @cloud_id, @isolated = fields.values_at('source', 'cloud', 'isolated')
      @as_of, @before, @started_at = %w[asOf before startedAt].map { |key| parse_time(fields[key]) }
      @parallel = read_count('parallel', DEFAULT_PARALLEL)
      @tier_timeout = read_count('tierTimeoutSeconds', DEFAULT_TIER_TIMEOUT)
      @networks, @datastores = fields.values_at('networks', 'datastores').map(&:to_h)
      @target_hosts, @hosts, @labels, @owners, @vms, @accepted = fields.values_at(*%w[targetHosts hosts labels owners vms acceptMissing]).map(&:to_a)
      @confirmed_vms = fields['confirmedVms']&.to_h { |id| [id, true] }
      return if @isolated.nil? || ISOLATION_NAME.match?(@isolated)

      raise Problem, "'#{@isolated}' isn't a valid name for an isolated restore. Use up to 20 lowercase letters, digits and hyphens"
    end

    def site_lost?
      @fields['siteLost'] == true && !isolated
    end

    def new_addresses?
      @fields['newAddresses'] == true
    end

    def ignore_requirements?
      @fields['ignoreRequirements'] == true
    end

    # A restore plans again when it starts or resumes, and must not include VMs or hosts that the operator wasn't shown.
    def confirmed_vm?(id)
      @confirmed_vms.nil? || @confirmed_vms.key?(id)
    end

    def confirmed_lost?(host_name)
      @fields['confirmedLostHosts'].nil? || @fields['confirmedLostHosts'].include?(host_name)
    end

    # Returns true if the VM matches the selection by ID or name, label, owner and host. A label also selects its sublabels, such as "shop/db".
    def selects?(id, summary)
      return false unless @labels.empty? || labeled?(summary)
      return false unless @vms.empty? || names?(id, summary)
      return false unless @owners.empty? || @owners.include?(summary['owner'])

      @hosts.empty? || @hosts.include?(summary['host'])
    end

    # Returns true if the operator has asked for this very VM.
    def names?(id, summary)
      VmSummary.listed?(@vms, id, summary['name'])
    end

    # Returns true if the operator accepts that the VM, or a part of it, can't be restored.
    def accepts_missing?(id, summary)
      VmSummary.listed?(@accepted, id, summary['name'])
    end

    private

    def labeled?(summary)
      @labels.any? { |wanted| summary['labels'].any? { |label| "#{label}/".start_with?("#{wanted}/") } }
    end

    def read_count(key, default)
      value = @fields.fetch(key, default)
      value.is_a?(Integer) && value.positive? ? value : raise(Problem, "#{key} must be a positive integer, but is #{value.inspect}")
    end

    def parse_time(text)
      text && Time.parse(text.match?(/Z|[+-]\d\d:?\d\d\z/) ? text : "#{text} UTC")
    rescue ArgumentError
      raise Problem, "'#{text}' isn't a valid time. Use a format such as 2026-01-31T12:00:00Z"
    end
  end
end
