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
      recorded = @site.all.select { |vm| ids.include?(vm.id) && @record.vms.key?(vm.id) }
      blocked, vms = recorded.partition(&:locked_by_check?)
      unlock(vms)
      # After an outage, the failover has only locked the VMs, and the recovery pod decides which to restart.
      restore(vms) unless @record.state == FailoverRecord::HELD
      each_vm(vms) { |vm| restore_lock(vm) }
      delete_finished_entries(vms)
      blocked.to_h { |vm| [vm.id, 'it is locked by the consistency check. Run `check`'] }.merge(@failures)
    end

    private

    def unlock(vms)
      # Without `off`, a repeated release doesn't take its own start of the VM for a user's.
      @record.update_vms(vms) { |entry, vm| refresh(entry, vm).except('off', 'backup') }
      vms.select(&:lock).each { |vm| @cloud.call('vm.unlock', vm.id) }
      @record.update_vms(vms) { |entry| entry.merge('unlocked' => true) }
    end

    def refresh(entry, machine)
      entry = @jobs.record(entry, machine) if entry.key?('job')
      Entry.refresh(entry, machine)
    end

    def restore(vms)
      @failures.update(Power.new(@cloud).await_backups(vms.map(&:id)))
      @jobs.restore_lists(vms)
      @failures.update(VmBackup::ColdDeployment.run(@cloud, vms.select(&:boot_disabled?).map(&:id)))
      each_vm(vms) { |vm| @jobs.restore_config(vm) }
      restore_power(vms)
      each_vm(vms) { |vm| Schedule.resume(@cloud, vm) }
    end

    # The highest priority goes first.
    def restore_power(vms)
      goals = vms.to_h { |vm| [vm.id, Entry.find_goal(@record.vms[vm.id])] }.compact
      tiers = vms.select { |vm| goals.key?(vm.id) }.group_by(&:priority)
      tiers.sort.reverse_each do |priority, tier|
        warn "restoring the state of #{tier.size} VMs with priority #{priority}"
        @failures.update(Power.new(@cloud).restore(goals.slice(*tier.map(&:id))))
      end
    end

    # Only the lock's owner and administrators can unlock a VM.
    def restore_lock(machine)
      level, owner = @record.vms[machine.id].values_at('lock', 'lockOwner')
      return if level.nil?

      if owner.to_i.zero?
        lock_as_oneadmin(machine, level)
      else
        lock_as_user(machine, level, owner)
      end
    end

    def lock_as_oneadmin(machine, level)
      @cloud.call('vm.lock', machine.id, level, false)
    end

    def lock_as_user(machine, level, user)
      @cloud.as(user).call('vm.lock', machine.id, level, false)
    rescue Cloud::Refusal => e
      raise if e.leaderless?

      warn "#{machine} is locked by oneadmin instead of user #{user}: #{e.message}"
      lock_as_oneadmin(machine, level)
    end

    # The record deletes an entry for which the block returns nil. A VM that has failed keeps its entry for the next release.
    def delete_finished_entries(vms)
      @record.update_vms(vms) do |entry, vm|
        released = !@failures.key?(vm.id)
        released ? nil : entry.except('since')
      end
    end

    # Records each VM's first failure, and continues with the other VMs.
    def each_vm(vms)
      vms.each do |vm|
        yield vm
      rescue Cloud::Refusal => e
        raise if e.leaderless?

        @failures[vm.id] ||= e.message
      end
    end
  end
end
