require 'json'
require_relative '../monitoring/control'
require_relative '../operations/report'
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
    # How long after the restore the verification waits for operations/reconciler.rb.
    SETTLING_SECONDS = 600
    # The LCM states LCM_INIT and RUNNING, and the image states READY, USED, DISABLED and USED_PERS.
    SETTLED = { 'vm' => ['LCM_STATE', [0, 3]], 'image' => ['STATE', [1, 2, 3, 8]] }.freeze
    # The states in which an operation has failed.
    FAILED = { 'vm' => [*36..42, 44, *46..50, 61], 'image' => [5] }.freeze
    # The scheduler may deploy a VM in the states INIT and PENDING at any time.
    UNSETTLED = [0, 1].freeze
    # The source couldn't monitor such a VM, so the new front-end may find it in any state.
    UNKNOWN = [3, 16].freeze

    def initialize(cloud, expected, start)
      @cloud = cloud
      @expected = expected
      @start = start
    end

    # Returns the number of objects of each kind, a message for each difference, and one for each interrupted operation that has settled.
    def run
      failures = find_missing_files + find_unmonitored_hosts
      wait_for_settling { list_interrupted.all? { |operation| operation.values_at(:is_settled, :has_failed, :is_manual).any? } }
      settled, unsettled = list_interrupted.partition { |operation| operation[:is_settled] }
      failures += unsettled.map { |operation| "#{operation[:text]}, which #{operation[:has_failed] ? 'failed' : "hasn't settled"}. #{operation[:hint]}" }
      notes = settled.map { |operation| "#{operation[:text]}, which is now completed or rolled back. #{operation[:hint]}" }
      { **@expected.slice('files', 'hosts', 'vms').transform_values(&:size), failures: failures + find_changed_vms, settled: notes }
    end

    def wait_for_settling(&block)
      within(@start + SETTLING_SECONDS - Time.now.to_i, every: 5, &block)
    end

    private

    def list_interrupted
      { 'vm' => @expected['busyVms'], 'image' => @expected['busyImages'] }.select { |_, ids| ids&.any? }.flat_map do |kind, ids|
        field, settled = SETTLED[kind]
        objects = kind == 'vm' ? @cloud.everybodys(kind, Cloud::ALL) : @cloud.everybodys(kind)
        states = objects.to_h { |object| ['ID', field].map { |name| object.at_xpath(name).text.to_i } }
        ids.map do |id|
          { text: "the cutover interrupted an operation of #{kind.sub('vm', 'VM')} #{id}", hint: "See `one one#{kind} show #{id}`",
            is_settled: [nil, *settled].include?(states[id]), has_failed: FAILED[kind].include?(states[id]), is_manual: manual?(kind, id) }
        end
      end
    end

    # The reconciler leaves most operations in a restored database to the operator. It reports a VM's backup as a separate kind.
    def manual?(kind, id)
      kinds = kind == 'vm' ? %w[vm backup] : [kind]
      Operations::Report.read.any? { |entry| entry[:manual] && entry[:id] == id && kinds.include?(entry[:kind]) }
    end

    def find_missing_files
      images = @cloud.everybodys('image').to_h { |image| [image.at_xpath('SOURCE').text, image] }.slice(*@expected['files'])
      images.reject { |path, _| File.file?(path) }.map { |path, image| "the file of image #{image.at_xpath('ID').text} is missing: #{path}" }
    end

    # A host's state is that of the source until it reports, and its first report returns over SSH.
    def find_unmonitored_hosts
      silent = @expected['hosts'] & @cloud.list('host').map { |host| host.at_xpath('ID').text.to_i }
      within(MONITORING_SECONDS, every: 2) do
        reported = silent.select { |id| monitored?(@cloud.show('host', id)) }
        (silent -= reported - Monitoring::Control.read_status.fetch('unconfirmed')).empty?
      end
      silent.map { |id| "host #{id} isn't monitored. Run `status` for the cause" }
    end

    def monitored?(host)
      %w[1 2].include?(host.at_xpath('STATE').text) && host.at_xpath('MONITORING/TIMESTAMP')&.text.to_i >= @start
    end

    def find_changed_vms
      vms = @cloud.everybodys('vm', Cloud::ALL)
      states = vms.to_h { |vm| [vm.at_xpath('ID').text.to_i, %w[STATE LCM_STATE].map { |name| vm.at_xpath(name).text.to_i }] }.except(*@expected['busyVms'])
      @expected['vms'].filter_map do |id, *former|
        next if UNSETTLED.include?(former.first) || former == UNKNOWN
        next if !states.key?(id) || states[id] == former
        next if requested?(@cloud.show('vm', id))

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
  verification = Migration::Verification.new(cloud, expected, File.mtime(Migration::Verification::RESTORED).to_i)
  # The reconciler also settles services, networks and marketplace apps. `check` reports those that remain.
  verification.wait_for_settling { Operations::Report.read.all? { |entry| entry[:manual] } }
  puts JSON.generate(verification.run)
end
