require_relative '../confinement/delivery'
require_relative '../confinement/grant'
require_relative 'vm'

module Drivers
  # Moves a VM directory. A directory is deleted only while the other side has a complete copy.
  class Move
    QCOW2_MAGIC = %w[51 46 49 fb].freeze
    MEBIBYTE = 1 << 20

    def initialize(source, target, vm_id)
      @source = Location.new(source)
      @target = Location.new(target)
      @vm_id = vm_id
    end

    def run
      return if @source.to_s == @target.to_s

      Confinement::Grant.open do |grant|
        @grant = @source.grant = grant
        Location.lock(@source, @target) { move unless @target.same?(@source) }
      end
    end

    private

    def move
      sides = [@source, @target].each { |side| reject_unpatched_move(side) }
      @vm = Vm.new(@vm_id)
      @source_files, @target_files = sides.map { |side| side.list(side.path, "#{side.path}/") }
      if arrived?
        reject_truncated(@target, @target_files)
      else
        copy
      end
      discard(@source)
      @source.delete_probes
      sides.each { |side| side.run('rm', '-rf', side.build_temporary_path('incoming'), side.build_temporary_path('deleted')) }
    end

    # An unpatched driver takes no lock, and deletes its source when its copy ends.
    def reject_unpatched_move(side)
      copying = "tar\\0-C\\0\\Q#{side.directory}\\E\\0--sparse\\0-cf\\0-\\0\\Q#{side.name}\\E\\0"
      deleting = "rm.-rf.\\Q#{side.path}\\E[\\0;]"
      return unless side.process?("#{copying}|#{deleting}")

      raise Error, "An earlier move of #{side} is still running. Retry when it has ended."
    end

    # Whether the source has only a part of the target's data, or none. Unpatched drivers leave such directories.
    def arrived?
      return false unless complete?(@target_files)
      return false unless target_has_data?
      return false if source_covers_target?

      smallest_first = select_data(@source_files).sort_by { |_, file| file.bytes }
      smallest_first.all? { |name, file| contained_in_target?(name, file) }
    end

    def target_has_data? = select_data(@target_files).any?

    # Whether the source has each of the target's files, in at least the same size.
    def source_covers_target?
      @target_files.all? { |name, file| @source_files.key?(name) && @source_files[name].bytes >= file.bytes }
    end

    # Omits the files that other driver steps create again.
    def select_data(files) = files.except(@vm.context_disk, '.host', 'vm.xml', 'ds.xml')

    def contained_in_target?(name, file)
      target_file = @target_files[name]
      return false unless target_file
      # An empty file may be tar's placeholder for a symlink.
      return true if file.bytes.zero?
      return file.link == target_file.link if file.link || target_file.link
      return false if file.bytes > target_file.bytes

      hash_prefix(@source, name, file.bytes) == hash_prefix(@target, name, file.bytes)
    end

    def hash_prefix(side, name, bytes) = side.run('hash_prefix', "#{side.path}/#{name}", bytes)

    def complete?(files)
      @vm.list_file_disks.keys.all? { |name| files.key?(resolve(files, name)) }
    end

    # Follows a disk's link to its active snapshot.
    def resolve(files, name) = files[name]&.link&.slice(%r{\Adisk\.\d+\.snap/[^/]+\z}) || name

    # An unpatched driver may have left a truncated disk under its final name.
    def reject_truncated(side, files)
      @vm.list_file_disks.each do |disk_name, disk|
        name = resolve(files, disk_name)
        next if files[name].link

        if qcow2?(side, name, disk)
          side.run('check_qcow2', "#{side.path}/#{name}")
        elsif too_small?(files[name], disk)
          report_loss
        end
      end
    end

    # oned rounds sizes up to MiB, and a snapshot may precede a resize.
    def too_small?(file, disk)
      mebibytes = disk.values_at('SIZE', 'ORIGINAL_SIZE').compact.map(&:to_i).min.to_i
      file.bytes <= (mebibytes - 1) * MEBIBYTE
    end

    def qcow2?(side, name, disk)
      return false if disk['FORMAT'] == 'raw'

      side.run('od', '-An', '-N4', '-tx1', "#{side.path}/#{name}").split == QCOW2_MAGIC
    end

    def copy
      report_loss unless @source.exist? && complete?(@source_files)
      reject_truncated(@source, @source_files) if target_has_data?
      discard(@target)
      @target.stage do |staging|
        transfer(staging)
        @target.run('flush', staging)
        @target.run('rename_durably', staging, @target.path)
      end
    end

    # The front-end fetches a directory itself, because a host gets no login there.
    def transfer(staging)
      if @target.host == @source.host
        @source.run('copy_directory', @source.path, nil, staging)
      elsif @target.front_end?
        @target.run('fetch_files', @source.host, @source.path, staging, '.')
        Confinement::Delivery.check(staging, links: @vm.match_own_files, backing: @vm.match_own_files)
      else
        @grant.allow_migration(@target.host) unless @source.front_end?
        @source.run('copy_directory', @source.path, @target.host, staging)
      end
    end

    def discard(side) = side.run('discard', side.path, side.build_temporary_path('deleted'))

    def report_loss
      raise Error, "Neither #{@source} nor #{@target} has a complete and current copy of the disks of VM #{@vm_id}. " \
                   'Nothing was deleted. Check that the datastores are mounted, or restore the VM from a backup.'
    end
  end
end
