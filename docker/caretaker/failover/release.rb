require_relative '../vm-backup/cold_deployment'
require_relative 'backup_jobs'
require_relative 'entry'
require_relative 'power'
require_relative 'schedule'
require_relative 'site'

module Failover
  # Gives VMs back to their users, for `--cancel` and `--exclude`: with their power state, lock, backup job and scheduled actions.
  # A VM keeps its entry until all of that is done, so a release can be repeated.
  class Release
    def initialize(cloud)
      @cloud = cloud
      @site = Site.new(cloud)
      @record = @site.record
      @jobs = BackupJobs.new(cloud, @site)
      @failures = {}
    end

    # Returns the failures by VM ID.
    def run(ids)
      checked, vms = @site.all.select { |vm| ids.include?(vm.id) && @record.vms.key?(vm.id) }.partition(&:locked_by_check?)
      # Without `off`, a repeated release doesn't take its own start of the VM for a user's.
      @record.update_vms(vms) { |entry, vm| refresh(entry, vm).except('off', 'backup') }
      vms.select(&:lock).each { |vm| @cloud.call('vm.unlock', vm.id) }
      @record.update_vms(vms) { |entry| entry.merge('unlocked' => true) }
      # After an outage, the failover has only locked the VMs, and the recovery pod decides which to restart.
      restore(vms) unless @record.state == FailoverRecord::HELD
      each_vm(vms) { |vm| restore_lock(vm) }
      @record.update_vms(vms) { |entry, vm| entry.except('since') if @failures.key?(vm.id) }
      checked.to_h { |vm| [vm.id, 'it is locked by the consistency check. Run `check`'] }.merge(@failures)
    end

    private

    def refresh(entry, machine)
      Entry.refresh(entry.key?('job') ? @jobs.record(entry, machine) : entry, machine)
    end

    def restore(vms)
      @failures.update(Power.new(@cloud).await_backups(vms.map(&:id)))
      @jobs.restore_lists(vms)
      @failures.update(VmBackup::ColdDeployment.run(@cloud, vms.select(&:boot_disabled?).map(&:id)))
      each_vm(vms) { |vm| @jobs.restore_config(vm) }
      goals = vms.to_h { |vm| [vm.id, Entry.find_goal(@record.vms[vm.id])] }.compact
      vms.select { |vm| goals.key?(vm.id) }.group_by(&:priority).sort.reverse_each do |priority, tier|
        warn "restoring the state of #{tier.size} VMs with priority #{priority}"
        @failures.update(Power.new(@cloud).restore(goals.slice(*tier.map(&:id))))
      end
      each_vm(vms) { |vm| Schedule.resume(@cloud, vm) }
    end

    # Only the lock's owner and administrators can unlock a VM.
    def restore_lock(machine)
      level, owner = @record.vms[machine.id].values_at('lock', 'lockOwner')
      return if level.nil?

      begin
        (owner.to_i.zero? ? @cloud : @cloud.as(owner)).call('vm.lock', machine.id, level, false)
      rescue Cloud::Refusal => e
        raise if e.leaderless? || owner.to_i.zero?

        warn "#{machine} is locked by oneadmin instead of user #{owner}: #{e.message}"
        @cloud.call('vm.lock', machine.id, level, false)
      end
    end

    def each_vm(vms)
      vms.each do |vm|
        yield vm
      rescue Cloud::Refusal => e
        e.leaderless? ? raise : @failures[vm.id] ||= e.message
      end
    end
  end
end
