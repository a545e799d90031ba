require 'fileutils'
require_relative '../database/addresses'
require_relative '../runtime/failover_record'
require_relative '../runtime/program'
require_relative '../runtime/second_site'
require_relative '../runtime/states'
require_relative 'aliases'

module Backup
  # Changes a downloaded backup, before oned starts, so that a second site leaves the first site's hosts and storage alone. In a failback, the hosts
  # and storage that an earlier failover has detached from this site are attached again.
  #
  # Usage: detach_first_site.rb HOME TABLE_PREFIX sqlite|mysql DECLARED_NAME_OR_ADDRESS...
  # Reads the body of each host and datastore and of cluster 0 in hexadecimal, prints SQL statements, and writes files in HOME. Does nothing at the
  # first site.
  class DetachFirstSite
    SYSTEM_DATASTORE = '1'.freeze
    BACKUP_DATASTORE = '3'.freeze
    READY = 0
    DISABLED = 1
    # No driver has this name, so OpenNebula can't mount the datastore, or write, lock or delete anything in it.
    MISSING_DRIVER = 'first-site'.freeze
    # Transfer drivers that keep disks on the front-end's volume and on each host's own disk.
    LOCAL_DRIVERS = %w[local ssh].freeze
    # Attributes of a detached datastore: its site's hosts, and its previous state.
    HOSTS = 'FIRST_SITE_HOSTS'.freeze
    STATE = 'FIRST_SITE_STATE'.freeze
    # Names that ssh doesn't interpret as patterns.
    HOST_NAME = /\A[\w.:-]+\z/

    def initialize(lines, declared)
      bodies = lines.map { |line| Nokogiri::XML([line.chomp].pack('H*').force_encoding('UTF-8'), &:huge).root }.group_by(&:name)
      @hosts, @datastores, @clusters = %w[HOST DATASTORE CLUSTER].map { |name| bodies.fetch(name, []) }
      @declared = declared.map(&:downcase)
      # Hosts that an earlier failover left behind don't count, so a failback can reuse their names.
      @first_site_hosts = @hosts.reject { |host| SecondSite.marked?(host) }.map { |host| read(host, 'NAME') }
    end

    def second_site?
      return false if @first_site_hosts.empty? || @declared.empty?
      return false if declared?(@first_site_hosts)

      !Aliases.overlap?(@first_site_hosts, @declared)
    end

    def write_files(home)
      # Datastore drivers connect to the servers in BRIDGE_LIST, which need not be hosts.
      bridges = @datastores.reject { |datastore| returning?(datastore) }.flat_map { |datastore| list_bridges(datastore) }
      names = (@hosts.map { |host| read(host, 'NAME') } | bridges).grep(HOST_NAME).reject { |name| declared?([name]) }
      files = { SecondSite::BLOCKED_HOSTS => names.map { |name| SecondSite.format_blocked_host(name) }.join,
                SecondSite::ID_FILE => SecondSite.generate_id(SecondSite.read_id(home)) }
      files.each do |path, content|
        FileUtils.mkdir_p(File.dirname("#{home}/#{path}"))
        File.write("#{home}/#{path}", content, perm: 0o600)
      end
    end

    def build_statements(prefix, dialect)
      @hosts.map { |host| "UPDATE #{prefix}host_pool SET state = #{update_host(host)}, #{format_body(host, dialect)}" } +
        @datastores.filter_map { |datastore| "UPDATE #{prefix}datastore_pool SET #{format_body(datastore, dialect)}" if update_datastore(datastore) } +
        @clusters.map { |cluster| "UPDATE #{prefix}cluster_pool SET #{format_body(FailoverRecord.hand_over(cluster), dialect)}" }
    end

    private

    def read(body, path)
      body.at_xpath(path)&.text.to_s
    end

    def declared?(names)
      names.any? { |name| @declared.include?(name.downcase) }
    end

    def list_bridges(datastore)
      read(datastore, 'TEMPLATE/BRIDGE_LIST').split - ['localhost']
    end

    def returning?(datastore)
      SecondSite.marked?(datastore) && declared?(read(datastore, "TEMPLATE/#{HOSTS}").split)
    end

    def remote?(datastore)
      !LOCAL_DRIVERS.include?(read(datastore, 'TM_MAD')) || list_bridges(datastore).any? || read(datastore, 'TEMPLATE/NFS_AUTO_ENABLE').casecmp?('YES')
    end

    # Returns the host's new state. A returning host keeps its record, which can still have VMs that were never restored.
    def update_host(host)
      returning = declared?([read(host, 'NAME')])
      annotate(host, SecondSite::MARK => (SecondSite::CURRENT unless returning))
      (returning ? HostState::INIT : HostState::OFFLINE).tap { |state| replace(host, 'STATE | PREV_STATE', state) }
    end

    # Returns nil if the datastore stays as it is.
    def update_datastore(datastore)
      return attach_storage(datastore) if returning?(datastore)
      return annotate(datastore, SecondSite::MARK => SecondSite::EARLIER) if SecondSite.marked?(datastore)
      return detach_backups(datastore) if read(datastore, 'TYPE') == BACKUP_DATASTORE

      detach_storage(datastore) if remote?(datastore)
    end

    def detach_backups(datastore)
      replace(datastore, 'DS_MAD | TEMPLATE/DS_MAD', MISSING_DRIVER)
      # The nightly VM backup deletes old backups from every datastore that has MANAGED_BY.
      annotate(datastore, SecondSite::MARK => SecondSite::CURRENT, 'MANAGED_BY' => nil)
    end

    # The template keeps the real drivers, so `onedatastore update` brings them back.
    def detach_storage(datastore)
      annotate(datastore, SecondSite::MARK => SecondSite::CURRENT, HOSTS => @first_site_hosts.join(' '), STATE => read(datastore, 'STATE'))
      replace(datastore, 'STATE', DISABLED) if read(datastore, 'TYPE') == SYSTEM_DATASTORE
      replace(datastore, 'DS_MAD[. != "-"] | TM_MAD', MISSING_DRIVER)
    end

    def attach_storage(datastore)
      replace(datastore, 'STATE', read(datastore, "TEMPLATE/#{STATE}")[/\d/] || READY)
      %w[DS_MAD TM_MAD].each { |name| replace(datastore, "#{name}[. = '#{MISSING_DRIVER}']", read(datastore, "TEMPLATE/#{name}")) }
      annotate(datastore, SecondSite::MARK => nil, HOSTS => nil, STATE => nil)
    end

    def replace(body, path, value)
      body.xpath(path).each { |element| element.content = value.to_s }
    end

    # Sets template attributes, and removes those whose value is nil.
    def annotate(body, attributes)
      attributes.each do |name, value|
        body.xpath("TEMPLATE/#{name}").remove
        body.at_xpath('TEMPLATE').add_child(body.document.create_element(name) << body.document.create_cdata(value)) if value
      end
    end

    def format_body(body, dialect)
      digits = body.to_xml(encoding: 'UTF-8', save_with: Database::Addresses::FORMAT).unpack1('H*')
      "body = #{format(Database::Addresses::TEXTS.fetch(dialect).first, digits)} WHERE oid = #{Integer(body.at_xpath('ID').text)};"
    end
  end
end

if $PROGRAM_NAME == __FILE__
  Program.run do
    home, prefix, dialect, *declared = ARGV
    backup = Backup::DetachFirstSite.new($stdin.readlines, declared)
    next unless backup.second_site?

    backup.write_files(home)
    puts backup.build_statements(prefix, dialect)
  end
end
