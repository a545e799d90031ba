require 'json'
require_relative '../imports/header'
require_relative 'grant'

module Confinement
  # Patches the backup driver's class Restic. A host writes a snapshot's ID, paths and files, which the driver uses on the front-end.
  module Snapshots
    PATH = %r{\A(?:/[\w-][\w.-]*)*/\d+/backup/(?:vm\.xml|disk\.\w[\w.]*)\z}
    # The Ceph driver unpacks a disk that gzip can read.
    COMPRESSED = /\A(?:\x1F|PK)/n

    # Lets the host add a backup until this process ends. A bucket's path is relative, and needs no login.
    def grant_backup
      return if Grant.forwarding? || !@path.start_with?('/')

      grant = Grant.new
      at_exit { grant.close }
      grant.allow_backup(@path)
      ENV.update(grant.environment)
    end

    # Fails unless the snapshot that a host has named is this backup, with the VM's definition as the front-end sent it.
    # @param id [String]
    # @param vm_id [String]
    # @param directory [String] the backup's directory on the host
    # @param request [String] the driver's input
    def check_backup(id, vm_id, directory, request)
      refuse(id, 'its ID is invalid') unless id.match?(/\A\h{8}\z/)
      commands = ["ls --json #{id}", "dump #{id} #{"#{directory}/vm.xml".shellescape}"]
      results = commands.map { |command| Thread.new { run_script(restic(command, 'no-lock' => nil)) } }.map(&:value)
      listing, description = results.map { |output, error, status| status.success? ? output : refuse(id, "it can't be read (#{error.scrub.strip})") }
      refuse(id, "it isn't a backup of VM #{vm_id}") unless own_files?(listing, vm_id, directory)
      refuse(id, "the VM's definition was altered") unless list_descriptions(vm_id, request).include?(description.unpack1('m').strip)
    end

    # The packaged driver reads every snapshot to find out whether the repository exists.
    # Only the SFTP server has the volume, so it is asked instead.
    def create_repo_if_not_exists
      return super unless @sftp

      exists = ['ssh', '-n', '--', "#{@user}@#{@sftp}", "test -e #{@path.shellescape}/config"].shelljoin
      _, error, status = run_script("#{exists} || #{restic('init')}")
      raise Problem, "The backup repository #{@path} can't be created: #{error.scrub.strip}" unless status.success?
    end

    private

    def refuse(id, reason) = raise(Problem, "The backup #{id.dump} is refused, because #{reason}. Ask an administrator to inspect the VM's host.")

    def run_script(script) = Open3.capture3('bash', '-s', stdin_data: "#{resticenv_sh(Restic::RESTIC_BIN_PATHS[:frontend])}\n#{script}")

    def own_files?(listing, vm_id, directory)
      snapshot, *nodes = listing.lines.map { |line| JSON.parse(line) }
      files = nodes.reject { |node| node['type'] == 'dir' }
      snapshot['tags'] == ["one-#{vm_id}"] && files.map { |file| file['path'] }.sort == snapshot['paths'].uniq.sort &&
        files.all? { |file| file['type'] == 'file' && PATH.match?(file['path']) && File.dirname(file['path']) == directory }
    end

    # The Ceph and LVM drivers read the definition from oned again: see host-backup-description.sed.
    def list_descriptions(vm_id, request)
      file = "/run/one/description-#{vm_id}"
      [request.b[%r{</DATASTORE>\s*(<VM>.*</VM>)}mn, 1], (File.binread(file).strip if File.exist?(file))]
    ensure
      FileUtils.rm_f(file)
    end

    def parse_paths(snapshots, *)
      super.tap do |paths|
        refuse(snapshots.last, 'it has a file that no driver writes') unless paths.values.flat_map { |kind| kind[:uniq] }.all?(PATH)
      end
    end

    # The drivers replace the backing file of an increment before they follow it.
    def pull_disks(disks, host, directory = nil, *)
      super
      directory ||= File.dirname(disks[:by_snap].values.flatten.first)
      chains = disks[:by_index].select { |index, _| index.match?(/\A\d/) }.values
      chains.zip(read_heads(chains, host, directory)) do |chain, heads|
        harmless = heads.each_with_index.all? { |head, index| standalone?(head, increment: File.basename(chain[index]) != File.basename(chain.first)) }
        refuse(disks[:by_snap].keys.last, "#{File.basename(chain.last)} refers to another file") unless harmless
      end
    end

    def read_heads(chains, host, directory)
      commands = chains.flatten.map { |path| "head -c #{Imports::Header::BYTES} #{File.join(directory, File.basename(path)).shellescape} | base64 -w 0; echo" }
      result = run_action('read_heads', ['set -e -o pipefail', *commands].join("\n"), host)
      raise Problem, "The backup's disks can't be read: #{result.stderr}" unless result.code.zero?

      heads = result.stdout.lines.last(commands.size).map { |line| line.unpack1('m') }
      chains.map { |chain| heads.shift(chain.size) }
    end

    def standalone?(head, increment:)
      reference = Imports::Header.find_reference(head)
      !COMPRESSED.match?(head) && (reference.nil? || (increment && reference == :backing_file && head.start_with?('QFI')))
    end
  end
end
