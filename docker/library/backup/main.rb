require 'fileutils'
require_relative '../runtime/second_site'
require_relative 'image_restore'
require_relative 'making'
require_relative 'snapshots'

module Backup
  # Work on the repository of the front-end's backups: main.rb TASK WORD...
  class Main
    SECRETS, LIBRARY = ENV.fetch('REPOSITORY_SECRETS', '/etc/opennebula/repository').freeze, ENV.fetch('LIBRARY').freeze
    VARIABLES = { 'repository' => 'OPENNEBULA_BACKUP_REPOSITORY', 'host' => 'OPENNEBULA_BACKUP_HOST', 'region' => 'AWS_DEFAULT_REGION',
                  'port' => 'OPENNEBULA_BACKUP_SFTP_PORT' }.freeze
    # By these, Amazon EKS gives a container the role of its ServiceAccount. A login by SSH has none of them.
    ROLE = %w[AWS_ROLE_ARN AWS_WEB_IDENTITY_TOKEN_FILE AWS_REGION AWS_CONTAINER_CREDENTIALS_FULL_URI AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE].freeze

    # What the component tells a container of the repository, by variables and the files of a Secret.
    def self.declared
      secrets = Dir.glob("#{SECRETS}/*").to_h { |file| [File.basename(file), File.read(file)] }
      { **VARIABLES.transform_values { |name| ENV.fetch(name, '') }, 'role' => ENV.slice(*ROLE), 'secrets' => secrets }
    end

    # A Job hands its ORDER to the front-end's pod as JSON.
    def initialize(order)
      @order, @secrets = order, order['secrets'].transform_values(&:chomp)
      ENV.update(order['role'] || {})
      @store = Restic::Store.at(order['repository'], { **order.slice('region', 'port'), **@secrets }, ENV.fetch('TMPDIR'))
      use(@store)
    end

    # Makes the repository if there is none.
    def open
      Making.new(@repository, @order['host']).run(@secrets['former-password'])
    end

    # Puts the files of a front-end into the repository, and deletes old backups.
    def put(folder)
      cloud, time, version, schema, restored = JSON.parse(File.read("#{folder}/manifest.json")).values_at('cloud', 'time', 'version', 'schema', 'restored')
      site = SecondSite.read_id("#{folder}/home")
      SecondSite.reject_foreign_repository(@repository, cloud, site) { @repository.snapshots }
      @snapshots.refuse_other(cloud)
      # restic finds the backup before only by a folder that always has the same name.
      found, result = Dir.chdir(folder) { @snapshots.add(["front-end,cloud-#{cloud},version-#{version},schema-#{schema}", *Writers.own, *SecondSite.list_tags(site)].join(','), '.') }
      raise Problem, "failed to write the backup to repository #{@repository}: #{found.reason}" unless found.success?

      prune = ENV['OPENNEBULA_BACKUP_PRUNE'] == 'yes' ? ['--prune'] : []
      result[:pruned] = Time.now.utc.iso8601 if @snapshots.forget('front-end', restored, *prune) && prune.any?
      puts JSON.generate(time: time, version: version, **result)
    end

    # Has the front-end's pod put its images into the repository, and deletes old backups of them.
    def send_images
      open
      log, file = %w[images.log order].map { |name| "#{@store.scratch}/#{name}" }
      former = @snapshots.images
      File.write(file, "#{JSON.generate(**@order, 'former' => former, 'cloud' => @snapshots.cloud)}\n", perm: 0o600)
      found = @repository.patiently do
        system('/bin/bash', "#{LIBRARY}/backup/send-images", @order['repository'], in: file, out: log)
        Restic::Answer.new('', File.read(log), Process.last_status)
      end
      raise Problem, "failed to write the images to the repository: #{found.reason}" unless found.success?

      result = JSON.parse(found.err[/^RESULT (.+)$/, 1])
      unread, absent, restored = %w[unread absent restored].map { |key| result.delete(key) }
      complete(result['snapshot'], unread.to_a | @snapshots.having(former, absent.to_a))
      @snapshots.forget('datastores', restored)
      puts JSON.generate(result)
    end

    # Does that in the front-end's pod. The Job waits if the repository is locked, because the connection only works for one command of
    # restic. A repository on a volume is only mounted in the Job's pod.
    def put_images(cloud, *datastores)
      place, former, time = *@order.values_at('repository', 'former'), Time.now.utc.iso8601
      channel = { address: "sftp:job:#{place}", options: ['-o', "sftp.command=/bin/bash #{LIBRARY}/backup/channel"] }
      use(place.start_with?('/') ? Restic::Store.new(place, @store.scratch, **channel) : @store, 0)
      SecondSite.reject_foreign_repository(@repository, cloud, SecondSite.read_id(Dir.home)) { @repository.snapshots } unless place.start_with?('/')
      @snapshots.refuse_other(cloud, @order['cloud'])
      found, result = datastores.empty? ? [nil, { size: 0, added: 0 }] : @snapshots.add("datastores,cloud-#{cloud}", "--parent=#{former}", *datastores)
      raise Delay, found.reason if found&.locked?
      raise Problem, "restic exited with code #{found.code}: #{found.reason}" if result.nil?

      gaps = { unread: found ? Gaps.unread(found) : [], absent: Gaps.absent(File.read(ENV.fetch('IMAGES', File::NULL))) }
      puts "RESULT #{JSON.generate(time: time, **result, **gaps, restored: ENV['RESTORED'])}"
    end

    # Fetches the wanted backup, or only these paths of it, and prints its ID.
    def fetch(folder, *paths, lock: false)
      reading(lock) do
        @repository.must_open
        id = @snapshots.find(ENV.fetch('OPENNEBULA_RESTORE_SNAPSHOT', 'latest'))
        @snapshots.restore(id, folder, "failed to read snapshot #{id[0, 8]}", *paths.map { |path| "--include=#{path}" }, lock: lock)
        raise Problem, "snapshot #{id[0, 8]} isn't a front-end backup: it has no manifest." unless File.size?("#{folder}/manifest.json")

        puts id
      end
    end

    # Does the same while nobody can delete data.
    def prove(folder)
      fetch(folder, lock: true)
    end

    # Prints the ID of the backup of images that belongs to one of this time, if there is room for it. PROPERTY is the component's.
    def find_images(folder, property, time)
      reading do
        id = @snapshots.images(time)
        next if id.empty?

        ImageRestore.plan(@snapshots, id, folder, property).each(&:require_room)
        puts(id)
      end
    end

    def restore_images(folder, id)
      kept = reading { ImageRestore.plan(@snapshots, id, folder).map(&:run).any? }
      Role.say("restored the images from snapshot #{id[0, 8]}#{'; existing images are unchanged' if kept}")
    end

    private

    # A backup that lacks files is kept, and so are all older ones, which may have these.
    def complete(id, lacking)
      return if lacking.empty?

      @snapshots.note(id, lacking) if id
      others = " and #{lacking.size - 1} others" if lacking.size > 1
      raise Problem, "the image backup is incomplete: failed to read #{lacking.first}#{others} in /var/lib/one/datastores. All older backups are kept. " \
                     'Repair the volume, or delete the lost images'
    end

    def use(store, patience = Restic::Repository::PATIENCE)
      open_as(Restic::Repository.new(store, @secrets['password'], patience: patience))
    end

    def open_as(repository)
      @repository, @snapshots = repository, Snapshots.new(repository, @order['host'])
    end

    # Runs the block with the repository as it was at OPENNEBULA_RESTORE_AS_OF, if that is given. Only who proves a backup needs the
    # declared password: a restore takes any that opens it.
    def reading(proves = false)
      time = ENV.fetch('OPENNEBULA_RESTORE_AS_OF', '')
      return @store.read(time) { |store| use(store) && yield } unless time.empty?

      open_as(Restic::Passwords.new(@repository).opening) unless proves
      yield
    end
  end
end

Role.run do
  task, *words = ARGV
  order = task == 'put-images' ? JSON.parse($stdin.read) : Backup::Main.declared
  Backup::Main.new(order).public_send(task.tr('-', '_'), *words)
end
