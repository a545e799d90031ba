require_relative '../runtime/lock'
require_relative '../site-restore/marker'
require_relative 'ceph_snapshots'
require_relative 'checkpoints'
require_relative 'cold_deployment'
require_relative 'foreign_jobs'
require_relative 'job'
require_relative 'old_backups'
require_relative 'nvram'
require_relative 'overlays'
require_relative 'preconditions'
require_relative 'quotas'
require_relative 'watch'

module VmBackup
  # One run of the backup job, with the present machines. The front-end looks after the repositories itself: it removes the
  # remains of killed processes, and deletes old backups once all new ones are made.
  class Round
    # Before a second try: a machine that was just migrated or started can't be backed up.
    PAUSE = 60
    # Time when this front-end started the job. Another front-end, or a restarted one, doesn't hear of its end.
    STARTED = '/run/one/vm-backup-started'.freeze
    # Written when oned starts.
    ONED = '/var/lib/one/.opennebula-kubernetes/lock'.freeze

    # libvirt and qemu-nbd name one of these if the record of changed blocks is unusable, as it is after QEMU was killed.
    BROKEN_BITMAP = /bitmap|checkpoint/i.freeze

    # Runs the block while nothing else makes, deletes or checks backups of virtual machines.
    def self.alone(&block)
      Lock.hold('vm-backup', 'waiting for another VM backup operation to finish', &block)
    end

    def initialize(cloud, plan, job, datastore)
      @cloud, @plan, @job, @datastore = cloud, plan, job, datastore
      @former, @resting, @unsafe = {}, [], {}
      @watch = Watch.new(cloud, job, plan.timeout)
    end

    # Failures, by machine or repository. SINCE is when the Job beside the front-end began: if its connection broke, its
    # work goes on.
    def run(since)
      Round.alone do
        puts 'the backup job is still running: waiting for it to finish' unless @job.idle?
        # One from the future is from a time when the clock was wrong.
        began = @job.started.between?(since, Time.now.to_i + Backups::SKEW)
        @watch.await(lost(began))
        failures = recall_failures if began && @job.listed.empty?
        failures ||= (began || back_up ? finish : {}).merge(@unsafe)
        release
        failures.merge(old_backups(failures.any?))
      end
    end

    private

    # A machine that leaves the job would lose its chain.
    def release
      @job.release unless @job.increments?
    end

    # The process that began this round has finished it.
    def recall_failures
      Machine.find_all(@cloud, @job.failed_twice).to_h { |machine| [machine.to_s, "search the oned log for [VM #{machine.id}]"] }
    end

    # True if there was anything to do.
    def back_up
      machines = possible
      if machines.empty?
        puts 'there are no VMs to back up'
        return false
      end
      RepositoryUsers.new(@cloud, Datastore.repository(@cloud, @datastore, @job.repository)).await_end(only_exclusive: true)
      puts "backing up #{machines.size} VMs"
      @former = machines.to_h { |machine| [machine.id, machine.error] }
      start(machines)
      @watch.await
      true
    end

    def start(machines)
      # OpenNebula never gives up a chain by itself. Whatever made an increment fail twice, a full backup doesn't depend on the chain.
      failed_twice = @job.failed_twice
      spoiled = spoiled(machines) | machines.select { |machine| machine.chain? && failed_twice.include?(machine.id) }
      spoiled.each { |machine| puts "#{machine} gets a full backup, because its last incremental backup failed" }
      chains = new_chains(machines)
      Checkpoints.remove(spoiled | failed_before_new_chain(machines, chains['RESET'] == 'YES')) if @job.increments?
      @job.list(machines + @resting - spoiled) unless spoiled.empty?
      @job.list(machines + @resting, 'ERROR' => '', Job::RELEASED => '', **chains)
      @job.start
      File.write(STARTED, @job.started)
    end

    # Machines whose last backup failed, and whose next one is a full backup.
    def failed_before_new_chain(machines, reset)
      ids = @job.failed
      machines.select { |machine| ids.include?(machine.id) && (reset || !machine.chain?) }
    end

    # Machines whose backup goes on for OpenNebula, though the process that made it is gone.
    def lost(began)
      restarted = File.exist?(ONED) && File.mtime(ONED).to_i > @job.started
      elsewhere = began && !(File.exist?(STARTED) && File.read(STARTED).to_i == @job.started)
      restarted || elsewhere ? @job.active : []
    end

    def possible
      machines, quotas, doubt = wanted, Quotas.new(@cloud, @datastore), Reality.unknown(@cloud)
      reasons = machines.to_h { |machine| [machine, machine.obstacle || quotas.obstacle(machine) || ("may be running on another host, because #{doubt}" if doubt && machine.off?)] }.compact
      reasons.each { |machine, reason| puts "#{machine} can't be backed up: it #{reason}" }
      @resting = reasons.keys.select(&:chain?)
      # A check locks machines whose disks aren't merged, and unlocks them when they are.
      Overlays.merge(reasons.keys.select(&:running?))
      allowed = machines - reasons.keys
      leave_out(allowed, Preconditions.find_failures(@cloud, allowed, increments: @job.increments?)).tap { |ready| Nvram.note(@cloud, ready) }
    end

    # The VMs that haven't opted out, except those with these IDs.
    def wanted(skipped = [])
      former = @job.members
      deploy_restored(ForeignJobs.new(@cloud).release(Machine.living(@cloud))).reject do |machine|
        next true if skipped.include?(machine.id)

        reason = machine.opted_out(marked_only: @plan.marked_only?, job: @job.id)
        # Somebody may have done that who shouldn't, and a machine without backups raises no alert then.
        puts "#{machine} is no longer backed up: #{reason}" if reason && former.include?(machine.id)
        reason
      end
    end

    # A site restore leaves the VMs that were off on hold, where they would never get a backup at this site. Returns the VMs as they are afterwards.
    def deploy_restored(machines)
      held = machines.select { |machine| machine.boot_disabled? || held_by_restore?(machine) }.reject(&:lock)
      return machines if held.empty? || Reality.unknown(@cloud)

      puts "deploying #{held.size} restored VMs without booting them, because OpenNebula can't back up a VM on hold"
      leave_out(held, ColdDeployment.run(@cloud, held.map(&:id)))
      Machine.living(@cloud)
    end

    def held_by_restore?(machine)
      return false unless machine.state == MachineState::HOLD && !machine.opted_out(marked_only: @plan.marked_only?, job: @job.id)

      marker = SiteRestore::Marker.decode(machine.id, machine.text("USER_TEMPLATE/#{SiteRestore::Marker::ATTRIBUTE}")).to_h
      marker['status'] == 'held' && [nil, SiteRestore::Marker.site_id].include?(marker['site'])
    end

    # Those whose disks are whole, and stay so.
    def safe(machines)
      leave_out(machines, Overlays.merge(machines))
    end

    def leave_out(machines, reasons)
      unsafe, safe = machines.partition { |machine| reasons.key?(machine.id) }
      unsafe.each { |machine| @unsafe[machine.to_s] = reasons[machine.id] }
      safe
    end

    # A failed backup has deleted the snapshot that the next increment needs, where OpenNebula 7.4 has snapshots for that.
    def spoiled(machines)
      machines.select { |machine| machine.chain? && machine.snapshots? && @job.failed.include?(machine.id) }
    end

    # OpenNebula would shorten a chain while others are backed up. So all begin a new one when the longest has enough backups, and
    # the former goes when it isn't needed any more. A chain also stays where it began, so another place needs new ones.
    def new_chains(machines)
      return {} unless @job.increments?

      own = BackupImage.all(@cloud).select { |image| image.job == @job.id }.group_by(&:machine).slice(*machines.map(&:id))
      chains = own.values.map { |all| all.max_by(&:id) }
      Job.reset(@job.reset_requested? || chains.any? { |chain| complete?(chain) || chain.datastore != @datastore })
    end

    def complete?(chain)
      chain.size >= @plan.keep_last
    end

    # Failures in spite of a second try.
    def finish
      try_again unless failed.empty?
      @job.failed_twice = failed
      safe(Machine.living(@cloud).select { |machine| machine.job == @job.id && machine.running? })
      result
    end

    def failed
      @job.failed - @resting.map(&:id)
    end

    def try_again
      puts "#{failed.size} backups failed: retrying them once"
      sleep PAUSE
      ids = failed
      machines = Machine.living(@cloud).select { |machine| ids.include?(machine.id) }
      CephSnapshots.remove(machines)
      return retry_failed unless @job.increments? && (spoiled(machines).any? || broken_bitmap?(machines))

      puts 'an incremental backup chain is broken: the retry makes full backups'
      Checkpoints.remove(machines)
      @job.with_reset { retry_failed }
    end

    def retry_failed
      @job.retry
      @watch.await
    end

    def broken_bitmap?(machines)
      errors = machines.reject { |machine| machine.error == @former[machine.id] }.map(&:error)
      [@job.error, *errors].compact.any?(BROKEN_BITMAP)
    end

    def result
      refusal = @job.error
      (failed | @watch.ended.keys - @job.done).to_h do |id|
        machine = Machine.new(@cloud.show('vm', id))
        # OpenNebula keeps an error until the next one.
        error = Cloud.reason(machine.error) if machine.error != @former[id]
        reason = @watch.ended[id] || error || refusal || "search the oned log for [VM #{id}]"
        [machine.to_s, [reason, machine.advice].compact.join('; ')]
      end
    end

    def old_backups(unfinished)
      places = unfinished ? [[@datastore, @job.repository]] : []
      OldBackups.new(@cloud, keep: @plan.keep_last, jobs: Job.numbers(@cloud), datastore: @datastore, terminated_days: @plan.terminated_days).delete(places)
    end
  end
end
