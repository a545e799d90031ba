require_relative '../runtime/failover_record'

module SiteRestore
  # Detects a database and VM backups that belong to different attempts of a planned failover. `up` restores a front-end only once, so after
  # a canceled and repeated failover, its database would start terminated VMs, leave running ones off, and undo resizes.
  class AttemptMismatch
    REASON = 'the database and its backup are from different attempts of a planned failover'.freeze

    def initialize(cloud, request, inventory, source)
      @inventory = inventory
      @source = source
      # A front-end that is restored at its own site keeps the record under its first name.
      @attempts = [inventory.failover, FailoverRecord.read(cloud)].filter_map(&:attempt)
      @exists = source.same_cloud? && request.before.nil? && !request.isolated && (other_attempt? || later_backup?)
    end

    # Returns true if restoring this entry would mix the attempts. What this site has created or replaced since its restore is current.
    def affects?(entry)
      return false unless @exists && entry.restored.nil?

      entry.original ? @inventory.gaps.empty? || entry.original.created_at < @inventory.gaps.map(&:last).max : entry.record.nil?
    end

    def describe
      database = @attempts.first ? "planned failover #{@attempts.first}" : 'an earlier time'
      backups = @source.attempt ? "planned failover #{@source.attempt}" : 'a later time'
      "This site's database is from #{database}, but the VM backups are from #{backups}. Let `failover --stack FIRST_SITE` succeed. Then run " \
        '`destroy --stack THIS_SITE`, `kubectl delete namespace THIS_NAMESPACE` and `up --stack THIS_SITE`, and repeat this command. ' \
        "If the first site is lost and `up` finds no later database, add the time #{Time.now.utc.strftime('%FT%T')} to restore with this one."
    end

    private

    def other_attempt?
      !@source.attempt.nil? && !@attempts.include?(@source.attempt)
    end

    # This also covers a failover that was canceled and not repeated, and records of earlier releases.
    def later_backup?
      @inventory.failover.vms.any? { |id, vm| vm['backup'] && @inventory.vms.key?(id) && @source.backups[id]&.time.to_i > vm['backup'] }
    end
  end
end
