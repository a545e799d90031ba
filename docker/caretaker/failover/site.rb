require_relative '../runtime/failover_record'
require_relative '../runtime/second_site'
require_relative '../vm-backup/backups'
require_relative 'vm'

module Failover
  # The VMs of this site and their backups at one time, as a planned failover sees them.
  class Site
    # `all` has the VMs that stay too, and `datastore` is the ID of the backups' datastore.
    attr_reader :record, :job_id, :datastore, :all

    def initialize(cloud)
      @cloud = cloud
      @record = FailoverRecord.read(cloud)
      job = cloud.managed('backupjob').first or raise Problem, 'VM backups are not configured. Set vmBackup and vmBackup.copy, and run `up`'
      @job_id = job.at_xpath('ID').text.to_i
      @datastore = job.at_xpath('TEMPLATE/DATASTORE_ID').text.to_i
      @all = Vm.living(cloud).reject(&:temporary?)
      @other_hosts = cloud.list('host').select { |host| SecondSite.marked?(host) }.map { |host| host.at_xpath('NAME').text }
    end

    # The VMs that move. An earlier failover can have left records on another site's hosts.
    def vms
      @vms ||= @all.reject { |vm| elsewhere?(vm) || record.excluded.include?(vm.id) }
    end

    def elsewhere?(machine)
      @other_hosts.include?(machine.host)
    end

    # The VMs that still need their last backup.
    def pending
      @pending ||= vms.reject { |vm| find_last_backup(vm) }
    end

    # The VMs that the failover has taken on, and that oned can back up now.
    def list_ready
      return [] unless record.state == FailoverRecord::STOPPING

      taken = pending.select { |vm| record.vms.dig(vm.id, 'since') }
      taken.select { |vm| vm.off? || vm.running? }
    end

    # Returns true if the running VMs should be backed up and replicated before they stop. Once the downtime has begun, only a first backup is worth it.
    def needs_copy?
      running = pending.select(&:active?)
      has_begun = vms.any? { |vm| vm.off? && record.vms.dig(vm.id, 'running') && record.vms.dig(vm.id, 'state') == MachineState::ACTIVE }
      running.any? { |vm| !has_begun || find_backup(vm).nil? }
    end

    # Returns nil unless the VM is off and has a backup of its present disks from this failover.
    def find_last_backup(machine)
      backup = find_backup(machine)
      backup if machine.unchanged_since?(backup)
    end

    # Returns the IDs for a list of IDs and names.
    def find_ids(names)
      names.flat_map do |given|
        found = @all.select { |vm| SiteRestore::VmSummary.listed?([given], vm.id, vm.name) }
        raise Problem, "--exclude #{given} matches #{found.size} VMs. Specify an ID from `onevm list`" unless found.one?

        found.first.id
      end
    end

    private

    def find_backup(machine)
      @newest ||= VmBackup::Backups.new(VmBackup::BackupImage.all(@cloud).flat_map(&:backups).select { |backup| backup.datastore == @datastore }).newest
      since = record.vms.dig(machine.id, 'since')
      backup = @newest[machine.id]
      return unless since && backup

      backup if backup.time >= since
    end
  end
end
