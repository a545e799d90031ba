require_relative '../vm-backup/later_backups'
require_relative 'marker'
require_relative 'xml'

module SiteRestore
  # The backups that OpenNebula's database lists, and those that were added to their repositories after the database was backed up.
  class PrimarySource
    UNUSABLE_STATES = [ImageState::ERROR, ImageState::DELETE].freeze

    # `backups` has the newest backup of each VM, by VM ID.
    attr_reader :backups, :warnings

    def initialize(cloud, inventory, before)
      @cloud = cloud
      @repositories = {}
      @warnings = []
      @disk_ids = inventory.backup_images.to_h { |_, fields| [fields['ID'].text.to_i, Xml.read_ids(fields['BACKUP_DISK_IDS']).map(&:to_s)] }
      @backups = find_newest_backups(inventory, before&.to_i || Float::INFINITY)
    end

    def to_s
      'the primary repository'
    end

    def cloud_id
      Marker.cloud_id
    end

    def same_cloud?
      true
    end

    def vm_ids
      @backups.keys
    end

    # Returns the IDs of the disks in a backup, or nil if only the backup's files can tell.
    def list_disks(backup)
      @disk_ids[backup.image] unless @disk_ids[backup.image].to_a.empty?
    end

    def attempt; end

    def find_summary(_id); end

    def find_newest_time(_id); end

    def notify_first_site
      false
    end

    def deleted?(_id)
      false
    end

    def open_repository(backup)
      @repositories[[backup.datastore, backup.repository]] ||= VmBackup::Datastore.repository(@cloud, backup.datastore, backup.repository)
    end

    private

    # Returns each VM's newest backup up to the time `limit`, including those that the database doesn't list.
    def find_newest_backups(inventory, limit)
      known = find_newest_images(inventory, limit).filter_map { |image| find_last_increment(image, limit) }
      later = VmBackup::LaterBackups.of(@cloud, known) { |reason| @warnings << "Newer backups may be missing: #{reason}" }
      candidates = known + later.select { |backup| backup.time <= limit }
      candidates.group_by(&:machine).transform_values { |own| own.max_by(&:time) }
    end

    # Returns the image's last backup up to the time limit, with the size of all increments that a restore reads.
    def find_last_increment(image, limit)
      chain = image.backups.take_while { |backup| backup.time <= limit }
      chain.last&.tap { |backup| backup.megabytes = chain.sum(&:megabytes) }
    end

    # Compares image IDs, because a wrong clock doesn't affect them.
    def find_newest_images(inventory, limit)
      usable = inventory.backup_images.reject { |_, fields| UNUSABLE_STATES.include?(fields['STATE'].text.to_i) || fields['REGTIME'].text.to_i > limit }
      by_vm = usable.group_by { |_, fields| Xml.read_ids(fields['VMS']).first }.except(nil)
      by_vm.values.map { |images| VmBackup::BackupImage.new(images.max_by { |_, fields| fields['ID'].text.to_i }.first) }
    end
  end
end
