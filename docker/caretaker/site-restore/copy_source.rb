require 'tmpdir'
require_relative '../vm-backup/copied_backups'
require_relative '../vm-backup/plan'
require_relative 'marker'

module SiteRestore
  # The backups in a secondary repository, which may belong to another cloud. restic reads the repository without locking it, so nothing is written.
  class CopySource
    # `backups` has the newest backup of each VM, by VM ID.
    attr_reader :backups, :cloud_id

    def self.open(request, inventory)
      ENV['RESTIC_CACHE_DIR'] ||= "#{VmBackup::Plan::SCRATCH}/cache"
      Dir.mktmpdir('source-') do |scratch|
        store = build_store(request.source, scratch)
        open = ->(readable) { yield new(unlock(readable, request.source), request, inventory) }
        # Reading earlier object versions needs a proxy, which is slower than restic's own S3 client.
        request.as_of ? store.read(request.as_of, &open) : open.call(store)
      end
    end

    # `location` is a restic repository URL, as in the front-end's restore container.
    def self.build_store(source, scratch)
      return Restic::Store.of(source.fetch('copy'), scratch) unless source['location']

      Restic::Store.at(source['location'], source['options'].to_h.transform_values(&:chomp), scratch)
    rescue KeyError => e
      raise Problem, "the settings of the secondary repository are incomplete: #{e.message}. Use the format of vmBackup.copy"
    end

    def self.unlock(store, source)
      passwords = [*source.values_at('password', 'former'), *source['kept']].compact.uniq
      raise Problem, 'the settings of the secondary repository have no password. Add the backup password' if passwords.empty?

      repositories = passwords.map { |password| Restic::Repository.new(store, password) }
      repositories.find { |repository| repository.open.success? } || repositories.first.tap(&:must_open)
    end
    private_class_method :build_store, :unlock

    def initialize(repository, request, inventory)
      @repository = repository
      copy = Copies::Copy.new(repository, nil, nil)
      snapshot_ids = copy.snapshots.transform_values { |snapshot| snapshot.fetch('id') }
      @cloud_id, catalog = choose_catalog(copy.catalogs, request.cloud_id, inventory)
      @newest = find_newest(catalog)
      limit = request.before&.to_i || Float::INFINITY
      complete = catalog.select { |entry| entry['time'] <= limit && entry['snapshots'].all? { |key| snapshot_ids.key?(key) } }
      # The catalog has the size of each increment, and a restore reads the whole chain.
      sizes = complete.to_h { |entry| [entry['snapshots'].last, entry['megabytes'].to_i] }
      @backups = find_newest(complete).transform_values do |entry|
        megabytes, snapshots = [sizes, snapshot_ids].map { |values| values.values_at(*entry['snapshots']) }
        VmBackup::CopiedBackups::Copied.new(nil, nil, entry['machine'], entry['time'], megabytes.compact.sum, nil, 'copy', snapshots)
      end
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
