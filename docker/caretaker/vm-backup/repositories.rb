require 'json'
require_relative '../runtime/lock'
require_relative '../restic/passwords'
require_relative '../restic/read_only_repository'
require_relative '../runtime/clock'
require_relative 'backup_image'
require_relative 'machine'
require_relative 'plan'

module VmBackup
  # The repositories of restic in a datastore: OpenNebula makes one for each backup job, and for each machine that is backed up by
  # itself.
  class Repositories
    include Clock

    # Seconds in which missing repositories of users' own jobs are made. The others wait for the next time.
    FOR_OTHERS = 60
    # Bytes of each repository. Reading from S3 costs money, so read at most this much a day.
    READ_A_DAY = 10 * (1 << 30)
    # When the datastore has got another password. Backups that began before may need the former one for a day.
    CHANGED, A_DAY = 'PASSWORD_CHANGED'.freeze, 86_400

    # Repositories of OpenNebula's images in this datastore, and those of its backup jobs that have no backup yet.
    def self.of(cloud, datastore)
      names = BackupImage.all(cloud).select { |image| image.datastore == datastore['ID'] }.map(&:repository).uniq
      jobs = cloud.everybodys('backupjob')
      here = jobs.select { |job| job.at_xpath('TEMPLATE/DATASTORE_ID')&.text == datastore['ID'].to_s }
      # Any user can make jobs without machines, as many as he likes.
      used = here.empty? ? [] : Machine.living(cloud).map(&:job)
      here = here.select { |job| Belonging.oneadmins?(job) || used.include?(job.at_xpath('ID').text.to_i) }
      new(datastore, names, here.map { |job| "job_#{job.at_xpath('ID').text}" } - names)
    end

    def initialize(datastore, names, empty = [])
      @datastore, @names, @empty = datastore, names, empty
    end

    # Makes missing repositories. OpenNebula would do it when a backup begins: if several begin at once, each makes a key,
    # and then nobody can read what the others have written. Only the repository OWN must exist.
    def prepare(own)
      Lock.hold('vm-backup-repositories', 'waiting for the repositories to be created') do
        began = now
        [own, *@empty].uniq.each do |name|
          break if name != own && now - began > FOR_OTHERS

          make(name)
        rescue Problem => e
          raise if name == own

          puts e.message
        end
      end
    end

    # The repository of a backup job ("job_7") or of a virtual machine ("42").
    def repository(name)
      (@datastore[SecondSite::MARK] ? Restic::ReadOnlyRepository : Restic::Repository).new(store(name), @datastore['RESTIC_PASSWORD'])
    end

    # Its place.
    def store(name)
      return Restic::Store.of({ 'folder' => "/var/lib/one/datastores/#{@datastore['ID']}/#{name}" }, Plan::SCRATCH) if @datastore['RESTIC_BACKEND'] != 'S3'

      given = { 'endpoint' => 'ENDPOINT', 'region' => 'REGION', 'caCertificate' => 'CACERT', 'accessKeyId' => 'ACCESS_KEY_ID',
                'secretAccessKey' => 'SECRET_ACCESS_KEY' }.transform_values { |attribute| @datastore["RESTIC_S3_#{attribute}"] }
      bucket, folder = @datastore['RESTIC_S3_BUCKET'].split('/', 2)
      Restic::Store.of({ 's3' => { **given, 'bucket' => bucket, 'prefix' => [folder, name].compact.join('/') } }, Plan::SCRATCH)
    end

    # Adds another password to each that doesn't open with it yet, and leaves the former one in place.
    def open_with(password)
      Command.parallel(@names + @empty) do |name|
        found = Restic::Passwords.new(repository(name).with(password)).renew(@datastore['RESTIC_PASSWORD'])
        refuse(name, found) unless found.opened? || makeable?(name, found)
      end
    end

    # Ends the former passwords, which somebody may have read. Returns true if that is done everywhere.
    def forget_former_password
      changed = @datastore[CHANGED].to_i
      return false unless changed.positive? && (Time.now.to_i - changed).abs > A_DAY

      (@names + @empty).map { |name| Restic::Passwords.new(repository(name)).renew.then { |found| found.success? || found.missing? } }.all?
    end

    # Damage that restic finds, by repository. It reads a part of the data each day, so that all of it has its turn. The
    # block waits until the repository isn't used by others.
    def check(day = Time.now.to_i / 86_400)
      @names.filter_map do |name|
        parts = (size(name) / READ_A_DAY.to_f).ceil.clamp(1, 256)
        words = ['check', "--read-data-subset=#{(day % parts) + 1}/#{parts}"]
        found = repository(name).run(*words, lock: false)
        # Data that is being deleted looks like damage, so check again while nothing can be deleted.
        found = alone(name, found) { |repository| yield(repository) && repository.run(*words) } unless found.success?
        [name, cause(found)] unless found.success?
      end.to_h
    end

    private

    def make(name)
      found = repository(name).open
      return if found.success?

      made = repository(name).run('init') if makeable?(name, found)
      refuse(name, made || found, made ? 'created' : 'opened') unless made&.success?
    end

    def refuse(name, found, wanted = 'opened')
      raise Problem, "the repository #{name} of datastore #{@datastore['ID']} can't be #{wanted}: #{found.reason}"
    end

    # A repository with backups is never made anew: its volume or bucket may come back.
    def makeable?(name, found)
      found.missing? && !@names.include?(name)
    end

    # The block's result, or else the earlier one.
    def alone(name, found)
      yield(repository(name)) || found
    rescue Problem => e
      puts "the repository #{name} can't be checked exclusively, so the errors found may be transient: #{e.message}"
      found
    end

    # A repository that doesn't open has size 0, and the check then names the cause.
    def size(name)
      found = repository(name).run('stats', '--mode', 'raw-data', '--json', lock: false)
      found.success? ? found.json.fetch('total_size') : 0
    end

    # restic prints a line for each damage, and at last a line that only says that there is some.
    def cause(found)
      found.err.lines.map(&:strip).find { |line| line.match?(/pack|blob|tree|index/i) } || found.reason
    end
  end
end
