require 'fileutils'
require 'securerandom'
require 'tmpdir'
require_relative '../vm-backup/restorer'
require_relative 'marker'
require_relative 'snapshot_extractor'

module SiteRestore
  # Copies the disks of a backup into persistent images. The complete images of an earlier run are reused.
  class DiskImporter
    # `images` has the image ID for each disk ID. `shared` has the new ID of each shareable image by its old ID, and `reused` the IDs of those that
    # another VM has restored.
    Import = Struct.new(:contents, :images, :shared, :reused)
    MEBIBYTE = 1 << 20

    def initialize(cloud, plan, scratch)
      @cloud = cloud
      @plan = plan
      @scratch = scratch
      @extractor = SnapshotExtractor.new(plan.source)
      markers = plan.inventory.restored_vms.map(&:marker).select { |marker| marker['cloud'] == plan.source.cloud_id }
      pairs = markers.flat_map { |marker| marker['shared'].to_s.split(',') }.map { |pair| pair.split(':').map(&:to_i) }
      @shared = pairs.select { |_, id| plan.inventory.image_available?(id) }.to_h
    end

    # `marker` has the fields that identify the VM's restore.
    def import(entry, marker)
      old_ids = entry.summary['shared'].to_h.to_h { |number, id| [number.to_i, id.to_i] }
      reused = entry.restored ? {} : old_ids.transform_values { |id| @shared[id] }.compact
      contents, images = import_own_disks(entry, marker, reused.keys)
      images = images.merge(reused)
      Import.new(contents, images, old_ids.filter_map { |number, id| [id, images[number]] if images[number] }.to_h, reused.values)
    end

    # Offers the shareable images of a VM that was created to the VMs that follow.
    def share(import)
      @shared.update(import.shared)
    end

    private

    def import_own_disks(entry, marker, omitted)
      staged = index_by_disk(entry.images)
      return [@extractor.read_metadata(entry.backup), staged] if keep_images?(entry, staged.keys, omitted)

      delete_images(entry)
      VmBackup::SavedDisk.refuse_full(@scratch, 0, entry.bytes)
      Dir.mktmpdir('vm-', @scratch) do |directory|
        contents = @extractor.extract(entry.backup, directory)
        raise Problem, 'the backup has no disks. Restore an earlier backup' if contents.disks.empty?

        disks = contents.disks.except(*omitted)
        fields = { **marker, 'snapshot' => entry.backup.snapshots.last, 'disks' => disks.size }
        [contents, disks.sort.to_h { |number, disk| [number, create_image(entry, number, disk, fields)] }]
      end
    end

    def index_by_disk(images)
      images.to_h { |image| [image.marker['disk'].to_i, image.id] }
    end

    def keep_images?(entry, staged_disks, omitted_disks)
      # The restored VM already uses them.
      return true if entry.restored

      complete?(entry) && (staged_disks & omitted_disks).empty?
    end

    def complete?(entry)
      return false if entry.images.empty?

      entry.images.all? { |image| stored?(image) && in_complete_set?(image, entry) }
    end

    def stored?(image) = !file_missing?(image) && image.state == ImageState::READY

    # Returns true if the image is from the entry's backup, and each disk of that import has an image.
    def in_complete_set?(image, entry)
      image.marker['snapshot'] == entry.backup.snapshots.last && image.marker['disks'].to_i == entry.images.size
    end

    # Returns true if an earlier run was killed after it had registered the image, but before it moved the file.
    def file_missing?(image)
      image.marker['direct'] && !File.exist?(image.source)
    end

    # The images have this restore's signed marker, and OpenNebula refuses to delete an image that a VM uses. Its driver fails for a missing
    # file, so that deletion is forced.
    def delete_images(entry)
      entry.images.each { |image| @cloud.call('image.delete', image.id, file_missing?(image) || image.state == ImageState::LOCKED) }
      ids = entry.images.map(&:id)
      deadline = Time.now + VmBackup::Attempt::PATIENCE
      until ids.keep_if { |id| @cloud.exists?('image', id) }.empty?
        raise Problem, "image #{ids.first} of an interrupted restore can't be deleted. Delete it with `oneimage delete --force`" if Time.now > deadline

        sleep 0.5
      end
    end

    def create_image(entry, number, disk, fields)
      datastore = entry.datastores[number]
      name = choose_name(entry, number, fields)
      shareable = entry.summary['shared'].to_h.key?(number.to_s)
      allocate = lambda do |attributes, extra = {}|
        marker = Marker.encode(name, { **fields, 'disk' => number, **extra })
        template = { 'NAME' => name, 'TYPE' => number.zero? ? 'OS' : 'DATABLOCK', 'PERSISTENT' => 'YES', **marker, **attributes }
        template['PERSISTENT_TYPE'] = 'SHAREABLE' if shareable
        # The plan has checked the space that the data needs. OpenNebula would check the disk's virtual size.
        Integer(@cloud.call('image.allocate', Cloud.template(template), datastore.id, true))
      end
      return await_driver(allocate.call(entry.backup.driver_place(disk))) unless disk.is_a?(String)

      info = VmBackup::DiskImage.verify(disk, number)
      info = convert_to_raw(disk, number, info) if shareable
      return move_into_datastore(disk, info, datastore, allocate) if direct?(datastore, info)

      VmBackup::DiskServer.offer(disk) { |server| await_driver(allocate.call('PATH' => server.address)) }
    end

    # QEMU can share only raw disks, and a backup stores qcow2.
    def convert_to_raw(path, number, info)
      return info if info.format == 'raw'

      VmBackup::SavedDisk.refuse_full(@scratch, number, File.size(path))
      Command.must('qemu-img', 'convert', '-f', 'qcow2', '-O', 'raw', path, "#{path}.raw")
      File.rename("#{path}.raw", path)
      # The guest has written the first bytes, and OpenNebula's driver would interpret a header there.
      VmBackup::DiskImage.verify(path, number).tap do |raw|
        raise Problem, "shared disk #{number} starts with a qcow2 header. Get it with `vm-backup export`" if raw.format != 'raw'
      end
    end

    # Image names are unique for each owner, so a second process that restores the same VM fails instead of creating a duplicate.
    def choose_name(entry, number, fields)
      digest = OpenSSL::Digest::SHA256.hexdigest(fields.values_at('cloud', 'vm', 'scope').join(' '))[0, 8]
      names = (1..).lazy.map { |count| VmBackup::Names.fitted(entry.name, "-disk-#{number}-#{digest}#{"-#{count}" if count > 1}") }
      names.find { |name| !@plan.inventory.image_names.key?(name.downcase) }
    end

    # Returns true if the datastore is a directory on the same file system and needs no format conversion.
    def direct?(datastore, info)
      attributes = datastore.attributes
      return false unless attributes['DS_MAD'] == 'fs' && attributes['BRIDGE_LIST'].to_s.empty? && !attributes['NFS_AUTO_ENABLE'].to_s.casecmp?('YES')

      FileUtils.mkdir_p(datastore.path)
      ['', info.format].include?(attributes['DRIVER'].to_s) && File.stat(datastore.path).dev == File.stat(@scratch).dev
    end

    # Renaming the file saves the second copy that OpenNebula's driver would make. The image is registered first, so that a kill leaves no orphaned file.
    def move_into_datastore(path, info, datastore, allocate)
      target = File.join(datastore.path, SecureRandom.hex(16))
      File.open(path, &:fsync)
      id = allocate.call({ 'SOURCE' => target, 'FORMAT' => info.format, 'SIZE' => info.bytes.fdiv(MEBIBYTE).ceil }, { 'direct' => true })
      File.rename(path, target)
      File.open(datastore.path, &:fsync)
      id
    end

    def await_driver(id)
      VmBackup::Restorer.new(@cloud).await(id)
      id
    end
  end
end
