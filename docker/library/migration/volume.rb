require 'digest'
require 'fileutils'
require 'json'
require_relative 'comparison'

module Migration
  # The pod's records of a migration, on its data volume. Each public method is an action of roles/migration.
  class Volume
    DATASTORES = '/var/lib/one/datastores'.freeze
    # Free bytes that a copy leaves on a server, for its database and logs.
    RESERVE = 256 << 20

    # Opens the volumes of an init container, or of the sshd container, which has them at OpenNebula's paths.
    def self.open
      if File.directory?('/data/home')
        new('/data/home', File.directory?('/datastores') ? '/datastores' : '/data/home/datastores', Dir.glob('/datastore-volumes/*'))
      else
        new('/var/lib/one', DATASTORES, File.read('/proc/self/mounts').scan(%r{ (#{DATASTORES}/\d+) }).flatten)
      end
    end

    # @param mounts [Array<String>] the directories of the datastores that have a dedicated volume
    def initialize(home, datastores, mounts)
      @home = home
      @kept = "#{home}/.opennebula-kubernetes"
      @mounted = mounts.to_h { |path| [File.basename(path, '.ro'), path] }
      @directories = Dir.glob("#{datastores}/*/").to_h { |path| [File.basename(path), path.chop] }.select { |id, _| id.match?(/\A\d+\z/) }.merge(@mounted)
    end

    # Reports who owns the cloud. Each start of oned writes the file `database`.
    def state
      request, handed_back, key = ["#{@kept}/restored", "#{@home}/.handed-back", "#{@home}/.one/one_key"].map { |file| read_text(file) }
      is_handed_back = handed_back == request.to_s
      { datastores: @directories.keys - @mounted.keys, mounted: @mounted.keys, cloud: key && Digest::SHA256.hexdigest("cloud #{key}")[0, 16],
        isHandedBack: is_handed_back, isUnused: request.to_s.include?(' of migration-') && !File.exist?("#{@kept}/database"), receiver: read_receiver }
    end

    # Records the only server that may start with this cloud.
    def assign(receiver)
      FileUtils.mkdir_p(locate(''))
      File.open(locate('lock'), 'w') do |lock|
        lock.flock(File::LOCK_EX)
        former = read_receiver&.fetch('location')
        abort("the cloud was handed to #{former} meanwhile.") unless [nil, receiver.fetch('location')].include?(former)
        write('receiver', receiver)
      end
    end

    # Records the files of both sides after the last copy of a cutover.
    def seal(source)
      FileUtils.rm_rf(locate(''))
      datastores = source.fetch('datastores').to_h { |id, server| [id, { server: server, pod: Listing.read(@directories.fetch(id)) }] }
      write('baseline', source.merge('datastores' => datastores))
    end

    # Returns what blocks a copy to a server. With `isFinal`, also writes the lists of files for the action `push`.
    def compare(server)
      comparisons = build_comparisons(server)
      problems = comparisons.flat_map { |id, comparison| list_problems(id, comparison) }
      copied = comparisons.reject { |id, comparison| @mounted.key?(id) || comparison.copies.empty? }
      problems += check_space(copied, server['datastores'])
      prepare_push(copied) if server['isFinal'] && problems.empty?
      { problems: problems, datastores: copied.keys }
    end

    private

    def locate(name) = "#{@home}/.migration/#{name}"
    def read_text(file) = (File.binread(file).chomp if File.exist?(file))
    def read_time(file) = (File.mtime(file).to_f if File.exist?(file))
    def read(name) = JSON.parse(read_text(locate(name)) || '{}')
    def format_path(id, path) = "#{DATASTORES}/#{id}/#{Listing.decode(path).force_encoding('UTF-8').scrub}"

    def write(name, record)
      FileUtils.mkdir_p(locate(''))
      File.open(locate("#{name}.new"), 'w') { |file| file.write(JSON.generate(record)) && file.fsync }
      File.rename(locate("#{name}.new"), locate(name))
      File.open(locate(''), &:fsync)
      {}
    end

    # An operator who has started this front-end again has taken the cloud back.
    def read_receiver
      read('receiver') if read_time(locate('receiver')).to_f > read_time("#{@kept}/database").to_f
    end

    def build_comparisons(server)
      baseline = read('baseline')
      baselines = baseline.slice('fence', 'member') == server.slice('fence', 'member') ? baseline['datastores'] : {}
      moved_at = read_time("#{@kept}/restored") if server['fence'].to_s.start_with?('migration-')
      # Listing a directory renews what an NFS client has cached about it.
      separate = @directories.slice(*server['datastores'].keys).reject { |_, directory| Dir.children(directory).include?(".#{server['marker']}") }
      @sent = read('sent')
      @listings = separate.transform_values { |directory| Listing.read(directory) }
      @listings.to_h { |id, pod| [id, Comparison.new(pod, server['datastores'][id], baseline: baselines[id], sent: @sent.fetch(id, {}), moved_at: moved_at)] }
    end

    def list_problems(id, comparison)
      directory = "#{DATASTORES}/#{id}"
      if @mounted.key?(id)
        path = (comparison.copies + comparison.conflicts).grep_v(/\A\./).first
        path ? ["#{format_path(id, path)} is on a volume that the server doesn't share. Mount that storage at #{directory}, or copy it with rsync -a."] : []
      elsif comparison.unmounted?
        ["#{directory} isn't the storage that the server had at the cutover. Mount that storage. If it is lost, create the file #{directory}/.replaced."]
      else
        comparison.conflicts.map { |path| "#{format_path(id, path)} has changed on both sides. Move the copy that you don't want out of its datastore." }
      end
    end

    def check_space(comparisons, datastores)
      comparisons.keys.group_by { |id| datastores[id]['mount'] }.filter_map do |mount, ids|
        needed = ids.sum { |id| comparisons[id].count_bytes } + RESERVE
        free = datastores[ids.first]['free'].to_i
        "#{mount} has #{free >> 20} MiB free, but the images need #{needed >> 20} MiB. Free up space." if free < needed
      end
    end

    def prepare_push(comparisons)
      comparisons.each do |id, comparison|
        versions = @sent[id] ||= {}
        comparison.copies.each { |path| versions[path] = [*versions[path]] | [@listings[id].dig(path, 0)] }
      end
      write('sent', @sent)
      # rsync takes a name that starts with # or ; for a comment.
      comparisons.each { |id, comparison| File.binwrite(locate("push-#{id}"), comparison.copies.map { |path| Listing.decode("./#{path}\0") }.join) }
    end
  end
end

if $PROGRAM_NAME == __FILE__
  volume = Migration::Volume.open
  puts JSON.generate(ARGV[0] == 'state' ? volume.state : volume.public_send(ARGV[0], JSON.parse($stdin.binmode.gets)))
end
