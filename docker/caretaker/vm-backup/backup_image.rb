require 'time'
require_relative '../runtime/cloud'
require_relative '../runtime/states'

module VmBackup
  # A backup of a virtual machine: an image of type BACKUP, or one of its increments. REPOSITORY is the name of its repository in the
  # datastore. The last of its snapshots of restic is the backup itself, which builds on the earlier ones.
  Backup = Struct.new(:image, :increment, :machine, :time, :megabytes, :datastore, :repository, :snapshots) do
    def text
      Time.at(time).utc.iso8601
    end

    # Attributes by which OpenNebula's own driver reads a disk.
    def driver_place(disk)
      { 'PATH' => "restic+rbd://#{datastore}/#{repository[/\Ajob_(.*)/, 1]}/#{disk.chain}", 'FROM_BACKUP_DS' => datastore }
    end
  end

  # An image of type BACKUP: a backup of a virtual machine, or a chain of increments. restic has a snapshot for each.
  class BackupImage
    TYPE = '6'.freeze

    def self.all(cloud)
      images = cloud.everybodys('image').select { |image| image.at_xpath('TYPE')&.text == TYPE }
      images.map { |image| new(image) }
    end

    def initialize(element)
      @element = element
    end

    def id
      number('ID')
    end

    def datastore
      number('DATASTORE_ID')
    end

    def machine
      number('VMS/ID')
    end

    # The backup job that has made it, if it was one.
    def job
      number('TEMPLATE/BACKUP_JOB_ID')
    end

    # The time of its VM's termination, if Expiry has recorded it.
    def terminated_at
      number('TEMPLATE/VM_TERMINATED_AT')&.nonzero?
    end

    # The name of its repository in the datastore.
    def repository
      job ? "job_#{job}" : machine.to_s
    end

    # Where its data is.
    def place
      [datastore, repository]
    end

    # OpenNebula only sets a backup to ERROR when it couldn't delete it.
    def half_deleted?
      [ImageState::ERROR, ImageState::DELETE].include?(number('STATE'))
    end

    # Its owner wants to keep it. OpenNebula deletes it for nobody then, and its data must stay as well.
    def locked?
      number('LOCK/LOCKED').to_i.positive?
    end

    def being_deleted?
      number('STATE') == ImageState::DELETE
    end

    # What can be restored from it. An incremental backup is one image with several times to go back to.
    def backups
      return [backup(nil, number('REGTIME'), number('SIZE'), [@element.at_xpath('SOURCE')&.text])] if increments.empty?

      sources = []
      increments.map do |increment|
        id, time, size = %w[ID DATE SIZE].map { |path| increment.at_xpath(path).text.to_i }
        backup(id, time, size, sources += [increment.at_xpath('SOURCE').text])
      end
    end

    # Number of backups in it that can be restored.
    def size
      snapshots.size
    end

    # Time of the newest backup in it.
    def time
      [number('REGTIME'), *increments.map { |one| one.at_xpath('DATE').text.to_i }].max
    end

    # The first characters of their IDs.
    def snapshots
      sources = increments.empty? ? [@element.at_xpath('SOURCE')] : increments.map { |one| one.at_xpath('SOURCE') }
      sources.compact.map { |source| source.text[/\h+\z/] }.compact
    end

    private

    def backup(increment, time, size, sources)
      Backup.new(id, increment, machine, time, size, datastore, repository, sources)
    end

    def increments
      @element.xpath('BACKUP_INCREMENTS/INCREMENT')
    end

    def number(path)
      @element.at_xpath(path)&.text&.to_i
    end
  end
end
