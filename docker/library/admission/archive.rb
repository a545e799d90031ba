require 'rubygems/package'
require 'stringio'
require 'zlib'
require_relative '../imports/header'
require_relative 'machine'

module Admission
  # A VM's attribute TPM_STATE, which its owner writes and the host unpacks into the VM's directory.
  module Archive
    MAX_BYTES = 32 << 20
    # The state of a TPM, and UEFI variables.
    NAME = %r{\A(?:tpm(?:/\.?\w[\w.-]*)*/?|[^/]+_VARS\.fd)\z}

    class << self
      # @param text [String] a compressed tar archive in Base64
      # @return [String] an archive with the same files, so that the host's `tar` can't read anything else in it
      # @raise [Refusal]
      def repack(text)
        data = Zlib::GzipReader.new(StringIO.new(text.unpack1('m'))).read(MAX_BYTES + 1).to_s
        refuse if data.bytesize > MAX_BYTES
        output = StringIO.new(+''.b)
        Gem::Package::TarWriter.new(output) { |tar| Gem::Package::TarReader.new(StringIO.new(data)).each { |entry| copy(entry, tar) } }
        [Zlib.gzip(output.string)].pack('m0')
      rescue Zlib::Error, Gem::Exception, ArgumentError, IOError
        refuse
      end

      private

      def copy(entry, tar)
        refuse unless NAME.match?(entry.full_name.b)
        return tar.mkdir(entry.full_name, 0o700) if entry.directory?

        content = entry.read.to_s
        refuse if !entry.file? || Imports::Header.find_reference(content[0, Imports::Header::BYTES])
        tar.add_file_simple(entry.full_name, 0o644, content.bytesize) { |file| file.write(content) }
      end

      def refuse = raise(Refusal, "Remove TPM_STATE. The VM is refused, because that isn't a TPM's saved state of at most #{MAX_BYTES >> 20} MiB.")
    end
  end
end
