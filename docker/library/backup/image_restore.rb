require 'fileutils'
require 'json'
require_relative 'snapshots'

module Backup
  # Restores a backup of images to one volume. Files that are there stay, because a running VM may have written to them since.
  class ImageRestore
    # The volumes of single datastores: see storage/datastore-volumes.sh.
    VOLUMES = ENV.fetch('DATASTORE_VOLUMES', '/datastore-volumes').freeze

    # Returns a restore for the common directory, and one for each writable volume of a single datastore.
    def self.plan(snapshots, id, folder, property = nil)
      names = Dir.exist?(VOLUMES) ? Dir.children(VOLUMES) : []
      sizes = snapshots.sizes(id)
      common = new(snapshots, id, sizes, folder, property) { |datastore| names.none? { |name| name.delete_suffix('.ro') == datastore } }
      names.grep(/\A\d+\z/).map do |name|
        new(snapshots, id, sizes, "#{VOLUMES}/#{name}", "the volume of datastore #{name}", "#{name}/") { |datastore| datastore == name }
      end.unshift(common)
    end

    # The block selects the datastores by ID. `prefix` is the part of their paths in the backup that `folder` stands for.
    def initialize(snapshots, id, sizes, folder, property, prefix = '', &selects)
      @snapshots = snapshots
      @id = id
      @folder = folder
      @property = property
      @prefix = prefix
      @selects = ->(path) { selects.call(path[%r{\A[^/]+}]) }
      @other_datastores = sizes.keys.reject(&@selects).map { |path| path[%r{\A[^/]+}] }.uniq
      @present, @missing = sizes.select { |path, _| @selects.call(path) }.partition { |path, _| present?(path) }.map(&:to_h)
    end

    def require_room
      need = @missing.values.sum
      room = Command.must('df', '--output=avail', '-B1', @folder).out.split.last.to_i
      return if need <= room

      raise Problem, "the backup contains #{(need >> 20) + 1} MiB of images, but their volume only has space for #{room >> 20} MiB. Increase #{@property}."
    end

    # Returns true if the volume had some of the files already.
    def run
      staging = "#{@folder}/.restoring"
      FileUtils.rm_rf(staging)
      # Leaving out the present files saves time. Linux limits a command's length.
      skipped = @other_datastores + @present.keys.first(Restic::Repository::NAMES)
      @snapshots.restore(@id, staging, 'failed to restore the images (the next start retries)', *skipped.map { |path| "--exclude=#{Snapshots.pattern(path)}" })
      @snapshots.fill(@id, staging) { |path| @selects.call(path) && !present?(path) }
      move_missing("#{staging}/#{@prefix}", @folder)
      FileUtils.rm_rf(staging)
      Command.must('sync', '-f', @folder)
      @present.any?
    end

    private

    def present?(path)
      File.exist?("#{@folder}/#{path.delete_prefix(@prefix)}")
    end

    def move_missing(from, folder)
      return unless File.directory?(from)

      Dir.each_child(from) do |name|
        restored = "#{from}/#{name}"
        target = "#{folder}/#{name}"
        if !File.exist?(target) && !File.symlink?(target)
          File.rename(restored, target)
        elsif File.directory?(target) && File.directory?(restored) && !File.symlink?(restored)
          move_missing(restored, target)
        end
      end
    end
  end
end
