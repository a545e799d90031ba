require_relative 'finding'
require_relative 'rule'

module Check
  # Servers that OpenNebula has as several hosts, such as by IP address and by name.
  class Duplicates
    # `answers` are those of the hosts, by name.
    def initialize(answers)
      identified = answers.except(Hypervisors::FRONT_END).select { |_, answer| answer.identity }
      @groups = identified.keys.group_by { |host| identified[host].identity }.values.reject(&:one?).map(&:sort)
    end

    # Returns why each of these hosts can't be compared: every VM on the server would seem to run twice.
    def reasons
      @groups.flat_map { |hosts| hosts.map { |host| [host, "it is the same server as #{(hosts - [host]).join(' and ')}"] } }.to_h
    end

    def findings
      @groups.map do |hosts|
        Finding.new(kind: 'duplicate-host', object: hosts.first, hosts: hosts,
                    sentence: "The hosts #{hosts.join(' and ')} are the same server, so its capacity counts several times.",
                    advice: "Keep the host that has the VMs. Remove the others from `hypervisors`, or delete them with `#{Rule::ONE} onehost delete`.")
      end
    end
  end
end
