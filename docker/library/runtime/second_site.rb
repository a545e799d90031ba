require 'securerandom'
require_relative 'command'

# A front-end is at a second site if it was restored by a stack that declares none of the backup's hosts. The first site may still be running, so the
# second site neither connects to the first site's hosts nor writes to its repositories.
module SecondSite
  # Template attribute of the hosts and datastores of other sites. The value is CURRENT for the site from which this front-end was restored, and
  # EARLIER for the sites before that.
  MARK = 'FIRST_SITE'.freeze
  CURRENT = 'YES'.freeze
  EARLIER = 'EARLIER'.freeze
  # A site's ID has a random part, followed by the random part of the site from which it was restored. A first site has no ID, and counts as zeros.
  PART_LENGTH = 16
  NO_ID = ('0' * PART_LENGTH).freeze
  # Paths in oneadmin's home directory: the SSH configuration that blocks the first site's hosts, and the second site's random ID.
  BLOCKED_HOSTS = '.ssh/hypervisors.first-site'.freeze
  ID_FILE = '.opennebula-kubernetes/site'.freeze
  # Tags of the snapshots that identify the site that owns a repository: front-end backups, and catalogs of VM backups.
  OWNER_TAGS = %w[front-end catalog].freeze

  class << self
    # Returns the ID of the second site whose files are in the home directory, or nil at a first site.
    def read_id(home)
      File.read("#{home}/#{ID_FILE}").chomp if File.exist?("#{home}/#{ID_FILE}")
    end

    # Returns the ID of a new site that is restored from the site with this ID.
    def generate_id(previous)
      "#{SecureRandom.hex(PART_LENGTH / 2)}#{get_own_part(previous)}"
    end

    def get_own_part(site)
      (site || NO_ID)[0, PART_LENGTH]
    end

    # Returns nil at a first site, and for an ID of an earlier release.
    def get_previous_part(site)
      site[PART_LENGTH..] if site && site.size > PART_LENGTH
    end

    # Returns true if a host or datastore belongs to another site.
    def marked?(element)
      !element.at_xpath("TEMPLATE/#{MARK}")&.text.to_s.empty?
    end

    # Returns true if the site from which `site` was restored has written a snapshot. If that site is unknown, every other site counts.
    def from_first_site?(snapshot, site)
      writer = get_own_part(snapshot['tags'].to_a.filter_map { |tag| tag[/\Asite-(\h+)\z/, 1] }.first)
      previous = get_previous_part(site)
      previous ? writer == previous : writer != get_own_part(site)
    end

    # Returns the restic tags for the snapshots of a site. A first site has no ID and no tag.
    def list_tags(site)
      site ? ["site-#{site}"] : []
    end

    # Raises if a repository has snapshots that the first site made of the same cloud. The block lists the repository's snapshots. A site that
    # takes over again after a failback can reuse its own repositories.
    def reject_foreign_repository(repository, cloud, site)
      return if site.nil?

      of_cloud = yield.select { |snapshot| snapshot['tags'].to_a.include?("cloud-#{cloud}") }
      owners = of_cloud.select { |snapshot| (snapshot['tags'] & OWNER_TAGS).any? }
      return if owners.none? { |snapshot| from_first_site?(snapshot, site) }

      raise Problem, describe_foreign_repository(repository)
    end

    def describe_foreign_repository(repository)
      "the repository #{repository} belongs to the site from which this front-end was restored, so it is read-only here. Use another bucket or prefix."
    end

    # Returns the SSH configuration that makes every connection to a host fail. The invalid address also stops direct connections to the SSH port.
    def format_blocked_host(name)
      "Host #{name}\n  HostName first-site.invalid.\n  ProxyCommand sh -c 'echo %n belongs to the first site, to which this front-end never connects >&2'\n"
    end

    # Removes hosts from the SSH configuration that blocks the first site's hosts.
    def unblock_hosts(home, names)
      file = "#{home}/#{BLOCKED_HOSTS}"
      return unless File.exist?(file)

      blocks = File.read(file).split(/^(?=Host )/).reject { |block| names.include?(block[/\AHost (\S+)/, 1]) }
      File.write("#{file}.new", blocks.join, perm: 0o600)
      File.rename("#{file}.new", file)
    end
  end
end
