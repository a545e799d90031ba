require_relative '../runtime/notes'
require_relative '../vm-backup/machine'
require_relative 'machine'

module Admission
  # After a backup, oned deletes the images in the VM's list beyond its KEEP_LAST, without asking whose they are or who has set that number.
  # Any user's backup job can write it, so a note has the number that the VM's own managers have set.
  class Backups
    IMAGE_TYPE = '6'.freeze

    # @param machine [Machine]
    def initialize(machine)
      @machine = machine
      @notes = Notes.new(machine.cloud)
    end

    # @return [Integer] the VM's setting. 0 keeps all backups.
    def keep_last = @machine.read('BACKUPS/BACKUP_CONFIG/KEEP_LAST').to_i

    # @raise [Refusal]
    def check
      if job && !managers?(job)
        raise Refusal, "Remove the VM from backup job #{job.at_xpath('ID').text}. The backup is refused, because that job's owner may not manage the VM."
      end

      foreign = @machine.element.xpath('BACKUPS/BACKUP_IDS/ID | BACKUPS/BACKUP_CONFIG/INCREMENTAL_BACKUP_ID').map(&:text).find { |id| foreign?(id) }
      raise Refusal, "Ask an administrator to correct the VM's backup list. The backup is refused, because image #{foreign} isn't the VM's." if foreign
    end

    # Call it only when the setting is known to come from a user who may manage the VM.
    def record_retention = @notes.write(name_note, keep_last)

    # Undoes a setting that would keep fewer backups than the VM's managers or their job have asked for.
    # @yieldparam message [String] for the VM's log
    def restore_retention
      return if keep_last.zero?

      wanted = (job && managers?(job) ? job.at_xpath('TEMPLATE/KEEP_LAST')&.text : @notes.read(name_note)).to_i
      return if wanted.between?(1, keep_last)

      # The API can't configure a VM during its backup.
      @machine.cloud.replace_text('vm_pool', @machine.id, *[keep_last, wanted].map { |count| "<KEEP_LAST><![CDATA[#{count}]]></KEEP_LAST>" })
      stored = Backups.new(Machine.load(@machine.cloud, @machine.id)).keep_last
      raise Problem, "its KEEP_LAST can't be reset to #{wanted}" unless stored == wanted

      yield "KEEP_LAST is reset from #{keep_last} to #{wanted}, because a backup job had changed it."
    end

    private

    def name_note = "KEEP_LAST of VM #{@machine.id}"
    def job = @machine.look_up('backupjob', @machine.read('BACKUPS/BACKUP_CONFIG/BACKUP_JOB_ID'))
    def managers?(job) = @machine.administrators?(job) || VmBackup::Machine.new(@machine.element).managed_by?(*job.xpath('UID | GID').map(&:text))

    def foreign?(id)
      image = @machine.look_up('image', id)
      image && !(image.at_xpath('TYPE').text == IMAGE_TYPE && image.at_xpath('VMS/ID')&.text == @machine.id.to_s)
    end
  end
end
