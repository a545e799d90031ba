require_relative '../agreement/restored'
require_relative '../vm-backup/sign_of_life'
require_relative 'disk_importer'
require_relative 'isolation'
require_relative 'outage'
require_relative 'report'
require_relative 'vm_creator'
require_relative 'vm_starter'

module SiteRestore
  # Carries out a plan. One thread pool copies disks and creates VMs in tier order, while the main thread starts one tier after another.
  class Runner
    include Clock

    # The numbers of VMs that are deployed, and of guests that are probed, at the same time.
    MAX_STARTS = 16
    MAX_PROBES = 32
    PROBE_SECONDS = 2

    def initialize(cloud, plan, scratch, output)
      @cloud = cloud
      @plan = plan
      @request = plan.request
      @requested_at = (@request.started_at || Time.now).to_i
      @report = Report.new(plan, output)
      @importer = DiskImporter.new(cloud, plan, scratch)
      @creator = VmCreator.new(cloud, plan, @request.isolated && Isolation.new(cloud, @request.isolated))
    end

    def run
      outcomes = @plan.vms.map { |entry| build_outcome(entry) }
      pending = outcomes.select { |outcome| outcome.entry.pending? }
      # The notice would keep the first site from repeating its failover.
      notified = @request.site_lost? && !@plan.mixed && @plan.source.notify_first_site
      take_lost_hosts_offline if pending.any?
      # Closing a VM's queue signals that the VM was created or has failed.
      @created = pending.to_h { |outcome| [outcome.entry.id, Queue.new] }
      copying = start_copying(pending)
      pending.group_by { |outcome| outcome.entry.priority }.each { |priority, tier| start_tier(priority, tier) }
      copying.join
      @report.print_result(outcomes, @requested_at, notified)
    end

    private

    def build_outcome(entry)
      marker = entry.restored&.marker || {
        'cloud' => @plan.source.cloud_id, 'vm' => entry.id, 'scope' => @request.isolated.to_s, 'start' => entry.start?, 'backupTime' => entry.backup_time,
        'site' => Marker.site_id, 'since' => entry.earlier_marker&.fetch('since') || @requested_at
      }
      status = { 'skip' => 'skipped', 'blocked' => 'blocked', 'none' => marker['status'] }[entry.action]
      Report::Outcome.new(entry, entry.restored&.id, marker, entry.restored&.summary&.fetch('host'), status, entry.reason)
    end

    # Offline hosts are neither monitored nor fenced. The consistency check after a front-end restore also stops waiting for them.
    def take_lost_hosts_offline
      restored_database = Agreement::Restored.new(@cloud) if Reality.unknown(@cloud)
      @plan.lost_hosts.each do |host|
        @cloud.call('host.status', host.id, HostStatus::OFFLINE) unless host.offline?
        restored_database&.note_off(host.name)
      end
    end

    # VMs that stay off are copied last, because no tier waits for them. VMs with shared disks are copied in turn, so that the newest backup
    # provides each such disk.
    def group_for_copying(pending)
      ordered = pending.partition { |outcome| outcome.entry.start? }.flatten(1)
      groups = ordered.group_by { |outcome| outcome.entry.summary['shared'].to_h.any? ? :shared : outcome.entry.id }
      groups.values.map { |group| group.sort_by { |outcome| [-outcome.entry.backup_time, outcome.entry.id] } }
    end

    def start_copying(pending)
      thread = Thread.new do
        Command.parallel(group_for_copying(pending), at_once: @request.parallel) do |group|
          group.each do |outcome|
            isolate_failure(outcome) { create_vm(outcome) }
            @created.fetch(outcome.entry.id).close
          end
        end
      rescue StandardError => e
        @fatal = e
        raise
      ensure
        @created.each_value(&:close)
      end
      thread.tap { thread.report_on_exception = false }
    end

    def create_vm(outcome)
      entry = outcome.entry
      unless outcome.marker['created']
        @report.print_vm(entry, 'copying')
        import = @importer.import(entry, outcome.marker)
        @report.count_copied(entry.bytes) unless entry.restored
        outcome.marker['copiedAt'] ||= Time.now.to_i
        outcome.marker['shared'] ||= import.shared.map { |pair| pair.join(':') }.join(',') if import.shared.any?
        outcome.id = @creator.create(entry, import, outcome.marker)
        @importer.share(import)
        save(outcome, 'created' => true, **entry.dump_notes)
        (entry.differences | entry.missing).each { |note| @report.print_vm(entry, 'note', note) }
        @report.print_vm(entry, 'copied', "VM #{outcome.id}")
      end
      finish(outcome, 'held') unless entry.start?
    end

    def start_tier(priority, tier)
      tier = tier.select { |outcome| outcome.entry.start? }
      return if tier.empty?

      @report.print_tier(priority, 'starting')
      running = Queue.new
      probing = Thread.new { probe_guests(running) }.tap { |thread| thread.report_on_exception = false }
      Command.parallel(tier, at_once: MAX_STARTS) do |outcome|
        @created.fetch(outcome.entry.id).pop
        raise @fatal if @fatal

        isolate_failure(outcome) { start_vm(outcome, running) } unless outcome.status
      end
      running.close
      probing.join
      @report.print_tier(priority, tier.all? { |outcome| outcome.status == 'failed' } ? 'failed' : 'ready')
    end

    def start_vm(outcome, running)
      outcome.marker['startedAt'] = Time.now.to_i if outcome.entry.host
      @report.print_vm(outcome.entry, 'starting')
      outcome.host = VmStarter.new(@cloud).start(outcome.entry, outcome.id, outcome.marker['oned']) { |oned| save(outcome, 'oned' => oned) }
      return finish(outcome, 'running') unless outcome.entry.summary['responds']

      @report.print_vm(outcome.entry, 'running', "on #{outcome.host}")
      running << [outcome, now + @request.tier_timeout]
    end

    # Probes all running guests in rounds, so that the timeouts of silent guests overlap. `running` has pairs of an outcome and its deadline.
    def probe_guests(running)
      waiting = []
      loop do
        waiting << (running.pop || break) if waiting.empty?
        waiting << running.pop until running.empty?
        Command.parallel(waiting, at_once: MAX_PROBES) { |outcome, deadline| isolate_failure(outcome) { probe_guest(outcome, deadline) } }
        waiting.reject! { |outcome, _| outcome.status }
        sleep PROBE_SECONDS if waiting.any?
      end
    end

    def probe_guest(outcome, deadline)
      silence = find_silence_reason(outcome.id) or return finish(outcome, 'responding')
      finish(outcome, 'unresponsive', silence) if now > deadline
    end

    # Returns nil if the guest responds. A host without `ping` is no failure yet, because the guest agent may still start.
    def find_silence_reason(id)
      "it answered neither its guest agent nor an IPv6 ping within #{@request.tier_timeout} s" unless VmBackup::SignOfLife.new(@cloud, id).ask
    rescue Problem => e
      raise if Outage.cause_of?(e)

      e.message
    end

    def finish(outcome, status, reason = nil)
      save(outcome, 'status' => status, 'readyAt' => (Time.now.to_i if %w[responding running].include?(status)))
      # A locked VM can't be updated, so the lock comes last.
      lock = outcome.entry.summary['lock'] unless @request.isolated
      @cloud.call('vm.lock', outcome.id, lock, false) if lock
      outcome.status = status
      outcome.reason = reason
      @report.print_vm(outcome.entry, status, reason)
    end

    def save(outcome, fields)
      @cloud.update('vm', outcome.id, Marker.encode(outcome.id, outcome.marker.update(fields)))
    end

    # Records a VM's failure, so that the other VMs continue.
    def isolate_failure(outcome)
      yield
    rescue StandardError => e
      raise if Outage.cause_of?(e) || e.is_a?(Errno::EPIPE)

      outcome.status = 'failed'
      outcome.reason = e.is_a?(Problem) ? e.message : "#{e.class}: #{e.message} (#{e.backtrace.first})"
      @report.print_vm(outcome.entry, 'failed', outcome.reason)
    end
  end
end
