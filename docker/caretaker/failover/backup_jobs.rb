require_relative '../vm-backup/job'

module Failover
  # Changes backup jobs for a planned failover, and undoes that. A VM can be in only one job, and only the backups of ours are replicated.
  class BackupJobs
    # oned's job ID for a VM that is in no job.
    NO_JOB = -1
    # What a job writes into the BACKUP_CONFIG of its VMs, with oned's defaults.
    DEFAULTS = { 'MODE' => 'FULL', 'BACKUP_VOLATILE' => 'NO', 'KEEP_LAST' => '0', 'FS_FREEZE' => 'NONE', 'INCREMENT_MODE' => 'CBT' }.freeze

    def initialize(cloud, site)
      @cloud = cloud
      @site = site
      @own = VmBackup::Job.new(cloud, site.job_id)
      @lists = Hash.new { |lists, id| lists[id] = cloud.exists?('backupjob', id) ? VmBackup::Job.new(cloud, id).listed : [] }
    end

    # Returns the entry with the VM's job. A user's job is always the latest, because the failover only takes VMs out of those.
    def record(entry, machine)
      job = machine.job unless machine.job == NO_JOB
      return entry if entry.key?('job') && [nil, @own.id].include?(job)

      details = job ? { 'position' => @lists[job].index(machine.id) } : { 'config' => read_config(machine) }
      entry.except('config').merge('job' => job, **details)
    end

    # Returns true if only an increment will follow a shutdown. On Ceph and LVM, increments leave snapshots, so the operator chooses the mode.
    def increments?
      @site.all.none?(&:snapshots?) || (@site.record.mode || read_mode) == 'INCREMENT'
    end

    # Takes the VMs out of users' jobs, and configures ours. A changed setting starts new chains, so this precedes the first backup.
    def take(vms)
      remove_from_user_jobs(vms)
      wanted = increments? ? 'INCREMENT' : 'FULL'
      return if wanted == read_mode

      @site.record.update(mode: @site.record.mode || read_mode)
      change_mode(wanted)
    end

    def restore_settings
      return if @site.record.mode.nil?

      change_mode(@site.record.mode)
      @site.record.update(mode: nil)
    end

    # Puts the VMs back into their jobs.
    def restore_lists(vms)
      entries = @site.record.vms.slice(*vms.map(&:id)).select { |_, entry| entry.key?('job') }
      update_list(@own.id) { |ids| ids - entries.reject { |_, entry| entry['job'] == @own.id }.keys }
      entries.group_by { |_, entry| entry['job'] }.except(nil).each do |job, own|
        places = own.map { |id, entry| [entry['position'] || Float::INFINITY, id] }.sort
        update_list(job) { |ids| insert_at_places(ids, places) }
      end
    end

    def restore_config(machine)
      former = @site.record.vms[machine.id]['config']
      return if former.nil? || former == read_config(machine)

      @cloud.call('vm.updateconf', machine.id, Cloud.template('BACKUP_CONFIG' => DEFAULTS.merge(former)), Cloud::APPEND)
    end

    private

    def remove_from_user_jobs(vms)
      vms.group_by(&:job).except(nil, NO_JOB, @own.id).each do |job, members|
        update_list(job) { |ids| ids - members.map(&:id) }
      end
    end

    # `places` are pairs of a position and a VM ID, in ascending order.
    def insert_at_places(ids, places)
      places.each { |position, id| ids.insert([position, ids.size].min, id) unless ids.include?(id) }
      ids
    end

    # Omits the defaults, which keeps the record small.
    def read_config(machine)
      DEFAULTS.keys.to_h { |name| [name, machine.text("BACKUPS/BACKUP_CONFIG/#{name}")] }.reject { |name, value| [nil, DEFAULTS[name]].include?(value) }
    end

    def read_mode = @cloud.show('backupjob', @own.id).at_xpath('TEMPLATE/MODE')&.text || DEFAULTS['MODE']

    # Leaving the job ends a VM's chain.
    def change_mode(mode)
      return if mode == read_mode

      listed = @own.listed
      @own.update('BACKUP_VMS' => '', 'MODE' => mode)
      update_list(@own.id) { listed }
    end

    def update_list(id)
      return unless @cloud.exists?('backupjob', id)

      job = VmBackup::Job.new(@cloud, id)
      ids = yield(job.listed)
      job.update('BACKUP_VMS' => ids.join(',')) unless ids == job.listed
    end
  end
end
