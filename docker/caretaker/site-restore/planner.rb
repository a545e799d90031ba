require_relative '../vm-backup/saved_machine'
require_relative 'copy_source'
require_relative 'host_survey'
require_relative 'inventory'
require_relative 'network_matcher'
require_relative 'outage'
require_relative 'placer'
require_relative 'plan'
require_relative 'primary_source'

module SiteRestore
  # Decides which VMs to restore and where. Planning changes nothing.
  class Planner
    # Yields the plan while its source is open.
    def self.with_plan(cloud, request)
      inventory = Inventory.new(cloud, request.isolated)
      plan = ->(source) { yield new(cloud, request, inventory, source).build_plan }
      request.source ? CopySource.open(request, inventory, &plan) : plan.call(PrimarySource.new(cloud, inventory, request.before))
    end

    def initialize(cloud, request, inventory, source)
      @cloud = cloud
      @request = request
      @inventory = inventory
      @source = source
      @restored = group_by_source_vm(inventory.restored_vms).transform_values(&:first)
      @images = group_by_source_vm(inventory.staged_images)
    end

    def build_plan
      entries = list_entries.select { |entry| @request.selects?(entry.summary) }
      directories = entries.select(&:original).group_by { |entry| entry.summary['host'] }
      @survey = HostSurvey.new(@cloud, @request, directories.transform_values { |own| own.map { |entry| entry.summary['directory'] } })
      @networks = NetworkMatcher.new(@cloud, @request, @inventory, @source.same_cloud?)
      @placer = Placer.new(@inventory, @survey, @request)
      entries = entries.reject { |entry| irrelevant?(entry) }.sort_by { |entry| [-entry.priority, entry.id] }
      # Within a tier, large VMs are placed first, because small VMs fit into the capacity that remains.
      entries.sort_by { |entry| [-entry.priority, -entry.summary['memory'], entry.id] }.each { |entry| decide(entry) }
      Plan.new(source: @source, request: @request, vms: entries, lost_hosts: list_lost_hosts(entries), networks: @networks,
               image_names: @inventory.image_names)
    end

    private

    def group_by_source_vm(objects)
      objects.select { |object| object.marker['cloud'] == @source.cloud_id }.group_by { |object| object.marker['vm'].to_i }
    end

    def list_entries
      originals = list_originals
      ids = (@source.backups.keys | originals.keys).select { |id| @request.confirmed_vm?(id) && (originals.key?(id) || existed?(id)) }
      entries = ids.map do |id|
        summary = originals[id]&.summary || @source.find_summary(id)
        Plan::Entry.new(id: id, summary: summary, trusted: true, backup: @source.backups[id], original: originals[id], restored: @restored[id],
                        images: @images.fetch(id, []))
      end
      Command.parallel(entries.reject(&:summary), at_once: @request.parallel) { |entry| read_summary(entry) }
      entries
    end

    # A restored database can assign an ID that the first site has also assigned. A VM that is newer than a backup is unrelated to that backup.
    def list_originals
      return {} unless @source.same_cloud?

      @inventory.vms.reject { |id, vm| @source.backups.key?(id) && vm.created_at > @source.backups[id].time }
    end

    # Returns true if a VM that the database doesn't list as active existed when the first site was lost. Backups outlive their VM.
    def existed?(id)
      return true if @restored.key?(id) || @images.key?(id)
      return false if @source.deleted?(id)
      return true unless @source.same_cloud?

      !@inventory.terminated?(id) && @inventory.gaps.any? { |gap| @source.backups[id].time >= gap.first }
    end

    def read_summary(entry)
      entry.trusted = @source.same_cloud? && @inventory.terminated?(entry.id)
      saved = -> { VmBackup::SavedMachine.new(@source.open_repository(entry.backup), entry.backup.snapshots.last(1)).description }
      entry.summary = @inventory.summarize(entry.trusted ? @cloud.show('vm', entry.id) : saved.call)
      entry.summary['systemDatastore'] = nil unless @source.same_cloud?
    rescue Problem => e
      raise if Outage.cause_of?(e)

      entry.summary = { 'name' => "vm-#{entry.id}", 'labels' => [], 'priority' => 0, 'memory' => 0, 'running' => false }
      entry.reason = e.message
    end

    # Omits VMs of the surviving site that have no backup, and the results of an earlier restore whose site is now lost in turn.
    def irrelevant?(entry)
      host = (entry.restored || entry).summary['host']
      return !host.nil? && !@survey.responds?(host) && entry.restored.marker.key?('status') if entry.restored

      entry.backup.nil? && (host.nil? || @survey.responds?(host))
    end

    def decide(entry)
      raise Problem, entry.reason if entry.reason
      return entry.action = 'none' if entry.restored&.marker&.key?('status')

      entry.reason = find_skip_reason(entry)
      return entry.action = 'skip' if entry.reason

      place(entry)
      entry.action = entry.earlier_marker ? 'resume' : 'restore'
    rescue Problem => e
      raise if Outage.cause_of?(e)

      entry.action = 'blocked'
      entry.reason = e.message
    end

    def find_skip_reason(entry)
      return if entry.restored
      return 'it has no backup' if entry.backup.nil?
      return 'it belongs to a virtual router. Recreate it with `onevrouter instantiate`' if entry.summary['router']
      return if @request.isolated || !@source.same_cloud?

      @survey.find_survivor_reason(entry.id, entry.original&.state, entry.original ? entry.summary : {})
    end

    def place(entry)
      summary = entry.summary
      entry.owner = @request.isolated ? [0, 0] : %w[user group].zip(%w[owner group]).map { |kind, key| match_account(kind, summary[key], summary["#{key}Id"]) }
      entry.datastores = @placer.match_datastores(summary)
      entry.networks = @request.isolated ? [] : summary['nics'].map { |nic| @networks.match(nic, entry.owner.first) }
      megabytes = entry.bytes >> 20
      check_addresses(entry) unless entry.restored || @request.isolated
      @placer.check_space(entry.datastores.default, megabytes) unless entry.earlier_marker
      if entry.start? && [nil, MachineState::HOLD].include?(entry.restored&.state)
        entry.host, entry.system_datastore = @placer.reserve_host(summary, [entry.datastores.default, *entry.datastores.values], entry.networks, megabytes)
      end
      @placer.reserve_space(entry.datastores.default, megabytes) unless entry.earlier_marker
    end

    def check_addresses(entry)
      entry.summary['nics'].zip(entry.networks) do |nic, network|
        @networks.claim_address(network, nic, entry.id, entry.original&.id) if @networks.check_address(network, nic)
      end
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
        selected = replaced.include?(host.name) || (host.offline? && (@request.hosts.empty? || @request.hosts.include?(host.name)))
        selected && @request.confirmed_lost?(host.name)
      end
    end
  end
end
