require 'json'
require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/command'

module Migration
  # Compares a migrated front-end with what its source had when it stopped.
  class Verification
    include Clock

    EXPECTATIONS = "#{Dir.home}/.opennebula-kubernetes/migrated".freeze
    RESTORED = "#{Dir.home}/.opennebula-kubernetes/restored".freeze
    MONITORING_SECONDS = 240
    # The scheduler may deploy a VM in the states INIT and PENDING at any time.
    UNSETTLED = [0, 1].freeze

    def initialize(cloud, expected, start)
      @cloud = cloud
      @expected = expected
      @start = start
    end

    # Returns the number of objects of each kind, and a sentence for each difference.
    def run
      failures = find_missing_files + find_unmonitored_hosts + find_changed_vms
      { **@expected.slice('files', 'hosts', 'vms').transform_values(&:size), failures: failures }
    end

    private

    def find_missing_files
      images = @cloud.list('image').to_h { |image| [image.at_xpath('SOURCE').text, image] }.slice(*@expected['files'])
      images.reject { |path, _| File.file?(path) }.map { |path, image| "the file of image #{image.at_xpath('ID').text} is missing: #{path}" }
    end

    # A host's state is that of the source until it reports.
    def find_unmonitored_hosts
      silent = @expected['hosts'] & @cloud.list('host').map { |host| host.at_xpath('ID').text.to_i }
      within(MONITORING_SECONDS, every: 2) { (silent = silent.reject { |id| monitored?(@cloud.show('host', id)) }).empty? }
      silent.map { |id| "host #{id} isn't monitored. Run `status` for the cause" }
    end

    def monitored?(host)
      %w[1 2].include?(host.at_xpath('STATE').text) && host.at_xpath('MONITORING/TIMESTAMP')&.text.to_i >= @start
    end

    def find_changed_vms
      states = @cloud.list('vm', Cloud::ALL).to_h { |vm| [vm.at_xpath('ID').text.to_i, %w[STATE LCM_STATE].map { |name| vm.at_xpath(name).text.to_i }] }
      @expected['vms'].filter_map do |id, *former|
        next if UNSETTLED.include?(former.first) || !states.key?(id) || states[id] == former || requested?(@cloud.show('vm', id))

        "VM #{id} has the state #{states[id].join('/')} instead of #{former.join('/')}. See `one onevm show #{id}`"
      end
    end

    # True if a user has acted on the VM since the API came back.
    def requested?(machine)
      machine.xpath('HISTORY_RECORDS/HISTORY').any? do |record|
        started, ended, request = %w[STIME ETIME REQUEST_ID].map { |name| record.at_xpath(name).text.to_i }
        request >= 0 && (ended.zero? || [started, ended].max >= @start)
      end
    end
  end
end

if $PROGRAM_NAME == __FILE__
  cloud = Cloud.new(Oned.new(port: 2633, timeout: 120))
  expected = JSON.parse(File.read(Migration::Verification::EXPECTATIONS))
  puts JSON.generate(Migration::Verification.new(cloud, expected, File.mtime(Migration::Verification::RESTORED).to_i).run)
end
