require_relative '../runtime/cloud'
require_relative '../runtime/limits'
require_relative '../runtime/states'
require_relative 'machine_template'

module VmBackup
  # A virtual machine, with everything that matters for its backups.
  class Machine
    # Limits the size of oned's query and response.
    IDS_PER_CALL = 1000
    # In the place of an image's number.
    VOLATILE = ''.freeze

    attr_reader :id, :name, :state, :cloud, :element

    # The VMs of all users, except terminated ones. They lack the fields that `living` has.
    def self.all(cloud)
      cloud.everybodys('vm', Cloud::ALL).map { |element| new(element) }
    end

    # The VMs with these IDs that OpenNebula knows, also terminated ones, newest first. An old cloud has too many to list them all.
    def self.find_all(cloud, ids, extended: false)
      ids.compact.uniq.sort.reverse.each_slice(IDS_PER_CALL).flat_map do |some|
        cloud.document('vmpool.infoset', some.join(','), extended).element_children.map { |element| new(element) }
      end
    end

    # Those that haven't ended. `vmpool.info` lacks BACKUPS, so this asks for the extended answer.
    def self.living(cloud)
      cloud.document('vmpool.infoextended', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL, Cloud::ALL).element_children.map { |element| new(element, cloud) }
    end

    def initialize(element, cloud = nil)
      @element, @cloud = element, cloud
      @id, @state = %w[ID STATE].map { |key| Integer(text(key)) }
      @name = text('NAME')
    end

    # For a line of text. Its owner may have put a line break or colours into the name.
    def self.label(name)
      name.gsub(/[[:cntrl:]]+/, ' ')
    end

    def to_s
      "#{Machine.label(name)} (#{id})"
    end

    # The same machine as it is now.
    def again
      Machine.new(cloud.show('vm', id), cloud)
    end

    def done?
      state == MachineState::DONE
    end

    def off?
      state == MachineState::POWEROFF
    end

    def running?
      active? && text('LCM_STATE').to_i == ActiveState::RUNNING
    end

    # True during a ColdDeployment, and after one was interrupted.
    def boot_disabled?
      text('TEMPLATE/OS/MACHINE').to_s.start_with?(MachineTemplate::NO_BOOT)
    end

    # By any backup job, or by somebody's `onevm backup`.
    def backed_up?
      active? && ActiveState::BACKUPS.include?(text('LCM_STATE').to_i)
    end

    # Owner and time of its lock; nil without one.
    def lock
      %w[OWNER TIME].map { |key| text("LOCK/#{key}") } if text('LOCK/LOCKED').to_i.positive?
    end

    def active?
      state == MachineState::ACTIVE
    end

    def state_name
      MachineState::NAMES.fetch(state, 'unknown')
    end

    def owner_name
      text('UNAME')
    end

    def owner
      %w[UID GID].map { |key| Integer(text(key)) }
    end

    # True if this user may change it, by the permissions that its owner has set.
    def managed_by?(user, group)
      return true if [text('UID'), *Belonging::OURSELVES].include?(user)

      text('PERMISSIONS/OTHER_M') == '1' || (text('GID') == group && text('PERMISSIONS/GROUP_M') == '1')
    end

    def created
      Integer(text('STIME'))
    end

    # Wish of its template about backups: "YES", "NO" or nothing.
    def wish
      text('USER_TEMPLATE/BACKUP').to_s.strip.upcase
    end

    # False if its template says that a copy of it wouldn't answer.
    def self.may_be_tried?(element)
      element.at_xpath('USER_TEMPLATE/BACKUP_TRIAL')&.text.to_s.strip.upcase != 'NO'
    end

    def may_be_tried?
      Machine.may_be_tried?(@element)
    end

    # The backup job that it belongs to; users may have jobs of their own.
    def job
      text('BACKUPS/BACKUP_CONFIG/BACKUP_JOB_ID')&.to_i
    end

    # Why it can't be backed up now. OpenNebula refuses that for a locked machine, to oneadmin too.
    def obstacle
      return reason_against if reason_against
      return "is locked by user #{text('LOCK/OWNER')}: unlock it with `onevm unlock #{id}`" if lock

      size_obstacle
    end

    # All others would wait while OpenNebula works on it.
    def size_obstacle
      "has more than #{Limits::ATTRIBUTES >> 20} MiB of attributes: shorten them with `onevm update #{id}`" if @element.text.bytesize > Limits::ATTRIBUTES
    end

    # Why this job doesn't have it, by the will of a person; nil if it has.
    def opted_out(marked_only:, job:)
      return 'its template has BACKUP = "NO"' if wish == 'NO'
      return 'its template has no BACKUP = "YES"' if marked_only && wish != 'YES'

      "it is in backup job #{self.job}" unless [nil, -1, job].include?(self.job)
    end

    # OpenNebula backs up machines that run or are switched off, and none with a shared filesystem for a disk.
    def reason_against
      return "is #{state_name}" unless (active? || off?) && @element.at_xpath('HISTORY_RECORDS/HISTORY')

      disk_obstacle
    end

    def disk_obstacle
      'has a disk of type FILESYSTEM' if @element.xpath('TEMPLATE/DISK/TYPE').any? { |type| type.text.casecmp?('FILESYSTEM') }
    end

    # True if its next backup is an increment of the last ones.
    def chain?
      text('BACKUPS/BACKUP_CONFIG/INCREMENTAL_BACKUP_ID').to_i.positive?
    end

    # Megabytes that OpenNebula reckons with for a backup.
    def size
      saved_disks.sum { |disk| disk.at_xpath('SIZE')&.text.to_i }
    end

    # Numbers of the disks that a backup has, if they are files.
    def saved_files
      saved_disks.map { |disk| disk.at_xpath('DISK_ID')&.text.to_i }
    end

    # True if OpenNebula keeps snapshots of its disks from one increment to the next.
    def snapshots?
      drivers.any? { |driver| driver.match?(/ceph|lvm/) }
    end

    def lvm?
      drivers.any? { |driver| driver.include?('lvm') }
    end

    # True if the VM's system datastore is on Ceph.
    def ceph?
      text('HISTORY_RECORDS/HISTORY[last()]/TM_MAD') == 'ceph'
    end

    # Advice after a failed backup, if OpenNebula truncates the likely cause.
    def advice
      "FS_FREEZE is AGENT, so check that it runs QEMU's guest agent" if running? && text('BACKUPS/BACKUP_CONFIG/FS_FREEZE').to_s.casecmp?('AGENT')
    end

    # True if it starts with UEFI.
    def uefi?
      MachineTemplate.uefi?(@element)
    end

    # The hypervisor that has it.
    def host
      text('HISTORY_RECORDS/HISTORY[last()]/HOSTNAME')
    end

    # Its folder below the datastores of that hypervisor.
    def place
      "#{text('HISTORY_RECORDS/HISTORY[last()]/DS_ID')}/#{id}"
    end

    # True if its host has to merge disks after a backup, and may do that for one disk only.
    def needs_merges?
      return false unless running?

      volatile = text('BACKUPS/BACKUP_CONFIG/BACKUP_VOLATILE').to_s.casecmp?('YES')
      files = @element.xpath('TEMPLATE/DISK/TYPE').count { |type| type.text.casecmp?('FILE') || (volatile && type.text.match?(/\A(?:fs|swap)\z/i)) }
      files > (text('BACKUPS/BACKUP_CONFIG/INCREMENT_MODE').to_s.casecmp?('SNAPSHOT') ? 0 : 1)
    end

    # Its images on Ceph, each with its name and the attributes of its login.
    def ceph_disks
      @element.xpath('TEMPLATE/DISK[TYPE="RBD" and SOURCE]').map do |disk|
        found = disk.element_children.to_h { |child| [child.name, child.text] }
        { **found, image: found['CLONE'] == 'YES' ? "#{found['SOURCE']}-#{id}-#{found['DISK_ID']}" : found['SOURCE'] }
      end
    end

    # The number of each disk's image, by the disk's number.
    def self.images(element)
      element.xpath('TEMPLATE/DISK').to_h { |disk| [disk.at_xpath('DISK_ID')&.text.to_i, disk.at_xpath('IMAGE_ID')&.text || VOLATILE] }
    end

    def images
      Machine.images(@element)
    end

    # True if somebody has detached a disk after this time. The next new disk may get its number.
    def lost_disk_since?(time)
      @element.xpath('HISTORY_RECORDS/HISTORY').any? { |record| record.at_xpath('ACTION')&.text.to_i == MachineAction::DISK_DETACH && record.at_xpath('ETIME')&.text.to_i > time }
    end

    # True if a disk's file has no format of its own.
    def raw?(number)
      text("TEMPLATE/DISK[DISK_ID='#{number}']/DRIVER") == 'raw'
    end

    # Datastores of its disks' images.
    def image_datastores
      @element.xpath('TEMPLATE/DISK/DATASTORE_ID').map { |id| Integer(id.text) }
    end

    # Reason and time of the last failed operation, as OpenNebula has written them.
    def error
      text('USER_TEMPLATE/ERROR')
    end

    def text(path)
      @element.at_xpath(path)&.text
    end

    private

    def saved_disks
      @element.xpath('TEMPLATE/DISK').reject { |disk| disk.at_xpath('TYPE')&.text.to_s.match?(/\A(?:swap|fs|filesystem|(?:rbd_)?cdrom)\z/i) }
    end

    def drivers
      @element.xpath('TEMPLATE/DISK/TM_MAD | HISTORY_RECORDS/HISTORY/TM_MAD').map(&:text)
    end
  end
end
