require 'set'
require_relative '../vm-backup/saved_machine'
require_relative 'outage'
require_relative 'plan'

module SiteRestore
  # Lists the VMs that a restore must account for: each VM of the database, and each VM in the backups that existed when the first site was lost.
  class Roster
    def initialize(cloud, request, inventory, source)
      @cloud = cloud
      @request = request
      @inventory = inventory
      @source = source
      @restored = group_by_source_vm(inventory.restored_vms).transform_values(&:first)
      @images = group_by_source_vm(inventory.staged_images)
    end

    # Returns an undecided plan entry for each selected VM.
    def list_entries
      originals = list_originals
      ids = (@source.vm_ids | originals.keys).select { |id| @request.confirmed_vm?(id) }
      entries = ids.map do |id|
        Plan::Entry.new(id: id, summary: originals[id]&.summary, backup: @source.backups[id], original: originals[id], record: originals[id],
                        restored: @restored[id], images: @images.fetch(id, []), differences: [], missing: [])
      end
      inactive = entries.reject(&:original)
      gone = Command.parallel(inactive, at_once: @request.parallel) { |entry| entry.id unless complete(entry) }.compact.to_set
      gone.merge(list_superseded(inactive))
      entries.select { |entry| !gone.include?(entry.id) && @request.selects?(entry.id, entry.summary) }
    end

    private

    def group_by_source_vm(objects)
      objects.select { |object| object.marker['cloud'] == @source.cloud_id }.group_by { |object| object.marker['vm'].to_i }
    end

    # A restored database can assign an ID that the first site has also assigned. A VM that is newer than a backup is unrelated to that backup.
    def list_originals
      return {} unless @source.same_cloud?

      @inventory.vms.reject { |id, vm| @source.backups.key?(id) && vm.created_at > @source.backups[id].time }
    end

    # Finds the summary of a VM that isn't active in the database. Returns false if the VM wasn't lost, because backups outlive their VM.
    def complete(entry)
      entry.summary = @source.find_summary(entry.id)
      return complete_unstarted(entry) unless entry.earlier_marker

      complete_started(entry)
      true
    end

    def complete_started(entry)
      return if entry.summary && entry.restored&.marker&.key?('status')

      read_record(entry) if terminated?(entry)
      read_backup(entry) unless entry.summary
    end

    # The operator can name a VM that wasn't lost, and only its summary has the name.
    def complete_unstarted(entry)
      only_lost = @request.vms.empty?
      return false if only_lost && @source.deleted?(entry.id)

      read_record(entry) if terminated?(entry)
      return false if only_lost && !lost?(entry)

      read_backup(entry) unless entry.summary
      lost?(entry) || @request.names?(entry.id, entry.summary)
    end

    def terminated?(entry) = @source.same_cloud? && @inventory.terminated?(entry.id)

    # A terminated VM counts only if a restore at this site has replaced it. A VM that the database lacks was created after the database's backup.
    def lost?(entry)
      return false if @source.deleted?(entry.id)
      return entry.record.marker&.[]('replacedAt') == Marker.site_id if entry.record

      !@source.same_cloud? || @inventory.gaps.any? { |gap| (entry.backup&.time || @source.find_newest_time(entry.id)) >= gap.first }
    end

    # The record of a terminated VM no longer tells whether the VM was running or locked, so the marker has a copy.
    def read_record(entry)
      entry.record = @inventory.fetch_vm(entry.id)
      marker = entry.record.marker.to_h
      state = marker['replacedAt'] ? { 'running' => marker['start'] == 'true', 'lock' => marker['lock']&.to_i } : entry.summary.to_h.slice('running')
      entry.summary = entry.record.summary.merge(state)
    end

    def read_backup(entry)
      raise Problem, 'it has no usable backup' unless entry.backup

      entry.from_backup = true
      entry.summary = @inventory.summarize(VmBackup::SavedMachine.new(@source.open_repository(entry.backup), entry.backup.snapshots.last(1)).description)
      entry.summary['systemDatastore'] = nil unless @source.same_cloud?
    rescue Problem => e
      raise if Outage.cause_of?(e)

      entry.summary = { 'name' => "vm-#{entry.id}", 'labels' => [], 'priority' => 0, 'memory' => 0, 'running' => false }
      entry.reason = e.message
    end

    # Each restore gives a VM a new ID and keeps its UUID. Returns the IDs of the VMs that live on under a later ID, unless the operator named them.
    def list_superseded(inactive)
      known = inactive.select { |entry| may_have_successor?(entry) }
      newest = known.sort_by(&:id).to_h { |entry| [entry.summary['uuid'], entry.id] }
      active = @inventory.vms.values.to_h { |vm| [vm.uuid, vm] }
      known.filter_map do |entry|
        entry.successor = active[entry.summary['uuid']]
        superseded = entry.successor || newest[entry.summary['uuid']] != entry.id
        entry.id if superseded && !@request.names?(entry.id, entry.summary)
      end
    end

    def may_have_successor?(entry) = entry.record && entry.summary['uuid'] && entry.earlier_marker.nil?
  end
end
