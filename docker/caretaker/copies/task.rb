require_relative '../runtime/commands'
require_relative '../vm-backup/plan'
require_relative 'front_end_copies'
require_relative 'machine_copies'
require_relative 'object_lock'

module Copies
  # Brings the second copy of backups up to date.
  class Task < Commands
    # Seconds between two runs that free space, since these take a while.
    PRUNED = 7 * 86_400

    def self.start(words)
      Role.run { finish(new.call(*words)) }
    end

    command 'copy SETTINGS LAST [BACKUPS]', 'updates a secondary repository, or only verifies that replication works if OPENNEBULA_TASK is "check"'
    # These are files with the settings, the last result, and for virtual machines the backups that OpenNebula knows.
    def copy(settings, last, backups = nil)
      @settings, @last, saved = [settings, last, backups].map { |file| file && JSON.parse(File.read(file)) }
      @cloud, @backups = saved&.values_at('cloud', 'backups')
      @days = @settings.fetch('days')
      @scratch = ENV.fetch('TMPDIR')
      # Large files make fewer requests.
      ENV['RESTIC_PACK_SIZE'] = '32'
      store = Restic::Store.of(@settings.fetch('copy'), @scratch, 'copy')
      @place = store.location
      password, former = @settings.values_at('password', 'former')
      repository = Restic::Repository.new(store, password, patience: Restic::Repository::PATIENCE)
      site = ENV.fetch('OPENNEBULA_SECOND_SITE', '')[/\h+/]
      @copy = Copy.new(repository, (ObjectLock.new(store.bucket, @days) if @settings.fetch('locked')), @days, @cloud, site: site)
      @copy.open(former, (@last['time'] || @last['pruned'] if @last['place'] == @place))
      bring_up_to_date(@backups ? VmBackup::Plan.derive_password(password) : password) unless ENV['OPENNEBULA_TASK'] == 'check'
    end

    private

    def carry_out(*)
      super
    rescue *Restic::Bucket::ERRORS => e
      raise Problem, "the bucket can't be used: #{Restic::Bucket.reason(e)}"
    end

    def bring_up_to_date(password)
      @copy.reject_first_site
      copies = @backups ? MachineCopies.new(@copy, @backups, @days, @cloud) : FrontEndCopies.new(@copy, @settings.fetch('host'))
      failures = Restic::Store.of(@settings.fetch('first'), @scratch, 'first').read do |first|
        copies.run(->(folder = nil) { Restic::Repository.new(first, password, folder) })
      end
      result = finish
      result[:time] = text(copies.time) if failures.empty?
      puts JSON.generate(result)
      raise Problem, failures.join('; ') unless failures.empty?

      nil
    end

    def finish
      pruned = @last['pruned'] && Time.parse(@last['pruned'])
      # The first run has nothing to free.
      @copy.prune if pruned && pruned < Time.now - PRUNED
      pruned = Time.now if pruned.nil? || pruned < Time.now - PRUNED
      ending = @copy.keep(last_locked)
      { pruned: text(pruned), days: @days, place: @place, lockedUntil: ending && text(ending) }.compact
    end

    # Time when the last run looked for files to lock. If `days` has changed, all files need another lock. So they do in another place: it may
    # have copies from an earlier time.
    def last_locked
      ending, days, place = @last.values_at('lockedUntil', 'days', 'place')
      Time.parse(ending) - days * Copy::DAY if ending && days == @days && place == @place
    end

    def text(time)
      time.utc.iso8601
    end
  end
end
