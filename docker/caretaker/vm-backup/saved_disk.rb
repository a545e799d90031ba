require 'fileutils'
require 'json'
require 'tmpdir'
require_relative '../restic/repository'
require_relative 'progress'

module VmBackup
  # A disk of a backup: a file in a snapshot of a repository. An incremental backup has one in each snapshot, and the first is whole.
  class SavedDisk
    # A snapshot of restic, the path in it, and its bytes.
    Part = Struct.new(:snapshot, :path, :size)
    # Increments of disks on Ceph, as OpenNebula has written them up to 7.2.
    CEPH = /\.(?:rbd2|rbdiff)\z/.freeze

    QCOW2_MAGIC = "QFI\xFB".b.freeze

    # Others write there meanwhile.
    SPARE = 1.1

    # Its number in the virtual machine.
    attr_reader :number

    # Images are there too, and perhaps disks of machines, which would pause.
    def self.refuse_full(folder, number, bytes)
      free = Command.must('df', '--output=avail', '-B1', folder).out.split.last.to_i
      return if bytes * SPARE <= free

      raise Problem, "disk #{number} of the backup temporarily needs #{Progress.size(bytes)}, but only #{Progress.size(free)} are free in /var/lib/one/datastores: free up space there"
    end

    def initialize(repository, number, parts)
      @repository, @number, @parts = repository, number, parts
    end

    # Bytes to read.
    def size
      @parts.sum(&:size)
    end

    def whole?
      @parts.size == 1
    end

    def ceph?
      CEPH.match?(@parts.last.path)
    end

    # Snapshots and path, as OpenNebula's drivers write them.
    def chain
      "#{@parts.each_with_index.map { |part, index| "#{index}:#{part.snapshot}" }.join(',')}#{@parts.last.path}"
    end

    # Writes it to a file in the format qcow2. The file system has to hold it so many TIMES, since somebody copies it then.
    def write(file, progress, times: 1)
      raise Problem, "disk #{number} is in Ceph's native format, which only a restore into OpenNebula can read" if ceph?

      SavedDisk.refuse_full(File.dirname(file), number, size * [times, whole? ? 1 : 2].max)
      return Dir.mktmpdir('parts-', File.dirname(file)) { |folder| join(folder, file, progress) } unless whole?

      read(@parts.first, file, progress)
      reject_external_files(file, base: true) if File.binread(file, QCOW2_MAGIC.size) == QCOW2_MAGIC
    end

    # Writes it to a stream, without its first bytes.
    def pour(output, skipped)
      reader, writer = IO.pipe
      sent = 0
      reading = Thread.new do
        dump(@parts.first, writer)
      ensure
        writer.close
      end
      reading.report_on_exception = false
      sent += IO.copy_stream(reader, File::NULL, skipped) if skipped.positive?
      sent += IO.copy_stream(reader, output)
      reading.value
      refuse_part(sent, size)
    ensure
      [reader, writer].compact.each(&:close)
    end

    private

    def read(part, file, progress)
      progress.watch(file, part.size) { dump(part, file) }
      refuse_part(File.size(file), part.size)
    end

    # Whatever restic says at its end.
    def refuse_part(read, size)
      raise Problem, "disk #{@number} of the backup can't be read: only #{read} of its #{size} bytes were received" if read != size
    end

    def dump(part, output)
      done = @repository.stream('dump', part.snapshot, part.path, output: output)
      raise Problem, "disk #{number} of the backup can't be read: #{done.reason}" unless done.success?
    end

    # Each increment has the differences from the one before.
    def join(folder, file, progress)
      files = @parts.each_with_index.map { |part, index| "#{folder}/#{index}".tap { |one| read(part, one, progress) } }
      files.each_with_index { |path, index| reject_external_files(path, base: index.zero?) }
      files.each_cons(2) { |base, top| Command.must('qemu-img', 'rebase', '-u', '-f', 'qcow2', '-F', 'qcow2', '-b', base, top) }
      Command.must('qemu-img', 'convert', '-f', 'qcow2', '-O', 'qcow2', files.last, file)
    end

    # A host wrote the image, and `qemu-img convert` would copy any front-end file that it names. An increment's backing file is replaced.
    def reject_external_files(path, base:)
      info = JSON.parse(Command.must('qemu-img', 'info', '-f', 'qcow2', '--output=json', path).out)
      return unless (base && info['backing-filename']) || info.dig('format-specific', 'data', 'data-file')

      raise Problem, "disk #{number} of the backup refers to a file outside the backup. Restore an earlier backup"
    end
  end
end
