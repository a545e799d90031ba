require 'fileutils'
require 'json'
require 'tmpdir'
require_relative 'inventory'

module Migration
  # Sends the old front-end's data, and serves its datastores. All of it runs as oneadmin.
  module Transfer
    DIRECTORIES = %w[.one .ssh vms oneform oneks].freeze
    # VMs that are suspended, powered off, running or unknown.
    VMS_ON_HOSTS = 'state IN (5, 8) OR (state = 3 AND lcm_state IN (3, 16))'.freeze
    # rsync's exit codes. The inspection reports the files that oneadmin can't read.
    FILES_UNREADABLE = 23
    FILES_VANISHED = 24

    class << self
      # Prints a tar archive with the contents of a front-end backup.
      def send_backup(expectations)
        in_scratch do |directory|
          Database.dump(directory)
          File.write("#{directory}/expectations.json", JSON.generate(expectations))
          FileUtils.mkdir("#{directory}/home")
          sources = { 'etc' => '/etc/one', 'remotes-etc' => "#{Server::HOME}/remotes/etc" }.select { |_, path| File.directory?(path) }
          DIRECTORIES.each { |name| sources["home/#{name}"] = "#{Server::HOME}/#{name}" if File.directory?("#{Server::HOME}/#{name}") }
          sources.each { |name, path| copy(path, "#{directory}/#{name}", is_required: name.start_with?('home/')) }
          system('tar', '-C', directory, '-cf', '-', '.') or raise Failure, 'tar failed, for the reason above.'
        end
      end

      # Serves a datastore's directory to the rsync client on stdin and stdout.
      def serve_datastore(id, is_writable)
        path = Server.find_datastore_directory(id)
        FileUtils.mkdir_p(path) if is_writable && !File.symlink?(path)
        in_scratch do |directory|
          # If this server is also a host, the directory has the disks of its running VMs.
          on_hosts = is_writable ? [] : Database.list_ids('vm_pool', VMS_ON_HOSTS)
          File.write("#{directory}/excluded", system_datastore?(id) ? on_hosts.map { |vm| "/#{vm}/\n" }.join : '')
          options = { 'path' => File.realpath(path), 'read only' => !is_writable, 'use chroot' => false, 'munge symlinks' => false,
                      'exclude from' => "#{directory}/excluded" }
          File.write("#{directory}/rsyncd.conf", "log file = /dev/null\n[datastore]\n#{options.map { |pair| "#{pair.join(' = ')}\n" }.join}")
          system('rsync', '--server', '--daemon', "--config=#{directory}/rsyncd.conf", '.') or raise Failure, 'rsync failed, for the reason above.'
          Server.run('sync', '-f', path) if is_writable
        end
      end

      # Returns what the new pod needs to read these datastores over SSH. It gets the same key with the backup.
      def describe_access(ids)
        paths = ids.reject { |id| system_datastore?(id) }.map { |id| [id, File.realpath(Server.find_datastore_directory(id))] }.to_h
        { addresses: Socket.ip_address_list.select { |address| address.ipv4? && !address.ipv4_loopback? }.map(&:ip_address), paths: paths,
          hostKeys: Dir.glob('/etc/ssh/ssh_host_*_key.pub').map { |file| File.read(file).split.first(2).join(' ') }, key: File.read(Inventory.find_key) }
      end

      def in_scratch(&block)
        File.umask(0o077)
        Dir.mktmpdir('migration', '/var/tmp', &block)
      end

      def copy(from, to, is_required:)
        _, err, status = Open3.capture3('rsync', '-rLpt', '--chmod=u+rwX', "#{from}/", to)
        accepted = [0, FILES_VANISHED]
        accepted << FILES_UNREADABLE unless is_required
        raise Failure, "failed to copy #{from}: #{err.lines.first}" unless accepted.include?(status.exitstatus)
      end

      private

      def system_datastore?(id)
        Inventory.read_field(Database.list_bodies('datastore_pool', "oid = #{Integer(id)}").first.to_s, 'TYPE') == '1'
      end
    end
  end
end
