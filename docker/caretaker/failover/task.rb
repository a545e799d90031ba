require_relative '../runtime/commands'
require_relative '../runtime/lock'
require_relative 'departure'
require_relative 'hold'
require_relative 'leftovers'
require_relative 'plan'
require_relative 'verification'

module Failover
  # The first site's part of a failover. Each command reads one line from stdin: a JSON object with its options, or the notice.
  class Task < Commands
    PORT = 2633
    API_TIMEOUT_SECONDS = 240
    ONED_RESTART_SECONDS = 600

    def initialize(cloud = Cloud.new(Oned.new(port: PORT, timeout: API_TIMEOUT_SECONDS), patience: ONED_RESTART_SECONDS))
      super()
      @cloud = cloud
    end

    command 'plan', 'prints what a planned failover does with each VM'
    def plan
      site = Site.new(@cloud)
      excluded = site.find_ids(options['exclude'].to_a)
      reject_takeover(site.record, excluded)
      plan = Plan.new(@cloud, site, excluded)
      leftovers = Leftovers.new(@cloud, site, plan.moving, has_image_backups: options['hasImageBackups'] == true)
      { state: site.record.state, vms: plan.describe, leftBehind: leftovers.describe(options['accept'].to_a) }
    end

    command 'prepare', 'releases the excluded VMs, and makes the others ready for a backup while they run'
    def prepare
      depart(:prepare)
    end

    command 'stop', 'stops the scheduled work and the VMs that need their last backup'
    def stop
      depart(:stop)
    end

    command 'seal', 'locks the VMs that have their last backup, and prints the others'
    def seal
      exclusively do
        state = FailoverRecord.read(@cloud).state
        raise Problem, 'the failover was canceled. Run it again to start over' unless [FailoverRecord::STOPPING, FailoverRecord::STOPPED].include?(state)

        { pending: Departure.new(@cloud).seal, attempt: FailoverRecord.read(@cloud).attempt }
      end
    end

    command 'verify', 'verifies that the secondary repositories have the last backups'
    def verify
      { failures: Verification.new(@cloud).list_gaps(*options.fetch_values('vmCopy', 'frontEndCopy')) }
    end

    command 'cancel', 'gives each VM back its state, lock, backup job and scheduled actions'
    def cancel
      exclusively do
        record = FailoverRecord.read(@cloud)
        notice = find_notice(record)
        raise Problem, "#{Hold::MESSAGE}. If no VM runs at the second site anymore, add --force" if notice && !options['force']

        { canceled: !record.state.nil?, failures: describe(Departure.new(@cloud).cancel(notice)) }
      end
    end

    command 'notice', "locks all VMs if stdin has a second site's notice that it has taken over"
    def notice
      warn Hold::MESSAGE if Hold.apply(@cloud, $stdin.gets.to_s.chomp)
      nil
    end

    private

    def options
      @options ||= JSON.parse($stdin.gets.to_s)
    rescue JSON::ParserError
      raise Problem, 'stdin has no options. Pass a JSON object on one line, such as {}'
    end

    # The process of a CLI that was killed may still be running.
    def exclusively(&block)
      Lock.take_over('failover', 'stopping an earlier run of the failover', &block)
    end

    # Plans again first, because the cloud may have changed since the operator saw the plan.
    def depart(step)
      exclusively do
        current = plan
        failures = describe(current[:vms].select { |vm| vm[:action] == 'blocked' }.to_h { |vm| vm.values_at(:id, :reason) })
        failures += current[:leftBehind].select { |each| each[:blocking] }.map { |each| "#{each[:text]} would stay behind. Add --accept #{each[:name]}" }
        departure = Departure.new(@cloud)
        excluded = Site.new(@cloud).find_ids(options['exclude'].to_a)
        failures = describe(departure.public_send(step, excluded, hard: options['hard'] == true)) if failures.empty?
        site = Site.new(@cloud)
        { failures: failures, warnings: describe(departure.unreleased), pending: site.pending.map(&:id), needsCopy: site.needs_copy? }
      end
    end

    # Excluding a VM that was handed over starts it, and the second site may have done the same.
    def reject_takeover(record, excluded)
      raise Problem, Hold::MESSAGE if record.notice

      handed_over = excluded.any? { |id| record.vms.dig(id, 'backup') }
      raise Problem, Hold::MESSAGE if handed_over && read_notice(record)
    end

    # The bucket is read now, because the periodic checks may not have seen the notice yet.
    def read_notice(record)
      text = Notice.read(options['vmCopy'].to_h)
      text if Notice.valid?(text) && text != record.dismissed
    end

    def find_notice(record)
      read_notice(record) || record.notice
    rescue Problem => e
      raise Problem, "#{e.message}. If no VM runs at the second site, add --force" unless options['force']

      record.notice
    end

    def describe(failures)
      failures.map { |id, reason| "#{VmBackup::Machine.new(@cloud.show('vm', id))}: #{reason}" }
    end
  end
end
