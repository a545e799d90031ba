require_relative '../copies/copy'
require_relative 'backups'

module VmBackup
  # The second copy of the backups, in the place of what OpenNebula knows. It has a catalog of its own, so it also has the backups that
  # were deleted here.
  class CopiedBackups
    # A backup without an image in OpenNebula.
    class Copied < Backup
      def driver_place(_disk)
        raise Problem, "this backup has disks in Ceph's native format, which OpenNebula can only read from the primary repository: copy the backup back with restic"
      end
    end

    # The repository of restic that has them, and the backups themselves.
    attr_reader :repository, :backups

    # Runs the block with those of a cloud, by its ID. SETTINGS are those of the Job that makes the copies, as JSON. With a time, they are as they
    # were then, and a former password may have opened them.
    def self.open(settings, cloud, time = nil)
      given = JSON.parse(settings)
      place, *passwords = given.fetch_values('copy', 'password')
      Dir.mktmpdir('copy-') do |scratch|
        Restic::Store.of(place, scratch).read(time) do |store|
          repositories = [*passwords, given['former'], *given['kept']].compact.uniq.map { |password| Restic::Repository.new(store, password) }
          yield new(repositories.find { |one| one.open.success? }, cloud)
        end
      end
    rescue JSON::ParserError, KeyError
      raise Problem, 'stdin has no settings for the secondary repository: pass the Secret of the replication CronJob'
    end

    def initialize(repository, cloud)
      raise Problem, "the secondary repository can't be opened. If it was deleted or modified, read an earlier state with --as-of TIME" if repository.nil?

      @repository, copy = repository, Copies::Copy.new(repository, nil, nil)
      copied = copy.snapshots.transform_values { |snapshot| snapshot.fetch('id') }
      whole = list_of(cloud, copy.catalogs).select { |backup| backup['snapshots'].all? { |key| copied.key?(key) } }
      @backups = Backups.new(whole.map do |backup|
        Copied.new(nil, nil, *backup.values_at('machine', 'time', 'megabytes'), nil, 'copy', copied.values_at(*backup['snapshots']))
      end)
    end

    private

    # A new front-end has no list of its own. In those of several others, one number means several machines.
    def list_of(cloud, lists)
      own = lists[cloud] || lists[nil]
      return own || lists.values.first.to_a if own || lists.size < 2

      raise Problem, "the secondary repository has VMs of #{lists.size} other clouds, but none of this cloud: restore the front-end from its own backup first"
    end
  end
end
