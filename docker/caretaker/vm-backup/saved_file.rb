require_relative 'attempt'
require_relative 'delivery'
require_relative 'saved_machine'

module VmBackup
  # A file out of a machine's backup. GRUB's own drivers read partitions and file systems of its disks without any privilege.
  class SavedFile
    def initialize(cloud, backup)
      @cloud, @backup = cloud, backup
    end

    # Writes it to stdout. The first disk that has it counts.
    def print(path)
      disks = SavedMachine.of(@cloud, @backup).disks
      Attempt.run(@cloud) do |attempt|
        attempt.read(@backup)
        found = disks.any? { |disk| find(disk, path, attempt.folder) }
        raise Problem, "no disk of this backup has a readable file #{path}" unless found

        Delivery.send("#{attempt.folder}/file")
      end
    end

    private

    def find(disk, path, folder)
      warn "reading disk #{disk.number}, #{Progress.size(disk.size)}"
      disk.write("#{folder}/disk", Progress.new(Listener.new($stderr), disk.size), times: 2)
      Command.must('qemu-img', 'convert', '-f', 'qcow2', '-O', 'raw', "#{folder}/disk", "#{folder}/raw")
      FileUtils.rm("#{folder}/disk")
      copy("#{folder}/raw", path, "#{folder}/file")
    end

    # From whichever partition or logical volume has it.
    def copy(disk, path, target)
      devices = Command.must('grub-fstest', disk, 'ls').out.scan(/\([^)]+\)/) - ['(proc)', '(host)']
      devices.any? { |device| Command.run('grub-fstest', disk, 'cp', "#{device}#{path}", target).success? }
    end
  end
end
