require_relative '../runtime/cloud'
require_relative 'machine'

module VmBackup
  # OpenNebula's backup job. It has a list of machines and no schedule: a CronJob brings the list up to date, and then starts it.
  class Job
    NAME = 'vm-backup'.freeze
    TAKEN = /Unable to add VM (\d+) to Backup Job/.freeze

    # Attributes: "YES" if a round has set RESET, and not an administrator; and the machines whose backup failed twice in the last round.
    OWN_RESET, FAILED_TWICE = 'RESET_BY_ROUND', 'FAILED_TWICE_VMS'

    # The machines of the last round, after they have left the job.
    RELEASED = 'RELEASED_VMS'.freeze

    attr_reader :id

    # The job, which is made if there is none. MODE, FS_FREEZE and the like are the user's.
    def self.ensure(cloud, plan, datastore)
      # OpenNebula would delete old backups while others are made, and both need the repository: see OldBackups.
      wanted = { 'KEEP_LAST' => 0, 'BACKUP_VOLATILE' => 'YES', 'DATASTORE_ID' => datastore, 'MARKED_ONLY' => plan.marked_only? ? 'YES' : 'NO' }
      found = cloud.managed('backupjob').first
      return create(cloud, wanted) if found.nil?

      job = new(cloud, found.at_xpath('ID').text.to_i)
      changed = wanted.reject { |name, value| found.at_xpath("TEMPLATE/#{name}")&.text == value.to_s }
      # Before OpenNebula 7.4, an increment with other disks than its chain would fail.
      changed.merge!('RESET' => 'YES', OWN_RESET => 'NO') if changed.key?('BACKUP_VOLATILE')
      job.update(changed) unless changed.empty?
      job
    end

    # Numbers of the jobs that this release and earlier ones have made.
    def self.numbers(cloud)
      cloud.managed('backupjob').map { |job| job.at_xpath('ID').text.to_i }
    end

    def self.create(cloud, wanted)
      # MAX_BACKUPS and MAX_BACKUPS_HOST of oned.conf limit the number of backups at the same time.
      attributes = { 'NAME' => NAME, 'MANAGED_BY' => Cloud::MARK, 'EXECUTION' => 'PARALLEL', 'BACKUP_VMS' => '', **wanted }
      id = Integer(cloud.call('backupjob.allocate', Cloud.template(attributes)))
      puts "created backup job #{id} (#{NAME})"
      new(cloud, id)
    end
    private_class_method :create

    def initialize(cloud, id)
      @cloud, @id = cloud, id
    end

    def update(attributes)
      @cloud.update('backupjob', id, attributes)
    end

    # A machine that leaves the list begins a new chain of increments when it comes back. Somebody may put one into another job
    # meanwhile, which must not hold up the others.
    def list(machines, **more)
      update('BACKUP_VMS' => machines.map(&:id).sort.join(','), **more)
    rescue Problem => e
      taken = e.message[TAKEN, 1]&.to_i
      raise if machines.none? { |machine| machine.id == taken }

      puts e.message
      list(machines.reject { |machine| machine.id == taken }, **more)
    end

    # Numbers of the machines that it had last.
    def listed
      info.at_xpath('TEMPLATE/BACKUP_VMS')&.text.to_s.split(',').map(&:to_i)
    end

    # Numbers of the machines that it has, or had in the last round.
    def members
      listed | info.at_xpath("TEMPLATE/#{RELEASED}")&.text.to_s.split(',').map(&:to_i)
    end

    # OpenNebula refuses any other backup of a machine that is in a job.
    def release
      update('BACKUP_VMS' => '', RELEASED => listed.join(',')) unless listed.empty?
    end

    def start
      @cloud.call('backupjob.backup', id)
    end

    # Takes a machine out of what is being backed up, though OpenNebula waits for its end.
    def give_up(machine)
      all = listed
      [all - [machine], all].each { |machines| update('BACKUP_VMS' => machines.join(',')) }
    end

    def increments?
      info.at_xpath('TEMPLATE/MODE')&.text == 'INCREMENT'
    end

    # The attributes by which a round has all its backups begin new chains, or continue theirs.
    def self.reset(wanted)
      ['RESET', OWN_RESET].to_h { |name| [name, wanted ? 'YES' : 'NO'] }
    end

    # True if an administrator has set RESET since the last round.
    def reset_requested?
      job = info
      reset, own = ['RESET', OWN_RESET].map { |name| job.at_xpath("TEMPLATE/#{name}")&.text.to_s.casecmp?('YES') }
      reset && !own
    end

    # Backups that begin during the block begin new chains.
    def with_reset
      job = info
      former = ['RESET', OWN_RESET].to_h { |name| [name, job.at_xpath("TEMPLATE/#{name}")&.text || 'NO'] }
      update(Job.reset(true))
      yield
      update(former)
    end

    # Unlike `failed`, it lacks machines that couldn't be backed up in their state, such as suspended ones.
    def failed_twice
      info.at_xpath("TEMPLATE/#{FAILED_TWICE}")&.text.to_s.split(',').map(&:to_i)
    end

    def failed_twice=(machines)
      update(FAILED_TWICE => machines.sort.join(',')) unless machines.sort == failed_twice
    end

    # Starts the failed backups once more.
    def retry
      @cloud.call('backupjob.retry', id)
    end

    def started
      info.at_xpath('LAST_BACKUP_TIME').text.to_i
    end

    # Name of restic's repository in the datastore.
    def repository
      "job_#{id}"
    end

    def idle?
      (active + waiting).empty?
    end

    # The machines that wait for their backup.
    def waiting
      numbers('OUTDATED_VMS')
    end

    # The machines that are being backed up.
    def active
      numbers('BACKING_UP_VMS')
    end

    def done
      numbers('UPDATED_VMS')
    end

    def failed
      numbers('ERROR_VMS')
    end

    # Reason why OpenNebula refused to begin a backup, or nil. It keeps only the last reason.
    def error
      Cloud.reason(info.at_xpath('TEMPLATE/ERROR')&.text)
    end

    private

    def numbers(list)
      info.xpath("#{list}/ID").map { |machine| machine.text.to_i }
    end

    def info
      @cloud.show('backupjob', id)
    end
  end
end
