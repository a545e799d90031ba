require 'json'
require 'nokogiri'
require_relative '../runtime/oned'

module Twin
  # Compares what oned answers about each object with what the backup had of it.
  class Comparison
    # Kinds in the API, and their tables.
    KINDS = { 'vm' => 'vm_pool', 'vn' => 'network_pool', 'user' => 'user_pool', 'host' => 'host_pool', 'datastore' => 'datastore_pool',
              'image' => 'image_pool', 'template' => 'template_pool', 'group' => 'group_pool', 'secgroup' => 'secgroup_pool',
              'vmgroup' => 'vmgroup_pool', 'vrouter' => 'vrouter_pool', 'vntemplate' => 'vn_template_pool', 'vdc' => 'vdc_pool',
              'hook' => 'hook_pool', 'document' => 'document_pool', 'cluster' => 'cluster_pool', 'backupjob' => 'backupjob_pool' }.freeze
    LEAVES = 'descendant-or-self::*[not(*)]'.freeze
    # Parts that somebody has written. Others change with the state.
    WRITTEN = "(#{%w[NAME UID GID PERMISSIONS TEMPLATE USER_TEMPLATE].map { |name| "/*/#{name}" }.join('|')})/#{LEAVES}".freeze
    # What oned writes into them by itself, and labels, whose form an upgrade changes.
    OWN = %w[ERROR SCHED_MESSAGE LABELS TOKEN_PASSWORD RESTORED_BACKUP RESTORED_MACHINES_HELD].freeze

    def initialize(oned, folder)
      @oned, @folder = oned, folder
    end

    # Number of objects that are the same, and the others with the reason, by kind.
    def result
      KINDS.select { |_, table| File.exist?(File.join(@folder, table)) }.to_h { |kind, table| [kind, compared(kind, table)] }
    end

    private

    def compared(kind, table)
      others = []
      same = File.foreach(File.join(@folder, table)).count do |line|
        before = Nokogiri::XML([line.strip].pack('H*').force_encoding('UTF-8'), &:huge)
        reason = difference(kind, before) or next true

        others << { name: before.at_xpath('/*/NAME')&.text, reason: reason }
        false
      end
      { same: same, others: others }
    end

    # nil if there is none.
    def difference(kind, before)
      now = @oned.document("one.#{kind}.info", before.at_xpath('/*/ID').text.to_i)
      left = values(now.xpath("/#{LEAVES}")).tally
      lost = values(before.xpath(WRITTEN)).tally.reject { |value, count| left.fetch(value, 0) >= count }
      "#{lost.keys.map(&:first).uniq.first(3).join(', ')} changed" unless lost.empty?
    rescue Oned::Refused => e
      e.message
    end

    # Names and texts.
    def values(leaves)
      leaves.map { |leaf| [leaf.name, leaf.text.strip] }.reject { |name, text| text.empty? || OWN.include?(name) }
    end
  end
end

if $PROGRAM_NAME == __FILE__
  oned = Oned.new(port: 2633, home: '/var/lib/one', timeout: 120)
  puts JSON.generate(Twin::Comparison.new(oned, ARGV.first).result)
end
