module Imports
  # Finds the references to other files in a disk's header. `qemu-img` and QEMU follow them with oneadmin's rights, so this must come first.
  module Header
    # Covers the part of a VMDK's embedded descriptor that QEMU reads.
    BYTES = 16_384
    # The incompatible qcow2 features that need no other file: dirty, corrupt, compression type and extended L2 entries.
    SELF_CONTAINED_FEATURES = 0b11011
    BACKING_FORMAT_EXTENSION = 0xE2792ACA
    # QEMU's test for a VMDK that is only a list of files.
    VMDK_DESCRIPTOR = /\A(?:#[^\n]*\n|\s)*version=[123]\r?\n/n
    # The first bytes of archives and compressed files. An OVA is a tar file.
    ARCHIVES = { 'tar' => /\A.{257}ustar[\0 ]/mn, 'ZIP' => /\APK\x03\x04/n, '7-Zip' => /\A7z\xBC\xAF\x27\x1C/n, 'RAR' => /\ARar!\x1A\x07/n,
                 'gzip' => /\A\x1F\x8B\x08/n, 'bzip2' => /\ABZh\d1AY&SY/n, 'XZ' => /\A\xFD7zXZ\0/n, 'Zstandard' => /\A\x28\xB5\x2F\xFD/n,
                 'LZ4' => /\A\x04\x22\x4D\x18/n }.freeze
    # request.rb sets this variable for a datastore that stores files as they are.
    KEEP_ARCHIVES = 'OPENNEBULA_KEEP_ARCHIVES'.freeze

    class << self
      # @param head [String]
      # @return [String, nil] the name of its format, if it is an archive or is compressed
      def find_archive(head) = ARCHIVES.find { |_, pattern| pattern.match?(head.b) }&.first

      # @param head [String] the first BYTES of a disk, or all of a smaller one
      # @return [Symbol, nil] the kind of reference, or nil if the disk is self-contained
      def find_reference(head)
        head = head.b.ljust(BYTES, "\0")
        case head[0, 4]
        when "QFI\xFB".b then find_qcow_reference(head)
        when "QED\0" then :backing_file if head.unpack1('@16Q<').odd?
        when 'KDMV' then :extent_file if head.unpack1('@12Q<').zero? || head.include?('parentFileNameHint')
        when 'COWD' then :extent_file
        else :extent_file if VMDK_DESCRIPTOR.match?(head)
        end
      end

      # @param head [String]
      # @return [String, nil] the name of a qcow2 file's backing file, if that is its only reference and is declared as no other format
      def read_backing_file(head)
        return unless head.b.start_with?("QFI\xFB".b) && find_reference(head) == :backing_file

        head = head.b.ljust(BYTES, "\0")
        version, offset, size, header_bytes = head.unpack('@4L>Q>L>@100L>')
        head[offset, size] if offset + size <= BYTES && (list_backing_formats(head[0, offset], version >= 3 ? header_bytes : 72) - %w[qcow2 raw]).empty?
      end

      # @param reference [Symbol] a result of find_reference
      # @return [String]
      def describe(reference) = "an external #{reference.to_s.tr('_', ' ')}"

      private

      def list_backing_formats(header, position)
        formats = []
        while position + 8 <= header.size
          type, size = header.unpack('L>L>', offset: position)
          formats << header[position + 8, size] if type == BACKING_FORMAT_EXTENSION
          position += 8 + ((size + 7) & ~7)
        end
        formats
      end

      def find_qcow_reference(head)
        version, backing_offset, features = head.unpack('@4L>Q>@72Q>')
        return :data_file if version >= 3 && features.anybits?(~SELF_CONTAINED_FEATURES)

        :backing_file if backing_offset.positive?
      end
    end
  end
end
