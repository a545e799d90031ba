require 'json'
require_relative '../imports/header'
require_relative '../runtime/command'

module VmBackup
  # A disk file from a backup. A host wrote the file, and QEMU would read any other file that it names, on the front-end or on a VM's host.
  module DiskImage
    # The length of a file's beginning that is enough to inspect the file.
    HEADER_BYTES = 65_536
    QCOW2_MAGIC = "QFI\xFB".b.freeze

    Info = Struct.new(:format, :bytes)

    class << self
      # Returns the format and the virtual size. Raises unless the file is a raw or qcow2 image that names no other file. An increment may have a
      # backing file, because every reader replaces that name.
      def verify(path, number, increment: false)
        head = File.binread(path, Imports::Header::BYTES).to_s.ljust(32, "\0")
        reference = Imports::Header.find_reference(head)
        return reference ? reject(number) : verify_raw(path, number) unless head.start_with?(QCOW2_MAGIC)

        reference.nil? || (increment && reference == :backing_file) ? Info.new('qcow2', head.unpack1('@24Q>')) : reject(number)
      end

      private

      # OpenNebula's drivers probe the format.
      def verify_raw(path, number)
        probe = Command.run('qemu-img', 'info', '--output=json', path)
        probe.success? && JSON.parse(probe.out)['format'] == 'raw' ? Info.new('raw', File.size(path)) : reject(number)
      end

      def reject(number)
        raise Problem, "disk #{number} isn't a standalone qcow2 or raw image, and may refer to a file outside the backup. Restore an earlier backup"
      end
    end
  end
end
