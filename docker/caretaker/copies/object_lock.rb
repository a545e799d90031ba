require_relative '../restic/bucket'

module Copies
  # Keeps the files of a restic repository from being deleted, by Object Lock in the mode COMPLIANCE: nobody can shorten
  # it, not even the owner of the bucket.
  class ObjectLock
    DAY = 86_400
    MODE = 'COMPLIANCE'.freeze
    # A weaker mode, which a rule of the bucket may give to each new file.
    GOVERNANCE = 'GOVERNANCE'.freeze
    UNCHANGED = "the bucket %s locks every object in GOVERNANCE mode, and this access key can't override that: grant it s3:BypassGovernanceRetention, " \
                'or create a bucket without a default retention rule'.freeze
    # Answers of stores that don't shorten a lock: AWS and SeaweedFS, and MinIO.
    REFUSED = [Aws::S3::Errors::AccessDenied, Aws::S3::Errors::InvalidRequest].freeze
    # What restic writes. Others may have files of their own in the bucket.
    WRITTEN = %r{\A(?:config|(?:data/\h\h|index|keys|locks|snapshots)/\h{64})\z}.freeze
    # Files of restic, which it never changes. Those of its own locks come and go.
    KEPT = %r{\A(?:config\z|(?:data|index|keys|snapshots)/)}.freeze
    PASSING = %r{\Alocks/}.freeze
    SNAPSHOT = %r{\Asnapshots/(\h+)\z}.freeze
    # These are small, and there are few.
    SMALL = %r{\A(?:config\z|snapshots/)}.freeze
    # Seconds by which two clocks may differ.
    SKEW = 3600
    # Number of files that one request can delete.
    BATCH = 1000

    # DAYS is the number of days for which each file can't be deleted, counted from each run.
    def initialize(bucket, days)
      @bucket, @days = bucket, days
      # Each request costs, so a file is locked for longer than promised, and again only after this time.
      @reserve = (days / 4.0).ceil * DAY
    end

    # Makes the bucket if it is missing. While another Job makes it, it may be there without its lock.
    def ensure_bucket
      3.times do |try|
        sleep try
        return if locked? || (!bucket? && create)
      end
      refuse
    end

    # True if there is one, with or without a lock.
    def bucket?
      client.head_bucket(bucket: name) && true
    rescue Aws::S3::Errors::NotFound
      false
    end

    # Time when each snapshot was written, by its ID. Stops if files are deleted or changed that restic leaves alone.
    def written
      found = files
      refuse_damage(found)
      found.filter_map { |path, versions| [path[SNAPSHOT, 1], versions.last.time] if SNAPSHOT.match?(path) }.to_h
    end

    # Locks each file that needs it, deletes for good what restic has deleted, and returns the time until which all are locked.
    # BEFORE is when the last run did that.
    def keep(before)
      found, now = files, Time.now
      extend_locks(found, before, now)
      clean(found)
      now + @days * DAY
    end

    private

    def refuse_damage(files)
      damage = files.select { |path, versions| KEPT.match?(path) && (versions.first.marker ? deleted?(path, versions) : changed?(path, versions)) }
      return if damage.empty?

      time = damage.values.map { |versions| versions.first.time }.min.utc.iso8601
      raise Problem, "#{damage.size} files of the secondary repository in #{name} were deleted or modified, the first at #{time}. They are locked and can be " \
                     "read as of an earlier time. Find out who has the access key. Then give the secondary repository a new prefix to start over"
    end

    def extend_locks(files, before, now)
      ending = now + (@days + 1) * DAY + @reserve
      current = files.select { |path, _| KEPT.match?(path) }.map { |_, versions| versions.first }.reject(&:marker)
      Command.parallel(current.select { |version| due?(version, before, now) }, at_once: 16) { |version| lock(version, ending) }
    end

    # Deletes files whose locks have ended. A deletion is undone if only its marker goes, so the marker goes last.
    def clean(files)
      ended = Time.now - (@days + 2) * DAY - @reserve
      old = files.flat_map do |path, versions|
        next versions if versions.all?(&:marker)

        versions.each_cons(2).filter_map { |newer, one| one if !one.marker && (PASSING.match?(path) || newer.time < ended) }
      end
      old.each_slice(BATCH) do |some|
        client.delete_objects(bucket: name, delete: { objects: some.map { |one| { key: one.key, version_id: one.id } }, quiet: true })
      end
    end

    def client
      @bucket.client
    end

    def name
      @bucket.name
    end

    # The versions of each file by its path in the repository, the newest first.
    def files
      @bucket.versions.group_by { |version| version.key.delete_prefix(@bucket.root) }.select { |path, _| WRITTEN.match?(path) }
             .transform_values { |versions| versions.sort_by { |version| [version.latest ? 0 : 1, -version.time.to_f] } }
    end

    # MinIO also says of a missing bucket that it has no lock.
    def locked?
      client.get_object_lock_configuration(bucket: name).object_lock_configuration&.object_lock_enabled == 'Enabled'
    rescue Aws::S3::Errors::NoSuchBucket, Aws::S3::Errors::ObjectLockConfigurationNotFoundError, Aws::S3::Errors::NotImplemented
      false
    end

    def create
      client.create_bucket(bucket: name, object_lock_enabled_for_bucket: true)
      warn "created the bucket #{name} with Object Lock"
      true
    rescue Aws::S3::Errors::BucketAlreadyOwnedByYou, Aws::S3::Errors::BucketAlreadyExists, Aws::S3::Errors::OperationAborted
      # Another Job makes it at the same time.
      false
    rescue Aws::S3::Errors::ServiceError => e
      raise Problem, "the bucket #{name} doesn't exist, and this access key can't create it (#{Restic::Bucket.reason(e)}): create the bucket with Object Lock"
    end

    def refuse
      raise Problem, "the bucket #{name} has no Object Lock, so anyone with its access key could delete the backups: specify a bucket that was created with " \
                     'Object Lock, or set `locked: false` to accept this'
    end

    # restic deletes no snapshot that is younger than the promised days, and never its configuration.
    def deleted?(path, versions)
      promised = Time.now - (@days * DAY)
      path == 'config' || (SNAPSHOT.match?(path) && versions.any? { |version| !version.marker && version.time > promised })
    end

    # An upload that was repeated has the same content, and a store may give it another tag. Large files are only read on their first day.
    def changed?(path, versions)
      written = versions.reject(&:marker)
      return written.map(&:size).uniq.size > 1 if written.map(&:tag).uniq.size < 2 || !(SMALL.match?(path) || written.first.time > Time.now - DAY)

      written.map { |version| content(version) }.uniq.size > 1
    end

    def content(version)
      client.get_object(bucket: name, key: version.key, version_id: version.id).body.read
    end

    def due?(version, before, now)
      before.nil? || turns(version, now) > turns(version, before - SKEW)
    end

    def turns(version, time)
      ((time - version.time) / @reserve).floor
    end

    def lock(version, ending, **options)
      retention = { mode: MODE, retain_until_date: ending }
      client.put_object_retention(bucket: name, key: version.key, version_id: version.id, retention: retention, **options)
    rescue *REFUSED
      # Nobody can shorten a lock, which may be from a time with more `days`, or from a rule of the bucket.
      found = retention_of(version)
      return if found&.mode == MODE && found.retain_until_date > Time.now + (@days * DAY)
      raise Problem, "this access key can't lock the objects in #{name}: grant it s3:PutObjectRetention" if found&.mode != GOVERNANCE
      raise Problem, UNCHANGED % name if options.any?

      lock(version, [ending, found.retain_until_date].max, bypass_governance_retention: true)
    end

    def retention_of(version)
      client.get_object_retention(bucket: name, key: version.key, version_id: version.id).retention
    rescue Aws::S3::Errors::ServiceError
      nil
    end
  end
end
