require 'fileutils'
require_relative 'inventory'
require_relative 'listing'

module Migration
  # The files in a server's datastores: those that the database requires, and those that exist.
  module Storage
    # The image states INIT, LOCKED, ERROR, DELETE, LOCKED_USED and LOCKED_USED_PERS.
    INCOMPLETE_IMAGES = %w[0 4 5 7 9 10].freeze
    # These transfer drivers move the disks of stopped and undeployed VMs to the front-end.
    LOCAL_DRIVERS = %w[local ssh].freeze
    STOPPED_VMS = 'state IN (4, 9)'.freeze

    class << self
      # Returns the IDs of the datastores that have a directory.
      def list_datastores
        Database.list_ids('datastore_pool', '1 = 1').select { |id| File.directory?(Server.find_datastore_directory(id)) }
      end

      # Returns the `owner`, `path` and `datastore` of each image file. Only the `fs` driver without bridges must have its files on the front-end.
      def list_images
        bodies = Database.list_bodies('datastore_pool').select { |body| ['', 'fs'].include?(read(body, 'DS_MAD')) && read(body, 'BRIDGE_LIST').strip.empty? }
        directories = bodies.map { |body| [Server.find_datastore_directory(read(body, 'ID')).squeeze('/'), read(body, 'ID')] }.to_h
        Database.list_bodies('image_pool').map do |body|
          path = read(body, 'SOURCE')
          datastore = directories[File.dirname(path.squeeze('/'))]
          is_required = datastore && !INCOMPLETE_IMAGES.include?(read(body, 'STATE'))
          { owner: "image #{read(body, 'ID')}", path: path, datastore: datastore } if is_required || (path.start_with?('/') && File.file?(path))
        end.compact
      end

      # Returns the required files that don't exist. Looks twice, because a running oned may be deleting one.
      def list_missing
        find_missing = -> { (list_images + list_disks).reject { |file| File.exist?(file[:path]) } }
        missing = find_missing.call
        missing &= find_missing.call if missing.any?
        missing.map { |file| file.merge(isDangling: dangling?(Server.find_datastore_directory(file[:datastore].to_i))) }
      end

      # Returns the files, mount point and free bytes of datastores: see library/migration/comparison.rb.
      def describe(ids)
        ids.map do |id|
          directory = Server.find_datastore_directory(id)
          [id, measure(directory).merge(files: Listing.read(directory), isDangling: dangling?(directory))]
        end.to_h
      end

      # Returns the mount point and the free bytes of the file system that has a path, or would get it.
      def measure(path)
        path = File.dirname(path) until File.exist?(path)
        free, mount = Server.run('df', '-Pk', "#{path}/.").match(%r{ (-?\d+) +(?:\d+%|-) +(/.*)$}).captures
        { mount: mount, free: Integer(free) * 1024 }
      end

      # Creates a file in each datastore. A pod that sees the file has mounted the same directory.
      def mark(name, ids)
        list_markers(name, ids).each { |file| FileUtils.touch(file) if File.writable?(File.dirname(file)) }
      end

      def unmark(name, ids)
        FileUtils.rm_f(list_markers(name, ids))
      end

      def dangling?(path)
        File.symlink?(path) && !File.exist?(path)
      end

      private

      def read(body, name)
        Inventory.read_field(body, name)
      end

      def list_markers(name, ids)
        ids.map { |id| "#{Server.find_datastore_directory(id)}/.#{File.basename(name)}" }
      end

      def list_disks
        disks = Database.list_bodies('vm_pool', STOPPED_VMS).map { |body| [read(body, 'ID'), list_local_disks(body)] }.to_h
        return [] if disks.values.all?(&:empty?)

        latest = "(SELECT vid AS oid, body FROM history h WHERE vid IN (SELECT oid FROM vm_pool WHERE #{STOPPED_VMS}) " \
                 'AND seq = (SELECT MAX(seq) FROM history WHERE vid = h.vid)) AS latest'
        Database.list_bodies(latest).select { |body| LOCAL_DRIVERS.include?(read(body, 'TM_MAD')) }.flat_map do |body|
          vm, datastore = %w[OID DS_ID].map { |name| read(body, name) }
          disks.fetch(vm, []).map { |id| { owner: "VM #{vm}", path: "#{Server.find_datastore_directory(datastore)}/#{vm}/disk.#{id}", datastore: datastore } }
        end
      end

      # A user's text may contain tags, so only plain values are kept.
      def list_local_disks(body)
        plain = body.gsub(/<!\[CDATA\[(.*?)\]\]>/m) { Regexp.last_match(1)[/\A\w*\z/] }
        disks = plain[/<TEMPLATE>.*?(<USER_TEMPLATE|\z)/m].to_s.scan(%r{<DISK>.*?</DISK>}m)
        local = disks.select { |disk| (LOCAL_DRIVERS & [read(disk, 'TM_MAD'), read(disk, 'TM_MAD_SYSTEM')]).any? }
        local.select { |disk| ['', 'FILE'].include?(read(disk, 'DISK_TYPE')) }.map { |disk| read(disk, 'DISK_ID').to_i }
      end
    end
  end
end
