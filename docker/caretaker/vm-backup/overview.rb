require 'json'
require 'time'
require_relative 'backups'
require_relative 'datastore'
require_relative 'job'

module VmBackup
  # State of each virtual machine's backups: time of the last one, whether that failed, and why there are none.
  class Overview
    # Number of characters that OpenNebula keeps of a snapshot's name.
    SHORT = 8
    # Stands for an attribute that has no value, since OpenNebula doesn't keep empty ones.
    NONE = '-'.freeze
    # The result of the last trial, which the backup job keeps among its attributes.
    TRIAL = { 'TRIAL_TIME' => :time, 'TRIAL_VM' => :machine, 'TRIAL_BACKUP' => :backup, 'TRIAL_ERROR' => :error }.freeze

    # Overview of the declared backups.
    def self.of(cloud, backups = Backups.of(cloud))
      found = new(cloud, backups)
      raise Problem, 'VM backups are not configured: set vmBackup and run `up`' unless found.declared?

      found
    end

    def initialize(cloud, backups = Backups.of(cloud))
      @cloud, @backups = cloud, backups
      @job = cloud.managed('backupjob').first
      @newest, @durations = @backups.newest, {}
    end

    def declared?
      !@job.nil?
    end

    # A line for each machine, with its newest backup.
    def lines
      (machines + ended + lost).sort_by { |machine| machine[:id] }.map do |machine|
        newest = @newest[machine[:id]]
        format('%<id>6d  %<name>-32s  %<backup>-42s  %<state>s', **machine, name: Machine.label(machine[:name]), backup: newest ? describe(newest) : 'no backup')
      end
    end

    # A line for each backup of a machine, the newest last.
    def backups_of(machine)
      @backups.of_machine(machine).map { |backup| describe(backup) }
    end

    def machines
      failed = @job.xpath("ERROR_VMS/ID | TEMPLATE/#{Job::FAILED_TWICE}").flat_map { |ids| ids.text.split(',') }.map(&:to_i)
      Machine.living(@cloud).map do |machine|
        newest = @newest[machine.id]
        { id: machine.id, name: machine.name, state: machine.state_name, created: machine.created, backup: newest&.time,
          failed: failed.include?(machine.id), left_out: left_out(machine), opted_out: opted_out(machine) }
      end
    end

    # Machines that are gone and have backups.
    def ended
      saved.select(&:done?).map { |machine| { id: machine.id, name: machine.name, state: 'ended', backup: @newest[machine.id].time } }
    end

    # Machines that OpenNebula doesn't know, such as after a restore.
    def lost
      (@newest.keys - saved.map(&:id)).map { |id| { id: id, name: "vm-#{id}", state: 'unknown to OpenNebula', backup: @newest[id].time } }
    end

    def trial
      found = TRIAL.to_h { |name, key| [key, value(name)] }.compact
      return if found.empty?

      found.merge(found.slice(:time, :machine, :backup).transform_values(&:to_i))
    end

    private

    def saved
      @saved ||= Machine.find_all(@cloud, @newest.keys)
    end

    def describe(backup)
      durations = @durations[[backup.datastore, backup.repository]] ||= durations_in(backup)
      seconds = durations[backup.snapshots.last.to_s[0, SHORT]]
      "#{backup.text}  #{Progress.size(backup.megabytes << 20)}#{"  in #{Progress.duration(seconds)}" if seconds}"
    end

    # Seconds that each backup took, by snapshot. restic notes the times from version 0.17 on. A repository that can't be reached must not hide
    # the list of backups.
    def durations_in(backup)
      return {} if backup.datastore.nil?

      Datastore.repository(@cloud, backup.datastore, backup.repository).snapshots.to_h do |snapshot|
        times = snapshot['summary']&.values_at('backup_start', 'backup_end')&.compact&.map { |time| Time.parse(time) }
        [snapshot['id'].to_s[0, SHORT], times && times.size == 2 ? times.last - times.first : nil]
      end
    rescue Problem => e
      warn "warning: the backups in #{backup.repository} are listed from OpenNebula's database only: #{e.message}"
      {}
    end

    def value(name)
      text = @job.at_xpath("TEMPLATE/#{name}")&.text
      text unless ['', NONE].include?(text.to_s)
    end

    def opted_out(machine)
      !machine.opted_out(marked_only: value('MARKED_ONLY') == 'YES', job: @job.at_xpath('ID').text.to_i).nil?
    end

    def left_out(machine)
      return 'by its template' if machine.wish == 'NO' || (machine.wish != 'YES' && value('MARKED_ONLY') == 'YES')

      machine.reason_against
    end
  end
end
