require 'json'
require_relative 'cloud'

# The progress of a failover away from this site, and each VM's state before that failover. The record is an attribute of cluster 0, so every replica
# has it, and the front-end's backup takes it to the second site.
class FailoverRecord
  CLUSTER = 0
  ATTRIBUTE = 'FAILOVER'.freeze
  # The attribute's name at the second site, where the record only describes the first site's VMs.
  HANDED_OVER = 'FIRST_SITE_FAILOVER'.freeze
  # A planned failover is STOPPING until each VM has its last backup and is locked. HELD follows a failover that this site didn't plan.
  STOPPING = 'stopping'.freeze
  STOPPED = 'stopped'.freeze
  CANCELING = 'canceling'.freeze
  HELD = 'held'.freeze

  class << self
    def read(cloud, attribute = ATTRIBUTE)
      text = cloud.show('cluster', CLUSTER).at_xpath("TEMPLATE/#{attribute}")&.text.to_s
      new(cloud, text.empty? ? {} : JSON.parse(text))
    rescue JSON::ParserError
      raise Problem, "the attribute #{attribute} of cluster #{CLUSTER} isn't valid JSON. Correct it with `onecluster update #{CLUSTER}`"
    end

    # Renames the attribute in the database row of cluster 0, and returns the row.
    def hand_over(cluster)
      cluster.xpath("TEMPLATE/#{HANDED_OVER}").remove
      cluster.xpath("TEMPLATE/#{ATTRIBUTE}").each { |record| record.name = HANDED_OVER }
      cluster
    end
  end

  def initialize(cloud, fields)
    @cloud = cloud
    @fields = fields
  end

  # - state, since: one of the constants above, or nil, and the time at which that state began
  # - notice, dismissed: the second site's notice that it has taken over, and a notice that an administrator has overruled
  # - mode: the backup job's MODE before the failover changed it
  %w[state since notice dismissed mode].each { |name| define_method(name) { @fields[name] } }

  # Identifies one set of last backups. Returns nil until the VMs are locked, and for a record of an earlier release.
  def attempt
    @fields['attempt'] if state == STOPPED
  end

  # Returns an entry for each VM ID. caretaker/failover/entry.rb lists its keys.
  def vms
    @vms ||= @fields.fetch('vms', {}).transform_keys(&:to_i)
  end

  # The IDs of the VMs that stay at this site.
  def excluded
    @fields.fetch('excluded', [])
  end

  # The IDs of the VMs that the failover is responsible for. The others get their usual backups and restarts.
  def moving
    state == CANCELING && !notice ? [] : vms.keys - excluded
  end

  # Returns why VMs must not start at this site, in words that follow "because", or nil.
  def reason
    return "a second site has taken over this site's VMs" if notice

    "a planned failover is moving this site's VMs to a second site" if state
  end

  def update(**changes)
    changes[:since] = Time.now.to_i if changes[:state] && changes[:state] != state
    replace(**@fields.transform_keys(&:to_sym), **changes)
  end

  # Replaces the entry of each of these VMs with the block's result. Nil removes it.
  def update_vms(machines)
    entries = vms.merge(machines.to_h { |machine| [machine.id, yield(vms.fetch(machine.id, {}), machine)] }).compact
    update(vms: entries) unless entries == vms
  end

  def replace(**fields)
    text = JSON.generate(fields.compact)
    @cloud.update('cluster', CLUSTER, ATTRIBUTE => text)
    @fields = JSON.parse(text)
    @vms = nil
  end
end
