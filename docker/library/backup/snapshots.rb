require 'set'
require 'time'
require_relative '../restic/repository'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'
require_relative 'gaps'
require_relative 'writers'

module Backup
  # Backups of this front-end, in a repository that others may use too. Each kind has a tag: "front-end", or "datastores" for images.
  class Snapshots
    # A backup of images has a tag for each file that it lacks.
    LACKS = 'lacks-'.freeze
    # Seconds by which two clocks may differ.
    SKEW = 3600

    # True if a backup has all files.
    def self.whole?(snapshot)
      snapshot['tags'].to_a.none? { |tag| tag.start_with?(LACKS) }
    end

    # How restic is told of one file.
    def self.pattern(file)
      "/#{file.gsub(/[*?\[\\]/) { |sign| "\\#{sign}" }}"
    end

    def initialize(repository, host)
      @repository, @host = repository, host
    end

    # Tag with the cloud of the newest backup; empty before the first one.
    def cloud
      (all('front-end').last || {})['tags'].to_a.find { |tag| tag.start_with?('cloud-') }.to_s
    end

    # Two clouds with one name would delete each other's backups.
    def refuse_other(cloud, found = self.cloud)
      return if ['', "cloud-#{cloud}"].include?(found)

      raise Problem, "repository #{@repository} contains backups of another front-end under the name #{@host}. Set a unique backup.host for this front-end. " \
                     'If this is the same front-end, reinitialized after its volume was lost, recover it with `restore: { snapshot: latest, force: true }`.'
    end

    # Makes a backup. Returns restic's answer, and what the component shows.
    def add(tags, *words)
      found = @repository.run('backup', '--json', '--host', @host, '--tag', tags, *words)
      return found unless found.success? || found.code == Gaps::CODE

      last = found.out.lines.last or raise Problem, 'restic exited without a backup summary. Try again'
      summary = JSON.parse(last)
      [found, { snapshot: summary['snapshot_id'][0, 8], size: summary['total_bytes_processed'], added: summary['data_added'] }]
    end

    # Which of these files a backup has.
    def having(id, files)
      return [] if id.empty? || files.empty?

      paths = nodes(id).to_set { |node| node['path'].to_s.delete_prefix('/') }
      files.select { |file| paths.include?(file) }
    end

    # The size of each file of a backup, by its path.
    def sizes(id)
      nodes(id).select { |node| node['path'] && node['type'] != 'dir' }.to_h { |node| [node['path'].delete_prefix('/'), node['size'].to_i] }
    end

    # Notes what a backup lacks.
    def note(id, files)
      tags = files.first(Restic::Repository::NAMES).flat_map { |file| ['--add', "#{LACKS}#{file}"] }
      @repository.must("backup #{id} is incomplete, and tagging it with the missing files failed", 'tag', *tags, id)
    end

    # Deletes old backups by the policy OPENNEBULA_BACKUP_RETENTION, and returns true if that is done. To free their space too reads much
    # and locks the repository, so the role backup asks for that once a day. If the repository is locked, the next backup deletes them.
    # RESTORED is the mark of a restored database.
    def forget(tag, restored, *prune)
      policy = ENV.fetch('OPENNEBULA_BACKUP_RETENTION').split
      # The caller has made a whole one, which stays.
      found = FinalStep.take('the backup succeeded; deletion of old backups', ours: -> { Writers.doubt(all(tag)) }, still_so: -> { ahead(tag) }, memory: -> { Reality.since(restored) },
                                                                                  way_back: FinalStep::FINE) do
        @repository.run('forget', '--host', @host, '--tag', tag, '--group-by', 'host', *policy, *prune, patience: 15)
      end
      raise Problem, "the backup succeeded, but deleting old backups failed: #{found.reason}" unless found.opened?

      Role.say('the repository is locked: the next backup will delete the old backups') if found.locked?
      found.success?
    end

    # Whole ID of a backup: "latest", the beginning of an ID, or a time in UTC.
    def find(wanted)
      found = all('front-end').select do |one|
        wanted == 'latest' || (wanted.include?('T') ? seconds(one['time']) <= seconds(wanted) : one['id'].start_with?(wanted))
      end
      return found.last['id'] if found.any?

      others = @repository.snapshots('--tag', 'front-end').last(10).map { |one| "#{one['short_id']} of #{one['hostname']} at #{one['time'][0, 19]}Z" }
      raise Problem, "repository #{@repository} has no snapshot '#{wanted}' of #{@host}. Available snapshots of all front-ends: " \
                     "#{others.empty? ? 'none' : others.join(', ')}."
    end

    # ID of the backup of images that belongs to one of this TIME: the first after it, which has all of its images, or else the newest.
    def images(time = nil)
      all = all('datastores')
      ((time && all.find { |one| seconds(one['time']) >= seconds(time) }) || all.last || {})['id'].to_s
    end

    # FAILURE is the beginning of a sentence. Without a lock, a prune may move data meanwhile; restic finds it at the second try.
    def restore(id, folder, failure, *words, lock: false)
      found = nil
      (lock ? 1 : 2).times { found = @repository.run('restore', id, '--target', folder, *words, lock: lock) unless found&.success? }
      raise Delay, "snapshot #{id[0, 8]} is temporarily unreadable: #{found.reason}" if found.locked?
      raise Problem, "#{failure}: #{found.reason}" unless found.success?
    end

    # Restores files that a backup lacks from the newest earlier one that has them, if the block selects them.
    def fill(id, folder, &wanted)
      found = all('datastores')
      lacking = found.find { |one| one['id'] == id }['tags'].to_a.filter_map { |tag| tag[/\A#{LACKS}(.+)/o, 1] } - [Gaps::UNKNOWN]
      earlier = found.take_while { |one| one['id'] != id }.reverse
      lacking.select(&wanted).each do |file|
        has = earlier.find do |one|
          restore(one['id'], folder, "failed to restore #{file}", "--include=#{Snapshots.pattern(file)}") unless one['tags'].include?("#{LACKS}#{file}")
          File.exist?("#{folder}/#{file}")
        end
        Role.say(has ? "#{file} was restored from backup #{has['id'][0, 8]} because a later backup lacks it" : "#{file} is missing: no backup contains it")
      end
    end

    private

    def nodes(id)
      found = @repository.must("failed to read backup #{id[0, 8]}", 'ls', '--json', id, lock: false)
      raise Problem, "failed to read backup #{id[0, 8]}: restic lists no files in it" if found.out.strip.empty?

      found.out.lines.map { |line| JSON.parse(line) }
    end

    # Why restic would delete the wrong ones: it goes by the time of each.
    def ahead(tag)
      found = all(tag).select { |one| future?(one) }.map { |one| one['id'][0, 8] }
      return if found.empty?

      "the clock is or was wrong: #{found.size} of the backups are dated in the future. Correct the clock, then delete them with `restic forget #{found.first(20).join(' ')}`"
    end

    def future?(snapshot)
      Time.parse(snapshot['time']) > Time.now + SKEW
    end

    # The newest last. One from the future isn't that.
    def all(tag)
      @repository.snapshots('--host', @host, '--tag', tag).sort_by { |one| [future?(one) ? 0 : 1, Time.parse(one['time'])] }
    end

    # A time without a zone is in UTC.
    def seconds(time)
      Time.parse(time.match?(/(?:Z|[+-]\d\d:\d\d)\z/) ? time : "#{time}Z").to_i
    end
  end
end
