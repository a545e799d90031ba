require_relative '../backup/snapshots'
require_relative 'copy'

module Copies
  # Copies of the front-end's own backups: each run takes the newest of each kind.
  class FrontEndCopies
    KINDS = %w[front-end datastores].freeze
    # A backup that claims to be from the future isn't the newest one.
    FUTURE = 3600

    # Time of the newest backup that is copied.
    attr_reader :time

    # HOST is the name under which the front-end's backups stand in a repository that it may share.
    def initialize(copy, host)
      @copy, @host = copy, host
    end

    # Failures, which are none here: the first failure ends it.
    def run(read)
      first = read.call
      newest = KINDS.flat_map { |kind| needed(own(first.snapshots, kind)) }
      raise Problem, "the primary repository has no backup of #{@host}: create one, and check whether the backups were deleted" if newest.empty?

      cloud, site = %w[cloud site].map { |kind| newest.flat_map { |one| one['tags'] }.filter_map { |tag| tag[/\A#{kind}-(.+)/, 1] }.first }
      @copy.reject_first_site(cloud, site)
      refuse_other(newest.flat_map { |snapshot| clouds(snapshot) })
      @time = Time.parse(newest.first['time'])
      missing = newest.reject { |snapshot| @copy.snapshots.key?(Copy.key(snapshot)) }
      @copy.take(first, missing.map { |snapshot| snapshot['id'] })
      doubt = Copy.doubt(newest.map { |one| Time.parse(one['time']) }.max)
      doubt ? warn("old backups are kept in the secondary repository because #{doubt}") : forget
      []
    end

    private

    # A restore of the newest copy under this name would bring the other cloud.
    def refuse_other(ours)
      recent = KINDS.flat_map { |kind| own(@copy.snapshots.values, kind) }.select { |one| Time.parse(one['time']) > Time.now - Copy::LATE }
      return if ours.empty? || recent.flat_map { |one| clouds(one) }.difference(ours).empty?

      raise Problem, "another front-end replicates to the same repository under the name #{@host}: set a unique `backup.host` for this front-end, or use another repository"
    end

    def clouds(snapshot)
      snapshot['tags'].grep(/\Acloud-/)
    end

    def forget
      copied = @copy.snapshots.values
      @copy.forget(KINDS.flat_map { |kind| own(copied, kind).then { |all| all - needed(all) } })
    end

    # If that lacks images, the newest whole one has them. If the same front-end runs in two clusters, only one of the two is up to date, and
    # nobody knows here which.
    def needed(backups)
      clusters = backups.group_by { |one| one['tags'].find { |tag| tag.start_with?(Backup::Writers::TAG) } }
      [backups.select { |one| Backup::Snapshots.whole?(one) }.last, *clusters.values.map(&:last)].compact.uniq
    end

    def own(snapshots, kind)
      found = snapshots.select { |one| one['hostname'] == @host && (one['tags'] || []).include?(kind) && Time.parse(one['time']) < Time.now + FUTURE }
      found.sort_by { |one| Time.parse(one['time']) }
    end
  end
end
