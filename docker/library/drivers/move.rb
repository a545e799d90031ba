require_relative 'vm'

module Drivers
  # Moves a VM directory. A directory is deleted only while the other side has a complete copy.
  class Move
    def initialize(source, target, vm_id)
      @source = Location.new(source, forward_agent: true)
      @target = Location.new(target)
      @vm_id = vm_id
    end

    def run
      return if @source.to_s == @target.to_s

      Location.lock(@source, @target) { move unless @target.same?(@source) }
    end

    private

    def move
      sides = [@source, @target].each { |side| reject_unpatched_move(side) }
      @vm = Vm.new(@vm_id)
      @source_files, @target_files = sides.map { |side| side.list(side.path, "#{side.path}/") }
      arrived? ? reject_truncated(@target, @target_files) : copy
      discard(@source)
      @source.delete_probes
      sides.each { |side| side.run('rm', '-rf', side.build_temporary_path('incoming'), side.build_temporary_path('deleted')) }
    end

    # An unpatched driver takes no lock, and deletes its source when its copy ends.
    def reject_unpatched_move(side)
      return unless side.process?("tar\\0-C\\0\\Q#{side.directory}\\E\\0--sparse\\0-cf\\0-\\0\\Q#{side.name}\\E\\0|rm.-rf.\\Q#{side.path}\\E[\\0;]")

      raise Error, "An earlier move of #{side} is still running. Retry when it has ended."
    end

    # Whether the source has only a part of the target's data, or none. Unpatched drivers leave such directories.
    def arrived?
      return false unless complete?(@target_files) && select_data(@target_files).any?
      return false if @target_files.all? { |name, file| @source_files.key?(name) && @source_files[name].bytes >= file.bytes }

      select_data(@source_files).sort_by { |_, file| file.bytes }.all? { |name, file| contained?(name, file) }
    end

    # Omits the files that other driver steps create again.
    def select_data(files) = files.except(@vm.context_disk, '.host', 'vm.xml', 'ds.xml')

    def contained?(name, file)
      other = @target_files[name] or return false
      # An empty file may be tar's placeholder for a symlink.
      return true if file.bytes.zero?
      return file.link == other.link if file.link || other.link

      file.bytes <= other.bytes && [@source, @target].map { |side| side.run('hash_prefix', "#{side.path}/#{name}", file.bytes) }.uniq.one?
    end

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
        next side.run('check_qcow2', "#{side.path}/#{name}") if qcow2?(side, name, disk)

        # oned rounds sizes up to MiB, and a snapshot may precede a resize.
        mebibytes = disk.values_at('SIZE', 'ORIGINAL_SIZE').compact.map(&:to_i).min.to_i
        report_loss if files[name].bytes <= (mebibytes - 1) << 20
      end
    end

    def qcow2?(side, name, disk) = disk['FORMAT'] != 'raw' && side.run('od', '-An', '-N4', '-tx1', "#{side.path}/#{name}").split == %w[51 46 49 fb]

    def copy
      report_loss unless @source.exist? && complete?(@source_files)
      reject_truncated(@source, @source_files) if select_data(@target_files).any?
      discard(@target)
      @target.stage do |staging|
        @source.run('copy_directory', @source.path, (@target.host unless @target.host == @source.host), staging)
        @target.run('flush', staging)
        @target.run('rename_durably', staging, @target.path)
      end
    end

    def discard(side) = side.run('discard', side.path, side.build_temporary_path('deleted'))

    def report_loss
      raise Error, "Neither #{@source} nor #{@target} has a complete and current copy of the disks of VM #{@vm_id}. " \
                   'Nothing was deleted. Check that the datastores are mounted, or restore the VM from a backup.'
    end
  end
end
