require 'set'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'
require_relative 'attempt'
require_relative 'backups'
require_relative 'datastore'
require_relative 'expiry'
require_relative 'repository_users'
require_relative 'reserve'
require_relative 'saved_machine'

module VmBackup
  # Deletes surplus backups. This happens while no backup is made, since restic needs the repository alone for it. All
  # surplus backups of a repository go together, since restic looks at everything in it each time.
  class OldBackups
    include Clock

    # Seconds for OpenNebula to delete an image whose data is gone already.
    PATIENCE = 600
    FAILURE = "restic can't delete them".freeze

    # KEEP is the number of backups that stay for each machine. JOBS are our jobs' numbers: backups of users' own jobs
    # stay. So do those in another datastore than this one, if it is given: there, backups went formerly.
    def initialize(cloud, keep:, jobs:, datastore: nil, terminated_days: nil)
      @cloud, @keep, @jobs, @datastore = cloud, keep, jobs, datastore
      @expiry = Expiry.new(cloud, terminated_days) if terminated_days
    end

    # Reasons why backups can't be deleted, by repository. Repositories in USED, as datastore and repository, are tidied up in
    # any case: a backup that was cut off has left data there.
    def delete(used = [])
      doubt = Reality.unknown(@cloud)
      return puts("old backups are kept because #{doubt}") || {} if doubt

      @expiry&.record_terminations(images)
      kept, old = surplus(images).partition { |image| needed?(image) }
      puts "old backups are kept because they are locked or being restored: images #{kept.map(&:id).join(', ')}" unless kept.empty?
      (old.map(&:place) | used).filter_map do |place|
        clean(place)
        nil
      rescue Problem => e
        ["old backups in #{place.last} of datastore #{place.first}", e.message]
      end.to_h
    end

    # Images older than the newest ones of each machine, and images that OpenNebula couldn't delete before. A chain goes
    # as a whole.
    def surplus(images)
      broken, good = images.partition(&:half_deleted?)
      old = good.group_by(&:machine).values.flat_map { |all| older(all) } | @expiry&.select_expired(good).to_a
      broken + old.select { |image| [nil, image.datastore].include?(@datastore) }
    end

    private

    # OpenNebula's numbers say which is newer. The clock may have been wrong when one was made, and then the others would go.
    def older(images)
      newer = 0
      images.sort_by { |image| -image.id }.select do |image|
        newer += image.size
        newer - image.size >= @keep
      end
    end

    def images
      places = @cloud.managed('datastore').map { |one| one.at_xpath('ID').text.to_i }
      BackupImage.all(@cloud).select { |image| places.include?(image.datastore) && @jobs.include?(image.job) }
    end

    def needed?(image)
      image.locked? || Attempt.in_use.include?(image.id)
    end

    # Others may have used the repository for long, so this looks again at what is old.
    def clean(place)
      repository = Datastore.repository(@cloud, *place)
      RepositoryUsers.new(@cloud, repository).await_end
      all, @stored = images, {}
      old = surplus(all)
      wanted = old.select { |image| image.place == place && !needed?(image) }
      losers = wanted.reject(&:half_deleted?).to_set(&:machine)
      lacking = (all - old).select { |image| losers.include?(image.machine) && !stored?(image) }
      # Without a `prune`, restic may still have what somebody has deleted.
      FinalStep.take("the deletion of old backups in repository #{repository}", ours: FinalStep::FINE, still_so: FinalStep::FINE,
                                                                                     memory: -> { Reality.unknown(@cloud) }, way_back: -> { missing(lacking) }) do
        forget(repository, wanted, all - wanted)
        drop_all(wanted)
      end
    end

    # True if a backup is in its repository.
    def stored?(image)
      there = @stored[image.place] ||= Datastore.repository(@cloud, *image.place).snapshots.to_set { |one| one['id'][0, 8] }
      image.snapshots.all? { |snapshot| there.include?(snapshot) }
    end

    def missing(images)
      return if images.empty?

      "the newer backups of VM #{images.map(&:machine).uniq.sort.join(', ')} are missing from their repository: " \
        'check whether they were deleted'
    end

    def drop_all(images)
      failures = images.filter_map { |image| drop(image) }
      puts "deleted #{images.size - failures.size} old backups" if images.size > failures.size
      raise Problem, failures.join('; ') unless failures.empty?
    end

    def forget(repository, images, kept)
      names, known = [images, images + kept].map { |some| some.flat_map(&:snapshots).to_set }
      all, kept, @repository, @shared = repository.snapshots, kept.group_by(&:machine), repository, false
      @hosts = all.select { |one| known.include?(one['id'][0, 8]) }.to_set { |one| one['hostname'] }
      old = all.select { |one| names.include?(one['id'][0, 8]) || lost?(one, kept) }.map { |one| one['id'] }
      Reserve.use do |full|
        old.each_slice(Restic::Repository::NAMES) { |some| repository.must(FAILURE, 'forget', *some) }
        # It would write data anew to free all of the space.
        repository.must(FAILURE, 'prune', *(%w[--max-repack-size 0] if full))
      end
    end

    # A snapshot that OpenNebula has no image for, since it was cut off at the end of a backup. It counts like any other backup.
    # KEPT has the images by the number of their machine.
    def lost?(snapshot, kept)
      machine = snapshot['tags'].to_a.filter_map { |tag| tag[/\Aone-(\d+)\z/, 1] }.first&.to_i
      own = kept.fetch(machine, [])
      return false if machine.nil? || own.empty? || own.any? { |image| image.snapshots.include?(snapshot['id'][0, 8]) }

      # An image of the future is from a time when the clock was wrong.
      newer = own.select { |image| image.time.between?(Time.parse(snapshot['time']).to_i + 1, Time.now.to_i + Backups::SKEW) && stored?(image) }
      newer.sum(&:size) >= @keep && ours?(snapshot, machine)
    end

    # Another front-end may have used the same repository, or still use it, for machines with the same numbers. Its hosts may have the same names
    # too, and then only the description in the backup tells them apart. To read those of all would take long.
    def ours?(snapshot, machine)
      created = Machine.new(@cloud.show('vm', machine)).created
      return false if @shared || !@hosts.include?(snapshot['hostname']) || Time.parse(snapshot['time']).to_i < created

      @shared = SavedMachine.new(@repository, [snapshot['id']]).description.at_xpath('STIME')&.text.to_i != created
      !@shared
    rescue Problem => e
      # `onedb purge-done` has deleted its record, or the backup can't be read.
      puts "snapshot #{snapshot['id'][0, 8]} is kept because its origin can't be verified: #{e.message}"
      false
    end

    # Deletes an image and waits until it is gone: OpenNebula asks restic for each, so they go one after the other. Returns the reason if it
    # stays. One of a user must not hold up the others, whose data is gone already.
    def drop(image)
      @cloud.call('image.delete', image.id, true)
      gone = within(PATIENCE, every: 2) { !@cloud.exists?('image', image.id) }
      "OpenNebula didn't delete image #{image.id}: see the oned log for the reason" unless gone
    rescue Cloud::Refusal => e
      e.message
    end
  end
end
