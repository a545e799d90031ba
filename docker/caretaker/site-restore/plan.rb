require 'time'

module SiteRestore
  # What a site restore will do with each selected VM. `vms` are entries in start order. `mixed` is true if an AttemptMismatch blocks VMs.
  Plan = Struct.new(:source, :request, :vms, :lost_hosts, :networks, :inventory, :warnings, :mixed, keyword_init: true)

  # Adds the tiers, the time estimate and the JSON form.
  class Plan
    # The assumptions behind the estimate. Progress reports use the measured throughput.
    BYTES_PER_SECOND = 100_000_000
    SECONDS_PER_TIER = 60

    # One VM of the first site.
    # - action: restore, resume (an earlier run has started), none (already restored), skip or blocked
    # - record: the VM's record in this cloud's database, if any
    # - original: the same if the VM isn't terminated. The restored VM replaces it.
    # - restored, images: the VM and the images that an earlier run has created
    # - successor: another VM in the database that has this VM's UUID
    # - from_backup: true if the summary comes from the backup, which a host has written
    # - differences, missing: what the restored VM has in another way than the original, and what it lacks
    # - accepted: true if the operator accepts that the VM is blocked or lacks something
    Entry = Struct.new(:id, :summary, :from_backup, :backup, :record, :original, :restored, :images, :successor, :action, :reason, :differences, :missing,
                       :accepted, :opted_out, :owner, :datastores, :networks, :host, :system_datastore, keyword_init: true) do
      def name = summary['name']
      def priority = summary['priority']
      # OpenNebula rounds a backup's size down to whole megabytes.
      def bytes = backup ? [backup.megabytes.to_i, 1].max << 20 : 0
      def pending? = %w[restore resume].include?(action)
      def earlier_marker = (restored || images.first)&.marker
      def backup_time = restored ? restored.marker['backupTime'].to_i : backup&.time

      def finished? = restored&.marker&.key?('status')
      def incomplete? = missing.any? && !accepted
      def describe_notes = { differences: differences | missing, missing: missing, accepted: accepted == true, optedOut: opted_out == true }

      # Returns the marker fields that keep the notes for the result of a later run.
      def dump_notes
        { 'differences' => differences.join("\n"), 'missing' => missing.join("\n"), 'accepted' => accepted || nil }
      end

      def load_notes
        self.differences, self.missing = %w[differences missing].map { |key| restored.marker[key].to_s.split("\n") }
      end

      # The original's state is no longer known after its record was deleted, so the marker has a copy.
      def start?
        earlier_marker ? earlier_marker['start'] == 'true' : summary['running']
      end
    end

    # Returns the entries by priority, highest first.
    def tiers
      vms.reject { |entry| entry.action == 'skip' }.group_by(&:priority)
    end

    def bytes_to_copy
      vms.select { |entry| entry.pending? && entry.restored.nil? }.sum(&:bytes)
    end

    def describe(now = Time.now)
      {
        time: now.utc.iso8601, source: source.to_s, sameCloud: source.same_cloud?, isolated: request.isolated, warnings: warnings,
        ok: vms.none? { |entry| entry.action == 'blocked' || entry.incomplete? },
        bytes: bytes_to_copy, bytesPerSecond: BYTES_PER_SECOND, estimatedSeconds: estimate_seconds, lostHosts: lost_hosts.map(&:name),
        tiers: tiers.map { |priority, own| describe_tier(priority, own, now.to_i) }, vms: vms.map { |entry| describe_entry(entry, now.to_i) }
      }
    end

    private

    # A tier starts when its disks are copied and the previous tier responds.
    def estimate_seconds
      copied = 0
      tiers.values.map { |own| own.select(&:pending?) }.reject(&:empty?).reduce(0) do |ready, own|
        copied += own.reject(&:restored).sum(&:bytes).fdiv(BYTES_PER_SECOND)
        [ready, copied].max + SECONDS_PER_TIER
      end.ceil
    end

    def describe_tier(priority, own, now)
      oldest = own.filter_map(&:backup_time).min
      { priority: priority, vms: own.size, bytes: own.sum(&:bytes), oldestBackupAgeSeconds: oldest && (now - oldest) }
    end

    def list_network_names(entry)
      names = request.isolated ? entry.summary['nics'].to_a.map { |nic| "#{request.isolated}-#{nic['network']}" } : entry.networks.to_a.map(&:name)
      names.uniq
    end

    def describe_entry(entry, now)
      time = entry.backup_time
      {
        id: entry.id, name: entry.name, owner: entry.summary['owner'], priority: entry.priority, action: entry.action, reason: entry.reason,
        start: entry.start?, bytes: entry.bytes, backupTime: time && Time.at(time).utc.iso8601, backupAgeSeconds: time && (now - time),
        host: entry.host&.name || entry.restored&.summary&.fetch('host'), networks: list_network_names(entry),
        datastores: entry.datastores ? [entry.datastores.default, *entry.datastores.values].map(&:name).uniq : [], **entry.describe_notes
      }
    end
  end
end
