require 'time'
require_relative '../restic/passwords'
require_relative '../runtime/second_site'

module Copies
  # A second copy of backups, in a separate restic repository. It has the backup password, which no host gets.
  class Copy
    DAY = 86_400
    # Tag of the snapshots that say what the others are, and the beginning of the tag that says whose list it is. Earlier releases had one list
    # for all clouds that share a place.
    CATALOG, CLOUD = 'catalog', 'cloud-'.freeze
    # Share of the repository that may be unused. With a smaller share, restic would write more data again, beside data
    # that is still locked.
    UNUSED = '20%'.freeze
    # Snapshots that are copied together. The first copy may take days, and each portion is locked soon.
    PORTION, SOON = 10, 1800

    # Seconds by which two clocks may differ, and in which another backup comes, even if there is one a week.
    SKEW, LATE = 3600, 8 * DAY

    # Why nobody knows how old a copy is, in words that follow "since"; nil if the clock agrees with the time of the newest backup.
    def self.doubt(newest)
      return 'no backups are left' if newest.nil?
      return if (Time.now - newest).between?(-SKEW, LATE)

      "the newest backup is from #{newest.utc.strftime('%F %H:%M UTC')}, but the current time is #{Time.now.utc.strftime('%F %H:%M UTC')}: correct the clock, " \
        'or find out why there are no new backups'
    end

    # The ID that a snapshot keeps wherever it is copied to.
    def self.key(snapshot)
      snapshot['original'] || snapshot.fetch('id')
    end

    # DAYS is the least number of days that a copy stays. LOCK is an ObjectLock; without one, anybody with the key can
    # delete copies. CLOUD is the ID of the cloud whose machines are copied.
    def initialize(repository, lock, days, cloud = nil, site: nil)
      @repository, @lock, @days, @cloud, @site = repository, lock, days, cloud, site
    end

    # Raises if this front-end is at a second site, and the first site replicates to this repository.
    def reject_first_site(cloud = @cloud, site = @site)
      SecondSite.reject_foreign_repository(@repository, cloud, site) { snapshots.values + snapshots(CATALOG).values }
    end

    # Makes the repository if there is none. FORMER is the last password, while it changes, and LAST is when the last copy went there.
    def open(former = nil, last = nil)
      refuse_loss(last) if last && @lock && !@lock.bucket?
      @lock&.ensure_bucket
      @opened = @kept = Time.now
      @written = @lock&.written || {}
      found = Restic::Passwords.new(@repository).renew(former)
      return @repository.must_open(found) unless found.missing?

      refuse_loss(last) if last || @written.any?
      @repository.must('the secondary repository can\'t be created', 'init')
    end

    # Snapshots with a tag, or all except the catalogs, by the ID that they keep. One from the future isn't the newest. Who deletes some has to see
    # all of them.
    def snapshots(tag = nil)
      future = Time.now + SKEW
      @found ||= @repository.snapshots(all: !@opened.nil?).sort_by { |snapshot| Time.parse(snapshot['time']).then { |time| [time > future ? 0 : 1, time] } }
      found = @found.select { |snapshot| tag ? tagged?(snapshot, tag) : !tagged?(snapshot, CATALOG) }
      found.to_h { |snapshot| [Copy.key(snapshot), snapshot] }
    end

    # Copies snapshots of another repository. It isn't locked, so that backups go on.
    def take(first, ids)
      ids.each_slice(PORTION) do |some|
        access = { **first.store.variables, 'RESTIC_FROM_PASSWORD' => first.password }
        @repository.must('backups can\'t be replicated', 'copy', '--from-repo', first.address, *some, lock: false, env: access)
        @found = nil
        next if Time.now - @kept < SOON

        keep(@opened)
        @kept = Time.now
      end
    end

    # Deletes the given snapshots that are older than the promised days.
    def forget(snapshots)
      promised = Time.now - (@days + 1) * DAY
      old = snapshots.select { |snapshot| (@written[snapshot['id']] || Time.parse(snapshot['time'])) < promised }
      old.each_slice(Restic::Repository::NAMES) { |some| @repository.must('old backups can\'t be deleted from the secondary repository', 'forget', *some.map { |snapshot| snapshot['id'] }) }
    end

    # Frees the space of deleted copies.
    def prune
      @repository.must('the secondary repository can\'t be pruned', 'prune', '--max-unused', UNUSED)
    end

    # The last catalog of each cloud, by its ID.
    def catalogs
      newest = snapshots(CATALOG).values.to_h { |snapshot| [owner(snapshot), snapshot['id']] }
      newest.transform_values { |id| @repository.must('the catalog of the secondary repository can\'t be read', 'dump', id, "/#{CATALOG}", lock: false).json }
    end

    # Writes a new catalog, and deletes old ones of this cloud, and of earlier releases.
    def catalog=(content)
      former = snapshots(CATALOG).values.select { |snapshot| [nil, @cloud].include?(owner(snapshot)) }
      tags = [CATALOG, *("#{CLOUD}#{@cloud}" if @cloud), *SecondSite.list_tags(@site)].join(',')
      @repository.must('the catalog of the secondary repository can\'t be written', 'backup', '--stdin', '--stdin-filename', CATALOG, '--tag', tags, '--host', CATALOG,
                       input: JSON.generate(content))
      forget(former)
    end

    # Locks all files, and returns the time until which they are; nothing without a lock.
    def keep(before)
      @lock&.keep(before)
    end

    private

    # Nobody would notice that all copies are gone.
    def refuse_loss(last)
      raise Problem, "the repository #{@repository} has disappeared#{", although backups were replicated to it at #{last}" if last}: restore it, for example by mounting " \
                     'its directory again. To start over, give the secondary repository another path or prefix'
    end

    def owner(snapshot)
      snapshot['tags'].filter_map { |tag| tag[/\A#{CLOUD}(.+)/o, 1] }.first
    end

    def tagged?(snapshot, tag)
      (snapshot['tags'] || []).include?(tag)
    end
  end
end
