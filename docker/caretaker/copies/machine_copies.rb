require 'set'
require_relative 'copy'

module Copies
  # Copies of the backups of virtual machines. A copy stays as long as the first backup, and for the promised days after
  # its deletion. The repository has a catalog of its own, since OpenNebula's list of backups may be gone when it is
  # needed.
  class MachineCopies
    # Time when OpenNebula was asked for the backups.
    attr_reader :time

    # BACKUPS are those that OpenNebula knows now, as `vm-backup saved` prints them with the ID of its CLOUD.
    def initialize(copy, backups, days, cloud = nil)
      @copy, @backups, @days, @cloud, @time = copy, backups, days, cloud, Time.now
      @first = Set.new
    end

    # Failures: a sentence for each repository that couldn't be copied.
    def run(read)
      here = @backups.select { |backup| backup.delete('here') }
      failures = here.group_by { |backup| backup['repository'] }.filter_map do |name, backups|
        take(read.call(name), backups)
      rescue Problem => e
        backups.each { |backup| backup['snapshots'] = [nil] }
        "#{name}: #{e.message}"
      end
      [*failures, write].compact
    end

    private

    # A sentence if something is missing. OpenNebula has the first digits of their IDs.
    def take(first, backups)
      there = first.snapshots.to_h { |snapshot| [snapshot['id'][0, 8], snapshot] }
      @first.merge(there.values.map { |snapshot| Copy.key(snapshot) })
      backups.each { |backup| backup['snapshots'] = backup['snapshots'].map { |id| there[id[0, 8]] && Copy.key(there[id[0, 8]]) } }
      wanted = backups.flat_map { |backup| backup['snapshots'] }.compact.to_set.subtract(@copy.snapshots.keys)
      ids = there.values.sort_by { |snapshot| snapshot['time'] }.select { |snapshot| wanted.include?(Copy.key(snapshot)) }
      @copy.take(first, ids.map { |snapshot| snapshot['id'] })
      loss(backups)
    end

    # Old ones may have been deleted since OpenNebula was asked, and the newest of a machine never is.
    def loss(backups)
      newest = backups.group_by { |backup| backup['machine'] }.values.map { |own| own.max_by { |backup| backup['time'] } }
      lost = newest.select { |backup| backup['snapshots'].include?(nil) }.map { |backup| backup['name'] || backup['machine'] }
      return if lost.empty?

      "the primary repository is missing the newest backups of #{lost.size} VMs, #{lost.first(5).join(', ')}: " \
        'check whether they were deleted'
    end

    # A sentence if OpenNebula has forgotten all backups. Then nothing is deleted here.
    def write
      copied, lists = @copy.snapshots, @copy.catalogs
      former = lists[@cloud] || lists[nil] || []
      present = @backups.select { |backup| backup['snapshots'].all? { |key| copied.key?(key) } }
      listed = @backups.to_set { |backup| identity(backup) }
      known = present.to_set { |backup| backup['snapshots'] }
      others = former.reject { |backup| known.include?(backup['snapshots']) }.map { |backup| backup.except('attempt') }
      # With a wrong clock, a copy would go before its time, now or later.
      doubt = Copy.doubt(@backups.map { |backup| Time.at(backup['time']) }.max)
      others.each { |backup| mark(backup, listed) } unless doubt
      # After a failback, the catalog still has the VMs that this site had before, and their successors have other IDs.
      terminated = @backups.select { |backup| backup['terminated'] }.to_set { |backup| backup['machine'] }
      others.each { |backup| backup['terminated'] = true if terminated.include?(backup['machine']) }
      catalog = present + others.reject { |backup| doubt.nil? && ended?(backup) }
      @copy.catalog = catalog if catalog != lists[@cloud]
      # Other clouds may have copies in the same place.
      needed = [catalog, *lists.except(@cloud).values].flatten(1).flat_map { |backup| backup['snapshots'] }.to_set
      @copy.forget(copied.reject { |key, _| needed.include?(key) }.values) unless doubt
      warn "old backups are kept in the secondary repository because #{doubt}" if doubt && @backups.any?
      return if @backups.any? || catalog.empty?

      "OpenNebula no longer lists any backup, but the secondary repository has #{catalog.size}: check whether they were deleted"
    end

    def identity(backup)
      backup.values_at('machine', 'time')
    end

    # Notes when the first backup was deleted. If no backup is listed at all, nothing is noted: they may have been deleted
    # by mistake or by an attacker. A restored database doesn't know all that are there.
    def mark(backup, listed)
      return backup.delete('gone') if listed.include?(identity(backup)) || backup['snapshots'].all? { |key| @first.include?(key) }

      backup['gone'] ||= Time.now.to_i unless listed.empty?
    end

    def ended?(backup)
      backup['gone'] && backup['gone'] < Time.now.to_i - @days * Copy::DAY
    end
  end
end
