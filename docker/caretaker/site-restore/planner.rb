require 'set'
require_relative '../vm-backup/machine_template'
require_relative 'attempt_mismatch'
require_relative 'copy_source'
require_relative 'host_survey'
require_relative 'inventory'
require_relative 'network_matcher'
require_relative 'outage'
require_relative 'placer'
require_relative 'plan'
require_relative 'primary_source'
require_relative 'roster'

module SiteRestore
  # Decides which VMs to restore and where. Planning changes nothing.
  class Planner
    # Yields the plan while its source is open.
    def self.with_plan(cloud, request)
      inventory = Inventory.read_after_terminations(cloud, request)
      plan = ->(source) { yield new(cloud, request, inventory, source).build_plan }
      request.source ? CopySource.open(request, inventory, &plan) : plan.call(PrimarySource.new(cloud, inventory, request.before))
    end

    def initialize(cloud, request, inventory, source)
      @cloud = cloud
      @request = request
      @inventory = inventory
      @source = source
    end

    def build_plan
      entries = Roster.new(@cloud, @request, @inventory, @source).list_entries
      reject_unknown_names(entries)
      survey_hosts(entries)
      @networks = NetworkMatcher.new(@cloud, @request, @inventory, @source.same_cloud?)
      @placer = Placer.new(@inventory, @survey, @request)
      entries = merge_restored(entries).sort_by { |entry| [-entry.priority, entry.id] }
      mismatch = AttemptMismatch.new(@cloud, @request, @inventory, @source)
      mixed = entries.select { |entry| mismatch.affects?(entry) }
      mixed.each { |entry| entry.reason = AttemptMismatch::REASON }
      # Within a tier, large VMs are placed first, because small VMs fit into the capacity that remains.
      entries.sort_by { |entry| [-entry.priority, -entry.summary['memory'], entry.id] }.each { |entry| decide(entry) }
      Plan.new(source: @source, request: @request, vms: entries, lost_hosts: list_lost_hosts(entries), networks: @networks, inventory: @inventory,
               warnings: [*(mismatch.describe if mixed.any?), *@source.warnings, *list_warnings], mixed: mixed.any?)
    end

    private

    def reject_unknown_names(entries)
      unknown = @request.vms.find { |given| entries.none? { |entry| VmSummary.listed?([given], entry.id, entry.name) } }
      raise Problem, "--vm #{unknown} matches no selected VM in the database or in the backups. Specify the VM's name or its ID at the first site" if unknown
    end

    def survey_hosts(entries)
      by_host = entries.select(&:original).group_by { |entry| entry.summary['host'] }
      directories = by_host.transform_values { |own| own.map { |entry| entry.summary['directory'] } }
      @survey = HostSurvey.new(@cloud, @request, directories)
      @unknown_domains = @request.isolated ? [] : @survey.list_unknown_domains(@inventory.vms)
    end

    def list_warnings
      return [] if @unknown_domains.empty?

      ["These domains are running but unknown to OpenNebula: #{@unknown_domains.first(20).join(', ')}. If an earlier restore has started them, " \
       "restore the front-end from this site's own backup instead."]
    end

    # A restored VM is listed under its original's ID. If the restored VM is lost in turn, it is listed under its own ID instead.
    def merge_restored(entries)
      entries = entries.reject { |entry| entry.finished? && !present?(entry.restored) && !@request.names?(entry.id, entry.summary) }
      listed = @source.same_cloud? ? entries.filter_map(&:restored).select { |vm| present?(vm) }.to_set(&:id) : []
      entries.reject { |entry| listed.include?(entry.id) }
    end

    # A VM that was never deployed consists of its images.
    def present?(record)
      host = record.summary['host']
      host ? @survey.responds?(host) : record.summary['images'].each_value.all? { |id| @inventory.image_available?(id) }
    end

    def decide(entry)
      entry.accepted = accepts_missing?(entry)
      raise Problem, entry.reason if entry.reason

      if entry.finished?
        keep_restored(entry)
      elsif entry.restored
        plan_created_vm(entry)
      else
        plan_missing_vm(entry)
      end
    rescue Problem => e
      raise if Outage.cause_of?(e)

      entry.action = entry.accepted ? 'skip' : 'blocked'
      entry.reason = e.message
    end

    # The operator's acceptance in an earlier run still counts.
    def accepts_missing?(entry)
      @request.accepts_missing?(entry.id, entry.summary) || entry.earlier_marker.to_h['accepted'] == 'true'
    end

    # An earlier run has created the VM, but hasn't finished it.
    def plan_created_vm(entry)
      place(entry)
      entry.load_notes
      entry.action = choose_action(entry)
    end

    def plan_missing_vm(entry)
      entry.reason = find_skip_reason(entry)
      if entry.reason
        entry.action = 'skip'
        return
      end

      reject_obstacles(entry)
      reject_duplicate(entry) unless @request.isolated
      place(entry)
      compare_with_backup(entry)
      entry.action = choose_action(entry)
    end

    def choose_action(entry) = entry.earlier_marker ? 'resume' : 'restore'

    def keep_restored(entry)
      raise Problem, "it was restored as VM #{entry.restored.id}, which is unavailable. #{describe_repeat(entry.restored.id)}" unless present?(entry.restored)
      raise Problem, "it was restored as VM #{entry.restored.id}, which is still being terminated. Try again when it is gone" if entry.restored.terminating?
      if @request.before && entry.backup_time > @request.before.to_i
        raise Problem, "it was restored as VM #{entry.restored.id} from a later backup. Terminate that VM first"
      end

      entry.load_notes
      entry.action = 'none'
    end

    def describe_repeat(id)
      "If VM #{id} is lost for good, delete it with `onevm recover --delete-db #{id}`"
    end

    # Returns why a VM needs no restore, or nil.
    def find_skip_reason(entry)
      survivor_reason = find_survivor_reason(entry)
      return survivor_reason if survivor_reason

      if excluded_from_failover?(entry)
        entry.opted_out = true
        'it was excluded from the planned failover'
      elsif entry.backup.nil? && @inventory.opted_out?(entry.summary)
        entry.opted_out = true
        'it has opted out of backups'
      end
    end

    def excluded_from_failover?(entry)
      @source.same_cloud? && @inventory.failover.excluded.include?(entry.id) && !@request.names?(entry.id, entry.summary)
    end

    def find_survivor_reason(entry)
      return unless @source.same_cloud?
      return 'it was never deployed, and its images are available' if entry.original && entry.summary['host'].nil? && present?(entry.original)

      @survey.find_survivor_reason(entry.id, entry.original&.state, entry.original ? entry.summary : {}) unless @request.isolated
    end

    def reject_obstacles(entry)
      raise Problem, describe_missing_backup(entry) if entry.backup.nil?
      raise Problem, 'it belongs to a virtual router. Recreate it with `onevrouter instantiate`' if entry.summary['router']

      last = @inventory.failover.vms.dig(entry.id, 'backup') if @source.same_cloud? && @request.before.nil?
      raise Problem, "the planned failover's last backup isn't in this repository yet. Run `failover` at the first site again" if entry.backup.time < last.to_i
    end

    def reject_duplicate(entry)
      raise Problem, "VM #{entry.successor.id} has its UUID, so it was already restored. Terminate that VM first" if entry.successor

      @domains_by_uuid ||= @unknown_domains.to_h { |domain| [domain.uuid, domain] }
      domain = @domains_by_uuid[entry.summary['uuid']] || @domains_by_uuid['']
      raise Problem, "the domain #{domain} may be this VM, and is unknown to OpenNebula. Stop that domain first" if domain
    end

    def describe_missing_backup(entry)
      return 'it has no backup from before that time' if @request.before

      predecessor = entry.original&.predecessor or return 'it has no backup'
      "it has had no backup since it was restored from VM #{predecessor}. #{describe_repeat(entry.id)}, and restore with --vm #{predecessor} from " \
        'the repository of that restore'
    end

    # Names what the catalog and the database already tell. TemplateBuilder adds what only the backup's content reveals.
    def compare_with_backup(entry)
      summary = entry.summary
      saved = @source.list_disks(entry.backup)
      lacking = saved ? (summary['disks'].keys | summary['volatile'].to_h.keys) - saved : []
      lacking |= (summary['images'].to_h.keys - summary['disks'].keys).reject { |id| @source.same_cloud? && @inventory.image_available?(summary['images'][id]) }
      entry.missing += lacking.map { |id| VmBackup::MachineTemplate.describe_missing_disk(id, volatile: summary['volatile'].to_h.key?(id)) }
      newest = @source.find_newest_time(entry.id).to_i unless @request.before
      entry.missing << "its newest backup, of #{Time.at(newest).utc.iso8601}, is incomplete in this repository" if newest.to_i > entry.backup.time
      entry.differences << 'it has opted out of backups, so its backup may be old' if summary['backup'] == 'NO' && !@inventory.failover.vms.key?(entry.id)
    end

    def place(entry)
      summary = entry.summary
      entry.owner = match_owner(summary)
      entry.datastores = @placer.match_datastores(summary)
      entry.networks = @request.isolated ? [] : summary['nics'].map { |nic| @networks.match(nic, entry.owner.first) }
      megabytes = entry.bytes >> 20
      check_addresses(entry) unless entry.restored || @request.isolated
      @placer.check_space(entry.datastores.default, megabytes) unless entry.earlier_marker
      if needs_host?(entry)
        entry.host, entry.system_datastore = @placer.reserve_host(summary, [entry.datastores.default, *entry.datastores.values], entry.networks, megabytes)
      end
      @placer.reserve_space(entry.datastores.default, megabytes) unless entry.earlier_marker
    end

    def needs_host?(entry)
      entry.start? && [nil, MachineState::HOLD].include?(entry.restored&.state)
    end

    def check_addresses(entry)
      entry.summary['nics'].zip(entry.networks) do |nic, network|
        @networks.claim_address(network, nic, entry.id, entry.original&.id) if @networks.check_address(network, nic)
      end
    end

    # Returns the IDs of the user and the group. oneadmin owns the VMs of an isolated restore.
    def match_owner(summary)
      return [0, 0] if @request.isolated

      [match_account('user', summary['owner'], summary['ownerId']), match_account('group', summary['group'], summary['groupId'])]
    end

    # Returns the ID of the user or group. An ID means the same account only within one cloud.
    def match_account(kind, name, id)
      @accounts ||= {}
      by_name = @accounts[kind] ||= @cloud.list(kind).select { |element| element.name == kind.upcase }.to_h do |element|
        Xml.read_texts(element).then { |account| [account['NAME'], account['ID'].to_i] }
      end
      return id if @source.same_cloud? && by_name[name] != id && by_name.value?(id)

      by_name.fetch(name) { raise Problem, "its #{kind} #{name} doesn't exist. Create the #{kind} with `one#{kind} create`" }
    end

    # A host that is unreachable, but neither offline nor the host of a VM to restore, may be one of the second site and is left alone.
    def list_lost_hosts(entries)
      return [] if @request.isolated || !@source.same_cloud?

      replaced = entries.select { |entry| entry.pending? && entry.original }.map { |entry| entry.summary['host'] }.uniq
      @survey.unavailable_hosts.select do |host|
        selected = replaced.include?(host.name) || requested_offline_host?(host)
        selected && @request.confirmed_lost?(host.name)
      end
    end

    def requested_offline_host?(host)
      return false unless host.offline?

      @request.hosts.empty? || @request.hosts.include?(host.name)
    end
  end
end
