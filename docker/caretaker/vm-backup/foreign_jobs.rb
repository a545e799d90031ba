require_relative 'machine'

module VmBackup
  # OpenNebula lets any user put anybody's machine into a backup job of his own, and then no other job can have it.
  class ForeignJobs
    def initialize(cloud)
      @cloud = cloud
    end

    # Takes machines out of the jobs of users who may not manage them. Returns the machines as they are then.
    def release(machines)
      taken = @cloud.everybodys('backupjob').select { |job| remove(job, machines) }
      taken.empty? ? machines : Machine.living(@cloud)
    end

    private

    # True if the job had some.
    def remove(job, machines)
      id, user, group, list = %w[ID UID GID TEMPLATE/BACKUP_VMS].map { |path| job.at_xpath(path)&.text.to_s }
      taken = machines.select { |one| one.job == id.to_i && !one.managed_by?(user, group) }
      return false if taken.empty?

      @cloud.update('backupjob', id.to_i, 'BACKUP_VMS' => (list.split(',').map(&:to_i) - taken.map(&:id)).join(','))
      taken.each { |one| puts "#{one} was removed from backup job #{id} of user #{user}, who isn't authorized to manage the VM" }
    rescue Cloud::Refusal => e
      puts "#{taken.map(&:name).join(', ')} can't be removed from backup job #{id} of user #{user}: #{e.message}"
      true
    end
  end
end
