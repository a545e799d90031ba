require 'find'
require_relative '../imports/header'
require_relative '../runtime/problem'

module Confinement
  # The files that a host has sent to the front-end. `tar` and `qemu-img` follow links and backing files with oneadmin's rights.
  module Delivery
    class << self
      # @param directory [String] has only those files
      # @param links [Regexp, nil] the targets that a link may have
      # @param backing [Regexp, nil] the backing files that a disk may have
      # @raise [Problem] for any other reference, and for a special file
      def check(directory, links: nil, backing: nil)
        Find.find(directory, ignore_error: false) do |path|
          status = File.lstat(path)
          next if status.directory? || (status.symlink? ? allowed?(File.readlink(path), links) : status.file? && contained?(path, backing))

          raise Problem, "The host's file #{path.delete_prefix("#{directory}/").dump} is refused, because it refers to a file outside the disk. " \
                         'If it is a raw disk that begins with a disk image, overwrite its start. Otherwise ask an administrator to inspect the host.'
        end
      end

      private

      def contained?(path, backing)
        head = File.binread(path, Imports::Header::BYTES).to_s
        Imports::Header.find_reference(head).nil? || allowed?(Imports::Header.read_backing_file(head), backing)
      end

      # QEMU reads a name with a colon as a protocol.
      def allowed?(name, pattern) = name&.b&.match?(%r{\A[\w./-]+\z}n) && !name.include?('..') && pattern&.match?(name.squeeze('/'))
    end
  end
end
