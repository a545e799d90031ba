require_relative 'support'
require 'minitest/mock'
Image.load('operations/reconciler', 'check/interruptions', 'metrics/interruptions', 'metrics/exposition', 'migration/verification')

# Has what operations/driver.rb relies on. Its one action runs the block that it is given.
class OpenNebulaDriver
  def initialize(*)
    @actions = { TRANSFER: { method: ->(_, work) { work.call } } }
    @action_queue = []
    @action_running = {}
    @threads_mutex = Mutex.new
  end

  def start_driver = nil
  def admit(_name, _id, message) = yield(message)
  alias confine admit
  def send_message(*) = nil
  def trigger_action(name, id, work) = @actions[name][:method].call(id, work)
end
Image.load('operations/driver', 'drivers/pipeline')
OpenNebulaDriver.prepend(Drivers::Pipeline, Operations::Driver)

class ReconcilerTest < Minitest::Test
  Vm = Operations::Vm
  ACTIONS = Operations::Activity::DIRECTORY

  # Serves objects by API name and ID, and records the calls that change something.
  class FakeCloud < Cloud
    attr_reader :objects, :changes
    attr_accessor :failure

    def initialize
      super(nil)
      @changes = []
      @objects = { ['cluster', 0] => '<CLUSTER/>', ['datastore', 0] => "<DATASTORE><BASE_PATH>#{Dir.mktmpdir}</BASE_PATH></DATASTORE>" }
    end

    def call(method, *values)
      return @objects.fetch([method.delete_suffix('.info'), values.first]) if method.end_with?('.info')

      @changes << [method, *values]
      raise failure if failure
    end

    def select_ids(source) = @objects.keys.filter_map { |kind, id| id if source.start_with?("#{kind}_pool WHERE") }
  end

  def setup
    FileUtils.rm_rf([*Dir[Image.path('/run/one/*')], Vm::REMOTES, Vm::CHANGED_REMOTES])
    File.write(Vm::MISMATCHES, '')
    FileUtils.mkdir_p([ACTIONS, Image.path('/run/one/raft'), Image.path('/run/one/public')])
    FileUtils.mkdir_p([Vm::REMOTES, Vm::PACKAGED_REMOTES, Vm::CHANGED_REMOTES].product(%w[tm/local tm/ssh tm/fs_lvm_ssh vmm/kvm]).map { |path| path.join('/') })
    %w[vmm tm datastore].each { |driver| Operations::Activity.publish(driver, []) }
    @cloud = FakeCloud.new
    @views = build_views
    @time = Process.clock_gettime(Process::CLOCK_MONOTONIC)
  end

  def add_vm(state, action: 0, driver: 'local', xml: '')
    records = %w[source target].each_with_index.map do |host, sequence|
      "<HISTORY><SEQ>#{sequence}</SEQ><HOSTNAME>#{host}</HOSTNAME><DS_ID>0</DS_ID><STIME>100</STIME><VM_MAD>kvm</VM_MAD>" \
        "<TM_MAD>#{driver}</TM_MAD><ACTION>#{action}</ACTION></HISTORY>"
    end
    fields = "<ID>7</ID><STATE>3</STATE><LCM_STATE>#{Vm::STATES.key(state) || 3}</LCM_STATE>"
    @cloud.objects[['vm', 7]] = "<VM>#{fields}#{xml}<HISTORY_RECORDS>#{records.join}</HISTORY_RECORDS></VM>"
    Vm.new(@cloud, @cloud.show('vm', 7))
  end

  def build_views(source = nil, target = nil, **more)
    { 'source' => source, 'target' => target }.transform_values do |state|
      Operations::Hosts::View.new(state: state, processes: [], files: [], devices: [], **more)
    end
  end

  def decide(state, views = @views, restored_at: 0, **options) = add_vm(state, **options).decide(views, restored_at)

  def run_passes(count, takeover: true)
    @reconciler ||= Operations::Reconciler.new(@cloud, 1000, takeover: takeover)
    Operations::Hosts.stub(:inspect_all, ->(_, operations) { operations.to_h { |operation| [operation, @views] } }) do
      capture_io { count.times { @reconciler.stub(:now, @time += 5) { @done = @reconciler.run_pass } } }
    end
  end

  def write_script(name, text, packaged: 'packaged')
    File.write("#{Vm::REMOTES}/#{name}", text)
    File.write("#{Vm::PACKAGED_REMOTES}/#{name}", packaged)
  end

  # Runs a driver that receives a transfer, sends this message, and exits.
  def run_driver(*message)
    Process.wait(fork do
      driver = OpenNebulaDriver.new('tm/').tap(&:start_driver)
      driver.trigger_action(:TRANSFER, 7, -> { driver.send_message(*message, 7) })
      exit!
    end)
  end

  def test_settles_each_state_from_what_the_hosts_show
    {
      ['PROLOG'] => %i[repeat], ['PROLOG_MIGRATE_POWEROFF'] => %i[repeat], ['EPILOG'] => %i[repeat], ['BOOT'] => %i[repeat],
      ['BOOT_UNDEPLOY'] => %i[repeat_after_failure], ['BOOT_MIGRATE', nil, 'running'] => %i[connect_network record_deploy_id confirm],
      ['SHUTDOWN_POWEROFF', nil, 'running'] => %i[fail_operation], ['SHUTDOWN_UNDEPLOY'] => %i[clean_network confirm],
      %w[SAVE_MIGRATE running] => %i[fail_operation], ['SAVE_STOP'] => %i[verify_save_driver repeat], %w[MIGRATE running] => %i[repeat],
      ['MIGRATE', nil, 'paused'] => %i[connect_network resume_domain clean_network clean_source confirm],
      ['BACKUP', nil, 'running'] => %i[clean_backup fail_operation], ['MIGRATE'] => [], %w[MIGRATE running running] => [], ['RESTORE'] => []
    }.each { |(state, *domains), steps| assert_equal steps, decide(state, build_views(*domains)).steps, [state, *domains].inspect }
    assert_equal %i[clean_network confirm], decide('SAVE_MIGRATE', action: 48).steps
  end

  def test_never_starts_a_second_instance_forces_a_shutdown_or_skips_the_firewall
    domains = [nil, 'running', 'paused']
    Vm::STATES.values.product(domains, domains) do |state, source, target|
      decision = decide(state, build_views(source, target))
      label = [state, source, target].inspect
      assert_equal decision.steps.empty?, decision.advice.to_s.include?('`'), label
      refute decision.steps.any?(/repeat|recreate/), label if target || state.start_with?('SHUTDOWN') || (source && state.include?('_MIGRATE'))
      assert_equal :connect_network, decision.steps.first, label if state.match?(/\A(BOOT|MIGRATE)/) && decision.steps.include?(:confirm)
    end
  end

  def test_changes_nothing_while_old_work_may_run_or_the_vm_is_locked
    Vm::STATES.each_value do |state|
      [{ error: 'no route' }, { processes: ['tar (PID 9)'] }, { job: 'Save' }].each do |obstacle|
        assert_includes decide(state, build_views(**obstacle)).advice, obstacle.values.join
      end
      assert_includes decide(state, xml: '<LOCK><LOCKED>1</LOCKED></LOCK>').advice, 'onevm unlock 7'
    end
  end

  def test_repeats_nothing_that_could_replace_newer_disks
    assert_equal %i[repeat], decide('PROLOG', restored_at: 50).steps
    assert_empty decide('PROLOG', build_views(files: ['deployment.1'])).steps
    assert_empty decide('EPILOG', driver: 'linstor').steps
    assert_match(/lv-one-7-.*--retry 7/, decide('PROLOG', driver: 'fs_lvm_ssh').advice)
  end

  def test_changes_a_restored_state_only_to_record_that_the_vm_still_runs
    Vm::STATES.values.product([nil, 'running'], [nil, 'running']) do |state, source, target|
      expected = target && state.match?(/\A(SHUTDOWN|SAVE_S)/) ? %i[fail_operation] : []
      assert_equal expected, decide(state, build_views(source, target), restored_at: 200).steps, state
    end
    assert_empty Operations::Image.new(@cloud, Nokogiri::XML('<IMAGE><ID>3</ID><STATE>7</STATE><REGTIME>100</REGTIME></IMAGE>').root).decide({}, 200).steps
  end

  def test_runs_no_script_again_that_was_replaced_or_that_its_patch_missed
    { 'tm/local/mv' => ['PROLOG_MIGRATE'], 'tm/local/mvds' => ['EPILOG'], 'tm/local/postmigrate' => ['MIGRATE', nil, 'running'],
      'vmm/kvm/migrate' => %w[MIGRATE running], 'vmm/kvm/save' => ['SAVE_STOP'] }.each do |script, (state, *domains)|
      script.start_with?('tm') ? File.write("#{Vm::CHANGED_REMOTES}/#{script}", 'exec /drivers/main.rb') : File.write(Vm::MISMATCHES, "waived #{script}\n")
      { 'custom' => false, 'packaged' => false, 'exec /drivers/main.rb' => true }.each do |text, acts|
        write_script(script, text)
        assert_equal acts, decide(state, build_views(*domains)).steps.any?, "#{script}: #{text}"
      end
    end
  end

  def test_repeats_a_boot_only_with_the_packaged_scripts
    %w[deploy restore].each do |action|
      { 'custom' => [], 'packaged' => %i[repeat] }.each do |text, steps|
        write_script("vmm/kvm/#{action}", text)
        assert_equal steps, decide('BOOT').steps, "#{action}: #{text}"
      end
    end
  end

  def test_repeats_a_script_that_only_the_images_own_patches_have_changed
    packaged = "cache_util = 'x'\n"
    patched = "abort\n#{packaged}"
    File.write("#{Vm::CHANGED_REMOTES}/tm/local/clone", patched)
    [Vm::REMOTES, Vm::PACKAGED_REMOTES].each { |remotes| FileUtils.ln_sf('clone', "#{remotes}/tm/local/ln") }
    { patched => %i[repeat], packaged => %i[repeat], "#{patched}custom" => [] }.each do |text, steps|
      write_script('tm/local/clone', text, packaged: packaged)
      assert_equal steps, decide('PROLOG').steps, text
    end
  end

  def test_checks_the_scripts_of_each_disk_and_those_that_they_call
    disk = '<TEMPLATE><DISK><TM_MAD>ssh</TM_MAD></DISK></TEMPLATE>'
    { 'packaged' => %i[repeat], 'custom' => [] }.each do |text, steps|
      write_script('tm/ssh/clone.replica', text)
      assert_equal steps, decide('PROLOG', xml: disk).steps
    end
    write_script('tm/fs_lvm_ssh/mv', './../ssh/mv', packaged: './../ssh/mv')
    write_script('tm/ssh/mv', 'custom')
    assert_empty decide('EPILOG_STOP', driver: 'fs_lvm_ssh').steps
  end

  def test_the_remedy_for_an_interrupted_merge_allows_backups_again
    xml = '<IMAGE><ID>4</ID><TYPE>6</TYPE><STATE>4</STATE><SOURCE>ab</SOURCE><DATASTORE_ID>100</DATASTORE_ID><VMS><ID>7</ID></VMS></IMAGE>'
    assert_match(%r{vm --id 7 \S+/ACTIVE_FLATTEN NO.*--reset -d 100 7}, Operations::Image.new(@cloud, Nokogiri::XML(xml).root).decide({}, 0).advice)
  end

  def test_keeps_a_hotplugged_disk_exactly_if_the_domain_has_it
    disk = ->(save) { "<TEMPLATE><DISK><ATTACH>YES</ATTACH><TARGET>vdb</TARGET><SAVE>#{save}</SAVE></DISK></TEMPLATE>" }
    { [21, %w[vdb]] => %i[confirm], [21, []] => %i[fail_operation], [22, %w[vdb]] => %i[record_error confirm], [22, []] => %i[reject],
      [22, [], 'YES'] => [] }.each do |(action, devices, save), steps|
      assert_equal steps, decide('HOTPLUG', build_views(nil, 'running', devices: devices), action: action, xml: disk.call(save)).steps
    end
  end

  def test_reports_at_once_and_acts_once_after_two_equal_looks
    add_vm('PROLOG')
    run_passes(1)
    assert_empty @cloud.changes
    assert_equal ['interrupted-vm-7'], Check::Interruptions.new(Struct.new(:machines).new({}), nil).findings.map(&:id)
    assert_match(/kind="vm"\S* 1$/, Metrics::Exposition.new(front_end: 'one').tap { |metrics| Metrics::Interruptions.new.measure(metrics) }.to_s)
    run_passes(40)
    assert_equal [['vm.recover', 7, 2]], @cloud.changes
    add_vm('RUNNING')
    run_passes(1)
    assert_equal [true, []], [@done, Operations::Report.read]
  end

  def test_tells_the_owner_before_it_fails_an_operation
    add_vm('SHUTDOWN_POWEROFF')
    @views = build_views(nil, 'running')
    run_passes(2)
    assert_match(/\Avm.update 7 .*<ERROR>.*interrupted.* vm.recover 7 0\z/m, @cloud.changes.join(' '))
  end

  def test_ignores_a_vm_that_a_driver_has_or_could_have
    add_vm('PROLOG')
    Operations::Activity.publish('tm', [[7, :TRANSFER]])
    run_passes(25)
    add_vm('HOTPLUG_SAVEAS')
    Operations::Activity.publish('tm', [])
    Operations::Activity.publish('datastore', [[3, :MKFS]])
    run_passes(25)
    add_vm('PROLOG')
    FileUtils.rm(Dir["#{ACTIONS}/tm.*"])
    run_passes(25)
    assert_equal [true, []], [@done, @cloud.changes]
  end

  def test_only_reports_an_operation_that_may_wait_in_the_running_oned
    add_vm('PROLOG')
    run_passes(15, takeover: false)
    assert_equal [[], []], [Operations::Report.read, @cloud.changes]
    run_passes(100)
    assert_equal [1, []], [Operations::Report.read.size, @cloud.changes]
  end

  def test_inherits_no_operation_that_this_leader_may_have_begun
    add_vm('PROLOG', xml: '<STIME>1001</STIME>')
    run_passes(25)
    @reconciler = nil
    # This state has no time, and the first pass is now late.
    add_vm('SHUTDOWN_POWEROFF')
    @views = build_views(nil, 'running')
    run_passes(25)
    assert_empty @cloud.changes
  end

  def test_never_repeats_an_action_that_a_driver_has_answered
    add_vm('PROLOG')
    run_driver('TRANSFER', 'SUCCESS')
    run_passes(25)
    assert_equal [1, []], [Operations::Report.read.size, @cloud.changes]
  end

  def test_repeats_an_action_once_if_its_driver_has_exited_without_an_answer
    add_vm('PROLOG')
    run_driver('LOG', 'I')
    run_passes(40, takeover: false)
    assert_equal [['vm.recover', 7, 2]], @cloud.changes
  end

  # Returns the changes of passes in which the driver's answer is `age` seconds old.
  def run_after_drop(age, dropped: true)
    add_vm('PROLOG')
    run_driver('TRANSFER', 'SUCCESS')
    FileUtils.touch(Dir["#{Operations::Ledger::DIRECTORY}/*"], mtime: Time.now - age)
    FileUtils.touch(Operations::Ledger::DROPPED_WRITES, mtime: Time.now - (dropped ? 0 : 3600))
    run_passes(8, takeover: false)
    assert_empty @cloud.changes
    FileUtils.touch(Operations::Ledger::DROPPED_WRITES, mtime: Time.now - Operations::Reconciler::DROP_SECONDS)
    run_passes(30, takeover: false)
    @cloud.changes
  end

  def test_repeats_an_answered_action_once_after_oned_has_dropped_a_write
    assert_equal [['vm.recover', 7, 2]], run_after_drop(60)
  end

  def test_repeats_no_answered_action_without_a_dropped_write
    assert_empty run_after_drop(60, dropped: false)
  end

  def test_repeats_no_action_that_oned_has_continued_since_the_dropped_write
    assert_empty run_after_drop(0)
  end

  def test_confirms_a_boot_whose_state_was_dropped_only_if_this_deployment_runs
    { ['running', 'deployment.1'] => %i[connect_network record_deploy_id confirm_boot], ['running', 'deployment.0'] => [],
      ['paused', 'deployment.1'] => [] }
      .each { |(domain, file), steps| assert_equal steps, decide('PROLOG', build_views(nil, domain, files: [file])).steps }
  end

  def test_a_confirmed_boot_needs_a_deploy_id
    add_vm('BOOT', xml: '<DEPLOY_ID>one-7</DEPLOY_ID>').record_deploy_id
    assert_empty @cloud.changes
    assert_raises(Problem) { add_vm('BOOT', xml: '<DEPLOY_ID/>').record_deploy_id }
    assert_includes @cloud.changes.flatten.join, '<DEPLOY_ID>one-7</DEPLOY_ID>'
  end

  def test_a_dropped_write_repeats_nothing_while_a_host_still_works
    @views = build_views(processes: ['tar (PID 9)'])
    assert_empty run_after_drop(60)
  end

  def test_a_driver_takes_its_input_while_it_is_blocked
    input, oned = IO.pipe
    proceed, go = IO.pipe
    driver = fork do
      oned.close
      $stdin.reopen(input)
      OpenNebulaDriver.new('scheduler').start_driver
      proceed.gets
      exit!($stdin.read.size == 4_000_000)
    end
    # Far more than a pipe holds.
    written = Thread.new { oned.write("#{'x' * 999}\n" * 4000) }.join(10)
    go.puts
    oned.close
    assert_equal [true, true], [!written.nil?, Process.wait2(driver).last.success?]
  end

  def test_repeats_a_call_that_oned_rejected_but_not_one_that_timed_out
    add_vm('PROLOG')
    @cloud.failure = Cloud::Refusal
    run_passes(2)
    @cloud.failure = Cloud::Silence
    run_passes(40)
    assert_equal 2, @cloud.changes.size
  end

  def test_waits_for_the_former_leaders_lease_and_stops_with_its_own
    FileUtils.touch(Operations::Lease::MEMBERS)
    Operations::Lease.update(Struct.new(:term, :leads?).new(4, true)) { @time }
    add_vm('PROLOG')
    run_passes(5)
    assert_empty @cloud.changes
    run_passes(4)
    Operations::Lease.update(Struct.new(:term, :leads?).new(5, false)) { @time }
    run_passes(20)
    assert_equal 1, @cloud.changes.size
  end

  def test_starts_nothing_after_a_restore_or_during_a_drain
    add_vm('PROLOG')
    @cloud.objects[['cluster', 0]] = '<CLUSTER><TEMPLATE><RESTORED_BACKUP>50</RESTORED_BACKUP></TEMPLATE></CLUSTER>'
    run_passes(3)
    @cloud.objects[['cluster', 0]] = '<CLUSTER/>'
    FileUtils.touch(Operations::Activity::DRAIN_MARKER)
    run_passes(3)
    assert_equal [1, []], [Operations::Report.read.size, @cloud.changes]
  end

  # Returns the failures of a cutover that has interrupted VM 7, or :waiting.
  def verify_cutover(state, cluster: '<RESTORED_GAPS>50-200</RESTORED_GAPS>')
    add_vm(state)
    @cloud.objects[['cluster', 0]] = "<CLUSTER><TEMPLATE>#{cluster}</TEMPLATE></CLUSTER>"
    run_passes(1)
    verification = Migration::Verification.new(@cloud, { 'files' => [], 'vms' => [], 'busyVms' => [7] }, Time.now.to_i)
    verification.define_singleton_method(:find_unmonitored_hosts) { [] }
    verification.define_singleton_method(:sleep) { |_| throw :sleep, :waiting }
    @cloud.stub(:everybodys, ->(kind, *) { kind == 'vm' ? [@cloud.show('vm', 7)] : [] }) { catch(:sleep) { verification.run[:failures] } }
  end

  def test_a_cutover_waits_until_only_an_operator_can_settle_an_operation
    assert_equal :waiting, verify_cutover('BACKUP', cluster: '<RESTORED_BACKUP>50</RESTORED_BACKUP>')
    [{ error: 'no route' }, { processes: ['tar (PID 9)'] }].each do |obstacle|
      @views = build_views(**obstacle)
      assert_equal :waiting, verify_cutover('BACKUP')
    end
    @views = build_views
    assert_match(/VM 7, which hasn't settled/, verify_cutover('BACKUP').join)
  end

  def test_a_cutover_waits_for_the_interrupted_shutdown_of_a_running_vm
    @views = build_views(nil, 'running')
    assert_equal :waiting, verify_cutover('SHUTDOWN_POWEROFF')
  end

  def test_deletes_only_the_partial_file_of_the_interrupted_image
    @cloud.objects[['image', 3]] = '<IMAGE><ID>3</ID><STATE>4</STATE><REGTIME>100</REGTIME><DATASTORE_ID>0</DATASTORE_ID><CLONING_ID>-1</CLONING_ID></IMAGE>'
    files = [3, 4].map { |id| "#{@cloud.show('datastore', 0).text}/#{Digest::MD5.hexdigest("102:#{id}\n")}" }
    FileUtils.touch(files)
    Operations::Activity.stub(:report_failure, ->(*words) { @cloud.changes << words.first(3) }) { run_passes(2) }
    assert_equal [[['datastore', 'CP', 3]], [false, true]], [@cloud.changes, files.map { |file| File.exist?(file) }]
  end

  def test_reports_services_whatever_their_owners_have_written
    add_vm('RESTORE')
    bodies = [{ state: 1, start_time: 2000, roles: [{ nodes: [{ deploy_id: 7 }] }] }, { state: 1, start_time: 2000, roles: [4, { nodes: 'a' }], log: {} },
              { state: 8, start_time: 10 }, { state: 2 }, [1]]
    [*bodies.map(&:to_json), '{'].each_with_index do |body, id|
      @cloud.objects[['document', id]] = "<DOCUMENT><ID>#{id}</ID><TEMPLATE><BODY>#{body}</BODY></TEMPLATE></DOCUMENT>"
    end
    run_passes(2)
    assert_equal([['vm', 7], ['service', 0], ['service', 2]], Operations::Report.read.map { |entry| entry.values_at(:kind, :id) })
  end
end
