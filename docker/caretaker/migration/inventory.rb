require 'digest'
require 'find'
require 'json'
require 'tempfile'
require_relative 'database'
require_relative 'files'
require_relative 'references'
require_relative 'services'

module Migration
  # What the old front-end has, as far as it matters for a migration. Reads only, and returns no credentials.
  module Inventory
    KEYS = %w[id_rsa id_ed25519 id_ecdsa].map { |name| "#{Server::HOME}/.ssh/#{name}" }.freeze
    WILD_VMS = "state <> 6 AND body LIKE '%<IMPORTED><![CDATA[YES]]>%'".freeze

    class << self
      def describe
        version = Server.read_version
        references = References.new(identity)
        files = Files.new(version).list_changes.map { |file| file.merge(references: references.scan_file(file)) }
        datastores = list_datastores
        { version: version, driversVersion: read_drivers_version, files: files, database: describe_database, login: describe_login, zones: list_zones,
          hosts: list_hosts, datastores: datastores, hooks: list_hooks, home: list_home, daemons: list_daemons, isPod: Identity.pod?,
          references: references.list_objects, outsideImages: list_outside_images(datastores), cronFiles: list_cron_files,
          hasCrontab: Server.query('crontab', '-l').match?(/^\s*[^#\s]/), **list_affected }
      end

      # An object's own fields precede its template, in which users can write any name.
      def read_field(body, name)
        text = body[%r{<#{name}>(.*?)</#{name}>}m, 1].to_s
        text[/\A<!\[CDATA\[(.*)\]\]>\z/m, 1] || text.gsub('&lt;', '<').gsub('&gt;', '>').gsub('&amp;', '&')
      end

      # A pod's fsGroup makes the keys readable for the group, and ssh-keygen rejects such a file.
      def find_key
        KEYS.select { |key| File.readable?(key) }.find do |key|
          Tempfile.create('key') do |copy|
            File.binwrite(copy.path, File.binread(key))
            !Server.query('ssh-keygen', '-y', '-P', '', '-f', copy.path).empty?
          end
        end
      end

      private

      def identity
        @identity ||= Identity.read
      end

      def describe_database
        { backend: Database.mysql? ? 'mysql' : 'sqlite', bytes: Database.count_bytes,
          characterSets: Database.mysql? && Server.read_setting('DB/ENCODING') ? Database.list_character_sets : [] }
      end

      # Many tools leave empty directories, such as .config/procps.
      def list_home
        names = Dir.children(Server::HOME).reject do |name|
          path = "#{Server::HOME}/#{name}"
          next false unless name.start_with?('.') && File.directory?(path)

          Find.find(path).all? { |each| File.directory?(each) && File.readable?(each) && !File.symlink?(each) }
        end
        names.map(&:scrub).sort
      end

      def list_daemons
        units = %w[prometheus alertmanager showback.timer].select { |name| Server.query('systemctl', 'is-active', "opennebula-#{name}").strip == 'active' }
        %w[oneform oneks].select { |name| Services.running?("/#{name}/") } + units
      end

      def list_cron_files
        Dir.glob('/etc/{crontab,cron.*/*}').sort.select do |path|
          File.file?(path) && File.readable?(path) && File.read(path).scrub.match?(/^[^#\n]*\bone(admin|db|vm|host|image|showback|acct)\b/)
        end
      end

      # The copy keeps links as they are, and has each datastore only under its usual path.
      def list_outside_images(datastores)
        directories = datastores.select { |each| each[:path] }.map { |each| "#{each[:path]}/" }
        outside = Database.list_bodies('image_pool').select do |body|
          path = read_field(body, 'SOURCE').squeeze('/')
          path.start_with?('/') && File.file?(path) && !(path.start_with?("#{Server::HOME}/datastores/") && File.realpath(path).start_with?(*directories))
        end
        outside.map { |body| read_field(body, 'ID') }
      end

      # A maintenance release, such as 6.10.0.1, has a fourth number.
      def read_drivers_version
        File.read("#{Server::HOME}/remotes/VERSION").strip.split('.').first(3).join('.')
      end

      def read_fields(body, names)
        names.transform_values { |name| read_field(body, name) }
      end

      def describe_login
        user, password = File.read("#{Server::HOME}/.one/one_auth").lines.first.to_s.chomp.split(':', 2)
        hash = read_field(Database.list_bodies('user_pool', 'oid = 0').first, 'PASSWORD')
        key = find_key
        { isValid: user == 'oneadmin' && Digest::SHA256.hexdigest(password.to_s) == hash, hasKey: !key.nil?,
          digest: Digest::SHA256.hexdigest([password, File.read("#{Server::HOME}/.one/one_key"), key && File.read(key)].join("\n")) }
      end

      def list_zones
        Database.list_bodies('zone_pool').map do |body|
          servers = body.scan(%r{<SERVER>.*?</SERVER>}m).map { |server| read_fields(server, id: 'ID', endpoint: 'ENDPOINT') }
          read_fields(body, id: 'ID', name: 'NAME').merge(servers: servers)
        end
      end

      def list_hosts
        Database.list_bodies('host_pool').map do |body|
          host = read_fields(body, name: 'NAME', imDriver: 'IM_MAD', vmDriver: 'VM_MAD', cluster: 'CLUSTER')
          target, port = %w[hostname port].map { |key| read_ssh_options(host[:name])[/^#{key} (.+)$/, 1] }
          address = Identity.resolve(target)
          proxies = identity.scan("host=#{read_ssh_options(host[:name])[/^proxy(?:jump|command) (.+)$/, 1]}")
          host.merge(target: target, port: port.to_i, address: address, isInHostsFile: hosts_file.include?(target),
                     isSource: identity.names.include?(address), proxies: proxies)
        end
      end

      # ssh rejects a configuration that a pod's fsGroup has made writable, unless -F names it.
      def read_ssh_options(name)
        config = "#{Server::HOME}/.ssh/config"
        options = Identity.pod? && File.exist?(config) ? ['-F', config] : []
        @ssh_options ||= {}
        @ssh_options[name] ||= Server.run('ssh', '-G', *options, '--', name)
      end

      def hosts_file
        @hosts_file ||= File.read('/etc/hosts').scrub.gsub(/#.*/, '').downcase.split
      end

      def list_datastores
        Database.list_bodies('datastore_pool').map do |body|
          datastore = read_fields(body, id: 'ID', name: 'NAME', tmDriver: 'TM_MAD', dsDriver: 'DS_MAD', bridges: 'BRIDGE_LIST')
          directory = Server.find_datastore_directory(datastore[:id])
          datastore.merge(File.directory?(directory) ? describe_directory(File.realpath(directory)) : { isDangling: File.symlink?(directory) })
        end
      end

      def describe_directory(path)
        # The last of several mounts on a path is the visible one, such as NFS above autofs.
        mount = JSON.parse(Server.run('findmnt', '-J', '-o', 'SOURCE,TARGET,FSTYPE,OPTIONS', '-T', "#{path}/.")).fetch('filesystems').last
        is_exported = identity.include?(mount['source'].to_s[%r{\A\[?(.+?)\]?:/}, 1].to_s)
        { path: path, mount: mount, isExportedBySource: is_exported,
          bytes: Server.query('du', '-sB1', path).to_i, isEmpty: Dir.children(path).grep_v(/\A\./).empty? }
      end

      def list_hooks
        Database.list_bodies('hook_pool').map { |body| read_fields(body, name: 'NAME', command: 'COMMAND', remote: 'REMOTE') }
      end

      # The VMs with a OneGate URL, and the objects that OpenNebula 7.0 no longer supports.
      def list_affected
        { onegateVms: Database.list_ids('vm_pool', "state <> 6 AND body LIKE '%<ONEGATE_ENDPOINT>%'").size, wildVms: Database.list_ids('vm_pool', WILD_VMS),
          removedNetworks: Database.list_ids('network_pool', %w[ebtables vcenter].map { |name| "body LIKE '%<VN_MAD><![CDATA[#{name}]]>%'" }.join(' OR ')) }
      end
    end
  end
end
