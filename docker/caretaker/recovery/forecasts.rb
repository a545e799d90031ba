require 'delegate'
require_relative '../runtime/clock'
require_relative 'host'
require_relative 'relocation'

module Recovery
  # Forecasts for each host what would happen to its virtual machines if it died. The host's attribute RECOVERY_FORECAST
  # has the result, for `status`, Sunstone and the exporter.
  class Forecasts
    include Clock

    KEY = 'RECOVERY_FORECAST'.freeze
    # Reason why nothing would prove that the host is dead.
    LACK = 'RECOVERY_LACKS_PROOF'.freeze
    # Share of the time for forecasts, so that a large cloud doesn't keep a processor busy.
    SHARE = 0.05
    # Seconds between two looks at a host, at the least.
    PAUSE = 60

    # One look asks OpenNebula once.
    class Answers < SimpleDelegator
      def document(*call)
        @known ||= {}
        @known[call] ||= super
      end
    end

    # Only the pod that watches knows the proofs. Others read what it has written.
    def initialize(oned, proofs = nil)
      @cloud, @proofs = Cloud.new(oned), proofs
    end

    # Writes them down, and returns the seconds until the next look.
    def look
      started = now
      all.each { |host, text| host.note(@cloud, KEY => text, LACK => lack(host)) }
      [PAUSE, (now - started) / SHARE].max
    end

    # Sentences by host. `without` are names of hosts that are about to be removed. They have to be empty by then, so what runs there
    # doesn't count.
    def all(without: [])
      answers = Answers.new(@cloud)
      removed, hosts = Host.all(@cloud).partition { |host| without.include?(host.name) }
      hosts.to_h { |host| [host, forecast(host, answers, removed.map(&:id))] }
    end

    private

    def forecast(host, answers, removed)
      text = Relocation.new(answers, host.id, removed: removed, held: host.attribute(Relocation::NFS3) == 'YES').forecast(host.name)
      return text if lack(host).empty?

      text.sub(/(\d+ of )(\d+) virtual machines start elsewhere/) do
        "0 of #{Regexp.last_match(2)} virtual machines start elsewhere automatically, because #{lack(host)}. " \
          "After `npx opennebula-kubernetes hypervisors dead #{host.name}`, #{Regexp.last_match(1)}them do"
      end
    end

    def lack(host)
      (@proofs ? @proofs.lack(host) : host.attribute(LACK)).to_s
    end
  end
end
