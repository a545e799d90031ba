module Migration
  # Lists a datastore's directory. Runs in the pod, and on the source, which may have Ruby 2.5.
  module Listing
    IGNORED = /\A(lost\+found|\.partial|\.volume(-\h+)?|\.migration-\w+|\.nfs\h+)\z/
    DIRECTORY = 'directory'.freeze

    class << self
      # Returns the version and the allocated bytes of each entry, by its relative path. A version changes with the content.
      def read(root)
        {}.tap { |entries| add_children(entries, "#{root}/".b, ''.b) }
      end

      # Returns the bytes of a path in a listing.
      def decode(path)
        path.encode('ISO-8859-1').b
      end

      private

      # JSON can't hold a name that isn't UTF-8.
      def encode(bytes)
        bytes.encode('UTF-8', 'ISO-8859-1')
      end

      def add_children(entries, root, prefix)
        Dir.children(root + prefix).map(&:b).grep_v(IGNORED).each { |name| add_entry(entries, root, prefix + name) }
      rescue Errno::ENOENT
        nil
      end

      def add_entry(entries, root, path)
        stat = File.lstat(root + path)
        version = read_version(root + path, stat)
        entries[encode(path)] = [version, stat.blocks * 512] if version
        add_children(entries, root, "#{path}/".b) if stat.directory? && File.readable?(root + path)
      rescue Errno::ENOENT
        nil
      end

      def read_version(path, stat)
        case stat.ftype
        when 'file' then "#{stat.mtime.strftime('%s.%6N')} #{stat.size}"
        when 'link' then "link #{encode(File.readlink(path).b)}"
        when 'directory' then DIRECTORY
        end
      end
    end
  end
end
