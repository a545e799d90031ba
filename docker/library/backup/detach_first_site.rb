require 'fileutils'
require 'securerandom'
require_relative '../database/addresses'
require_relative '../runtime/program'
require_relative '../runtime/second_site'
require_relative '../runtime/states'

module Backup
  # Changes a downloaded backup, before oned starts, so that a second site leaves the first site's hosts and backup datastores alone.
  #
  # Usage: detach_first_site.rb HOME TABLE_PREFIX sqlite|mysql DECLARED_HOST...
  # Reads the body of each host and datastore in hexadecimal, prints SQL statements, and writes files in HOME. Does nothing at the first site.
  class DetachFirstSite
    BACKUP_DATASTORE = '3'.freeze
    # No driver has this name, so OpenNebula can't write, lock or delete anything in the datastore.
    MISSING_DRIVER = 'first-site'.freeze
    # Names that ssh doesn't interpret as patterns.
    HOST_NAME = /\A[\w.:-]+\z/

    def initialize(lines, declared)
      bodies = lines.map { |line| Nokogiri::XML([line.chomp].pack('H*').force_encoding('UTF-8'), &:huge).root }
      @hosts, @datastores = bodies.partition { |body| body.name == 'HOST' }
      @declared = declared
    end

    # Hosts that an earlier failover left behind don't count, so a failback can reuse their names.
    def second_site?
      names = @hosts.reject { |host| host.at_xpath("TEMPLATE/#{SecondSite::MARK}") }.map { |host| host.at_xpath('NAME').text }
      names.any? && @declared.any? && (names.map(&:downcase) & @declared.map(&:downcase)).empty?
    end

    def write_files(home)
      # Datastore drivers connect to the servers in BRIDGE_LIST, which need not be hosts.
      bridges = @datastores.flat_map { |datastore| datastore.at_xpath('TEMPLATE/BRIDGE_LIST')&.text.to_s.split } - @declared - ['localhost']
      names = (@hosts.map { |host| host.at_xpath('NAME').text } | bridges).grep(HOST_NAME)
      { SecondSite::BLOCKED_HOSTS => names.map { |name| SecondSite.format_blocked_host(name) }.join, SecondSite::ID_FILE => SecureRandom.hex(8) }
        .each do |path, content|
          FileUtils.mkdir_p(File.dirname("#{home}/#{path}"))
          File.write("#{home}/#{path}", content, perm: 0o600)
        end
    end

    def build_statements(prefix, dialect)
      backups = @datastores.select { |datastore| datastore.at_xpath('TYPE').text == BACKUP_DATASTORE }
      @hosts.each { |host| replace(host, 'STATE | PREV_STATE', HostState::OFFLINE) }
      backups.each do |datastore|
        replace(datastore, 'DS_MAD | TEMPLATE/DS_MAD', MISSING_DRIVER)
        # The nightly VM backup deletes old backups from every datastore that has this attribute.
        datastore.xpath('TEMPLATE/MANAGED_BY').remove
      end
      @hosts.map { |host| "UPDATE #{prefix}host_pool SET state = #{HostState::OFFLINE}, #{format_marked_body(host, dialect)}" } +
        backups.map { |datastore| "UPDATE #{prefix}datastore_pool SET #{format_marked_body(datastore, dialect)}" }
    end

    private

    def replace(body, path, value)
      body.xpath(path).each { |element| element.content = value.to_s }
    end

    def format_marked_body(body, dialect)
      body.xpath("TEMPLATE/#{SecondSite::MARK}").remove
      body.at_xpath('TEMPLATE').add_child("<#{SecondSite::MARK}><![CDATA[YES]]></#{SecondSite::MARK}>")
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
