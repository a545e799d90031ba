require_relative 'command'

# A front-end is at a second site if it was restored by a stack that declares none of the backup's hosts. The first site may still be running, so the
# second site neither connects to the first site's hosts nor writes to its repositories.
module SecondSite
  # Template attribute of the first site's hosts and backup datastores.
  MARK = 'FIRST_SITE'.freeze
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

    # Returns the restic tags for the snapshots of a site. A first site has no ID and no tag.
    def list_tags(site)
      site ? ["site-#{site}"] : []
    end

    # Raises if a repository has snapshots that another site made of the same cloud. The block lists the repository's snapshots.
    def reject_foreign_repository(repository, cloud, site)
      return if site.nil?

      tags = yield.map { |snapshot| snapshot['tags'].to_a }
      return if tags.none? { |own| own.include?("cloud-#{cloud}") && (own & OWNER_TAGS).any? && (own & list_tags(site)).empty? }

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
