require 'json'
require_relative '../check/hypervisors'

module Operations
  # Asks hosts about the VMs of interrupted operations, with one connection per host.
  module Hosts
    PROBE = File.read("#{__dir__}/probe.rb").freeze

    # What a host shows of a VM. `state` is nil without a domain, and `error` says why the host couldn't be asked.
    View = Struct.new(:state, :job, :devices, :processes, :files, :error, keyword_init: true) do
      def domain? = !state.nil?
    end

    class << self
      # @param cloud [Cloud]
      # @param operations [Array<Operation>]
      # @return [Hash{Operation => Hash{String => View}}]
      def inspect_all(cloud, operations)
        names = operations.flat_map(&:hosts).uniq
        known = names.to_h { |name| [name, find_host(cloud, name)] }
        answers = Command.parallel(names, at_once: Check::Hypervisors::AT_ONCE) do |name|
          own = operations.select { |operation| operation.hosts.include?(name) }
          [name, own.zip(ask(known[name], own)).to_h]
        end.to_h
        operations.to_h { |operation| [operation, operation.hosts.to_h { |name| [name, answers[name][operation]] }] }
      end

      private

      # oned allows no quote in a host's name.
      def find_host(cloud, name)
        id = cloud.select_ids("host_pool WHERE name = '#{name}'").first
        id && Check::Hypervisors::Host.new(cloud.show('host', id))
      end

      def ask(host, operations)
        obstacle = host ? host.obstacle(nil) : 'it is no longer a host of this cloud'
        raise Problem, obstacle if obstacle

        text = Check::Hypervisors.run(host.name, PROBE, operations.map(&:build_probe_request), tries: 1, silence: Check::Hypervisors::SILENCE)
        # A login script may print something first.
        answers = Array(JSON.parse(text.lines.last.to_s, symbolize_names: true))
        operations.each_index.map { |index| parse(answers[index]) }
      rescue Problem, JSON::ParserError => e
        [View.new(error: sanitize(e.message))] * operations.size
      end

      def parse(answer)
        raise Problem, 'its response is incomplete' unless answer.is_a?(Hash) && answer.values_at(:processes, :files).all?(Array)

        lists = %i[devices processes files].to_h { |name| [name, Array(answer[name]).map { |text| sanitize(text) }] }
        View.new(**lists, **answer.slice(:state, :job).compact.transform_values { |text| sanitize(text) })
      end

      def sanitize(text) = text.to_s.scrub[0, 300].gsub(/[[:cntrl:]]/, ' ')
    end
  end
end
