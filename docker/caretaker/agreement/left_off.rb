require_relative '../placement/machine'
require_relative '../runtime/reality'

module Agreement
  # Machines that were on when a restored backup was made, and ran nowhere when it was compared with all hypervisors. Their hosts may have lost
  # their power since, or their owners may have switched them off: nobody knows. So they stay off until a person starts them.
  class LeftOff
    # Attributes of cluster 0: their numbers, and when the comparison has ended.
    LIST, ENDED = 'RESTORED_MACHINES_OFF', 'RESTORED_COMPARED'
    # Seconds for which they are named.
    WEEK = 7 * 86_400

    # Their numbers, by the role check's answer. DEAD are names of hosts that were off, so that nobody could ask them.
    def self.numbers(cloud, compared, dead)
      found = compared.fetch('findings', []).group_by { |finding| finding['kind'] }
      missing, elsewhere = %w[not-running running-elsewhere].map { |kind| found.fetch(kind, []).map { |finding| finding.dig('machine', 'id') } }
      backup = Reality.attribute(cloud, Reality::MARK).to_i
      machines = Placement::Machine.all(cloud).select do |machine|
        # OpenNebula may have noticed it first.
        missing.include?(machine.id) || machine.fell?(backup) || (dead.include?(machine.host_name) && machine.active?)
      end
      machines.map(&:id) - elsewhere
    end

    # When the comparison has ended, in seconds since 1970. Before that, the database says nothing true of machines that went off.
    attr_reader :ended

    # Takes cluster 0, as OpenNebula shows it.
    def initialize(cluster)
      list, ended = [LIST, ENDED].map { |name| cluster&.at_xpath("TEMPLATE/#{name}")&.text.to_s }
      @numbers, @ended = list.split.map(&:to_i), ended.to_i
    end

    # False once somebody has started it.
    def include?(machine)
      @numbers.include?(machine.id) && machine.since < @ended
    end

    def recent?
      Time.now.to_i < @ended + WEEK
    end
  end
end
