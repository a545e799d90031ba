require 'securerandom'
require_relative '../vm-backup/cold_deployment'
require_relative '../vm-backup/round'
require_relative 'release'

module Failover
  # The steps of a planned failover at the site that it leaves. Each step records a VM's state before changing it, so every step can be repeated.
  class Departure
    # Why an excluded VM isn't as it was, by VM ID. That doesn't hold up the other VMs.
    attr_reader :unreleased

    def initialize(cloud)
      @cloud = cloud
      @power = Power.new(cloud)
      @unreleased = {}
    end

    # Makes every VM ready for a backup, and stops none that is running. Returns the failures by VM ID.
    def prepare(excluded, hard:)
      without_backups { take_vms(excluded, hard) }
    end

    # Also shuts down the VMs that need their last backup, lowest priority first. Returns the failures by VM ID.
    def stop(excluded, hard:)
      without_backups do
        failures = take_vms(excluded, hard)
        # A tier that fails keeps the higher tiers running, because its guests may still depend on them.
        Site.new(@cloud).pending.group_by(&:priority).sort.each do |priority, tier|
          failures = power_off(tier.map(&:id)) { |vms| shut_down(vms, "with priority #{priority}", hard) } if failures.empty?
        end
        failures
      end
    end

    # Locks the VMs that have their last backup. Returns the IDs of the other VMs, which were created, started or changed meanwhile.
    def seal
      site = Site.new(@cloud)
      lock(site.record, site.vms - site.pending)
      site = Site.new(@cloud)
      return site.pending.map(&:id) if site.pending.any?

      BackupJobs.new(@cloud, site).restore_settings
      record = site.record
      vms = site.vms.to_h { |vm| [vm.id, record.vms[vm.id].merge('backup' => site.find_last_backup(vm).time)] }.merge(record.vms.slice(*record.excluded))
      record.update(state: FailoverRecord::STOPPED, vms: vms, attempt: choose_attempt(record, vms))
      []
    end

    # Undoes a failover. Returns the failures by VM ID, and stays in the state CANCELING if there are any.
    def cancel(dismissed)
      site = Site.new(@cloud)
      site.record.update(state: FailoverRecord::CANCELING, excluded: nil) unless [nil, FailoverRecord::HELD].include?(site.record.state)
      @cloud.call('backupjob.cancel', site.job_id) if site.record.vms.any? && !VmBackup::Job.new(@cloud, site.job_id).idle?
      without_backups do
        BackupJobs.new(@cloud, Site.new(@cloud)).restore_settings
        failures = Release.new(@cloud).run(site.record.vms.keys)
        record = FailoverRecord.read(@cloud)
        notices = { notice: nil, dismissed: dismissed || record.dismissed }
        failures.empty? ? record.replace(**notices) : record.update(**notices)
        failures
      end
    end

    private

    # A restore test takes its locks in the same order.
    def without_backups(&block)
      Lock.hold('vm-backup-trial', 'waiting for the VM restore test to finish') { VmBackup::Round.alone(&block) }
    end

    def take_vms(excluded, hard)
      site = Site.new(@cloud)
      record = site.record
      record.update(state: FailoverRecord::STOPPING, excluded: record.excluded | excluded) unless already_stopped?(site, excluded)
      @unreleased = Release.new(@cloud).run(record.excluded) if record.excluded.any? { |id| record.vms.key?(id) }
      site = Site.new(@cloud)
      unlock(site) if site.pending.any?
      deploy(site.pending.select { |vm| needs_deployment?(vm) }, hard)
    end

    def already_stopped?(site, excluded)
      newly_excluded = excluded - site.record.excluded
      site.record.state == FailoverRecord::STOPPED && site.pending.empty? && newly_excluded.empty?
    end

    # oned backs up only VMs that are running or powered off. A disabled boot marks an unfinished deployment.
    def needs_deployment?(machine)
      deployed = machine.active? || machine.off?
      !deployed || machine.boot_disabled?
    end

    # A run that has changed nothing keeps the attempt's ID, so that a second site that has restored this attempt can go on.
    def choose_attempt(record, vms)
      return record.attempt if record.attempt && vms == record.vms

      "#{Time.now.utc.strftime('%Y%m%dT%H%M%SZ')}-#{SecureRandom.hex(2)}"
    end

    # oned refuses to back up a locked VM.
    def unlock(site)
      jobs = BackupJobs.new(@cloud, site)
      site.record.update_vms(site.pending) { |entry, vm| { 'since' => Time.now.to_i, **jobs.record(Entry.refresh(entry, vm), vm) } }
      site.pending.select(&:lock).each { |vm| @cloud.call('vm.unlock', vm.id) }
      site.record.update_vms(site.pending) { |entry| entry.merge('unlocked' => true) }
      jobs.take(site.pending)
    end

    def lock(record, vms)
      record.update_vms(vms) { |entry, vm| Entry.record_power(entry, vm).except('unlocked') }
      Schedule.pause(@cloud, vms.map(&:id))
      vms.reject(&:sealed?).each { |vm| @cloud.call('vm.lock', vm.id, Vm::LOCK_LEVEL, false) }
    end

    def deploy(idle, hard)
      power_off(idle.map(&:id)) do |vms|
        saved, cold = vms.partition(&:saved?)
        warn "deploying #{cold.size} VMs without booting them" if cold.any?
        failures = VmBackup::ColdDeployment.run(@cloud, cold.map(&:id))
        failures.any? ? failures : shut_down(saved, 'that were suspended or stopped', hard)
      end
    end

    def shut_down(vms, description, hard)
      ids = vms.reject(&:off?).map(&:id)
      return {} if ids.empty?

      warn "shutting down #{ids.size} VMs #{description}"
      @power.stop(ids, hard: hard)
    end

    # Yields the VMs as they are now, and records their power state before and after.
    def power_off(ids)
      return {} if ids.empty?

      vms = record_power(ids)
      Schedule.pause(@cloud, ids)
      failures = yield(vms)
      record_power(ids)
      failures
    end

    # A VM that was created since `unlock` has no entry yet, and is left to the next round.
    def record_power(ids)
      record = FailoverRecord.read(@cloud)
      wanted = record.vms.slice(*ids)
      vms = Vm.living(@cloud).select { |vm| wanted.key?(vm.id) }
      record.update_vms(vms) { |entry, vm| Entry.record_power(entry, vm) }
      vms
    end
  end
end
