require_relative '../failover/notice'
require_relative '../vm-backup/copied_backups'
require_relative '../vm-backup/plan'
require_relative '../vm-backup/saved_machine'
require_relative 'marker'

module SiteRestore
  # The backups in a secondary repository, which may belong to another cloud. restic reads the repository without locking it.
  class CopySource
    # `backups` has the newest backup of each VM, by VM ID.
    attr_reader :backups, :cloud_id

    def self.open(request, inventory)
      ENV['RESTIC_CACHE_DIR'] ||= "#{VmBackup::Plan::SCRATCH}/cache"
      VmBackup::CopiedBackups.open_repository(request.source, request.as_of) { |repository, store| yield new(repository, store, request, inventory) }
    end

    def initialize(repository, store, request, inventory)
      @repository = repository
      @store = store
      @copy = copy = Copies::Copy.new(repository, nil, nil)
      @paths = copy.snapshots.values.to_h { |snapshot| snapshot.values_at('id', 'paths') }
      snapshot_ids = copy.snapshots.transform_values { |snapshot| snapshot.fetch('id') }
      @cloud_id, catalog = choose_catalog(copy.catalogs, request.cloud_id, inventory)
      @newest = find_newest(catalog)
      @backups = build_backups(catalog, snapshot_ids, request.before&.to_i || Float::INFINITY)
    end

    def to_s
      @repository.to_s
    end

    def same_cloud?
      cloud_id == Marker.cloud_id
    end

    def warnings
      []
    end

    # The IDs of all VMs in the catalog, including those without a usable backup.
    def vm_ids
      @newest.keys
    end

    # Returns the IDs of the disks in a backup, or nil if only the backup's files can tell.
    def list_disks(backup)
      ids = @paths[backup.snapshots.last].to_a.filter_map { |path| path[VmBackup::SavedMachine::DISK, 1] }
      ids unless ids.empty?
    end

    # Returns the time of the VM's newest backup in the catalog, even if its snapshots are missing.
    def find_newest_time(id)
      @newest.dig(id, 'time')
    end

    # Tells the first site that this site has taken over. Returns false if this isn't that site's repository or the notice can't be written.
    def notify_first_site
      site = SecondSite.read_id(Dir.home)
      catalog = @copy.snapshots(Copies::Copy::CATALOG).values.reverse.find { |snapshot| snapshot['tags'].include?("cloud-#{cloud_id}") }
      return false unless same_cloud?

      first_site = SecondSite.get_previous_part(site)
      return false if first_site.nil? || catalog.nil?

      SecondSite.from_first_site?(catalog, site) && Failover::Notice.write(@store, first_site)
    end

    # Returns the ID of the planned failover that had locked the VMs when the catalog was written, or nil.
    def attempt
      @newest.each_value.filter_map { |entry| entry['attempt'] }.max
    end

    # Returns nil for a catalog of an earlier release.
    def find_summary(id)
      @newest.dig(id, 'vm')
    end

    # Returns true if the VM, or its newest backup, was deleted at the first site.
    def deleted?(id)
      @newest[id].values_at('terminated', 'gone').any?
    end

    def open_repository(_backup)
      @repository
    end

    private

    # Returns each VM's newest complete backup up to the time `limit`.
    def build_backups(catalog, snapshot_ids, limit)
      complete = catalog.select { |entry| entry['time'] <= limit && entry['snapshots'].all? { |key| snapshot_ids.key?(key) } }
      # The catalog has the size of each increment, and a restore reads the whole chain.
      sizes = complete.to_h { |entry| [entry['snapshots'].last, entry['megabytes'].to_i] }
      find_newest(complete).transform_values do |entry|
        megabytes = sizes.values_at(*entry['snapshots']).compact.sum
        snapshots = snapshot_ids.values_at(*entry['snapshots'])
        VmBackup::CopiedBackups::Copied.new(nil, nil, entry['machine'], entry['time'], megabytes, nil, 'copy', snapshots)
      end
    end

    def find_newest(entries)
      entries.group_by { |entry| entry['machine'] }.transform_values { |own| own.max_by { |entry| entry['time'] } }
    end

    def choose_catalog(catalogs, wanted, inventory)
      catalogs = name_legacy_catalog(catalogs, inventory)
      raise Problem, "the repository #{self} has no catalog of VM backups. Check its prefix, and that vmBackup.copy has run" if catalogs.empty?

      id = wanted || (catalogs.one? ? catalogs.keys.first : Marker.cloud_id)
      return [id, catalogs[id]] if catalogs.key?(id)

      choices = catalogs.map { |cloud, entries| "#{cloud} (#{entries.filter_map { |entry| entry['name'] }.uniq.first(3).join(', ')})" }
      raise Problem, "the repository #{self} has no VM backups of cloud #{id}. Select a cloud with --cloud: #{choices.join(' or ')}"
    end

    # Earlier releases wrote a catalog without a cloud ID. Such a catalog is this cloud's if a VM has the same ID and name in both.
    def name_legacy_catalog(catalogs, inventory)
      legacy = catalogs[nil] or return catalogs
      own = legacy.any? { |entry| entry['name'] && inventory.vms[entry['machine']]&.summary&.fetch('name') == entry['name'] }
      own ||= (inventory.restored_vms + inventory.staged_images).any? { |object| object.marker['cloud'] == Marker.cloud_id }
      { (own ? Marker.cloud_id : 'unnamed') => legacy, **catalogs.except(nil) }
    end
  end
end
