require_relative 'support'
Image.load('check/machine', 'check/ready_reports', 'operations/guests')

class ReadyReportsTest < Minitest::Test
  Activity = Operations::Activity

  # Answers with the XML of `objects`, by ID, and raises the entries that are errors.
  FakeCloud = Struct.new(:objects) do
    def show(_kind, id) = objects.fetch(id).then { |xml| xml.is_a?(Exception) ? raise(xml) : Nokogiri::XML(xml).root }
    def select_ids(_query) = objects.keys
  end

  def setup
    FileUtils.rm_rf(Activity::DIRECTORY)
    FileUtils.mkdir_p(Activity::DIRECTORY)
  end

  def build_vm(id, state: 3, ready: '', report: 'YES', age: 0)
    "<VM><ID>#{id}</ID><STATE>3</STATE><LCM_STATE>#{state}</LCM_STATE><USER_TEMPLATE><READY>#{ready}</READY></USER_TEMPLATE>" \
      "<TEMPLATE><CONTEXT><TOKEN>YES</TOKEN><REPORT_READY>#{report}</REPORT_READY></CONTEXT></TEMPLATE>" \
      "<HISTORY_RECORDS><HISTORY><RSTIME>#{Time.now.to_i - age}</RSTIME></HISTORY></HISTORY_RECORDS></VM>"
  end

  def build_service(id, vms, gate: true)
    body = { state: 1, ready_status_gate: gate, roles: [{ nodes: vms.map { |vm| { deploy_id: vm } } }] }
    "<DOCUMENT><ID>#{id}</ID><TEMPLATE><BODY>#{JSON.generate(body)}</BODY></TEMPLATE></DOCUMENT>"
  end

  def prune(objects)
    capture_io { Operations::Guests.new(FakeCloud.new(objects)).prune }
    Activity.list_guests.map(&:first).sort
  end

  def test_a_drain_waits_only_for_guests_that_will_report
    vms = { 1 => build_vm(1), 2 => build_vm(2, state: 2), 3 => build_vm(3, ready: 'YES'), 4 => build_vm(4, report: 'NO'), 5 => build_vm(5, state: 36) }
    vms.each_key { |id| Activity.publish_guest(id) }
    assert_equal [1, 2], prune(vms)
    assert_includes Activity.drain_for_follower, 'the READY report of VM 1'
  end

  def test_a_guest_that_never_reports_is_awaited_only_while_it_boots_also_without_oned
    vms = { 1 => build_vm(1), 2 => Cloud::Silence.new('connection refused') }
    vms.each_key { |id| Activity.publish_guest(id) }
    assert_equal [1, 2], prune(vms)
    FileUtils.touch(Activity.list_guests.map(&:last), mtime: Time.now - Operations::Guests::BOOT_SECONDS)
    assert_empty prune(vms)
  end

  def test_a_silent_guest_takes_only_a_part_of_a_drain
    Activity.publish_guest(1)
    guests = Operations::Guests.new(FakeCloud.new({ 1 => build_vm(1) }))
    count_at = ->(seconds, draining) { Activity.stub(:draining?, draining) { guests.stub(:now, seconds) { guests.prune } } }
    assert_equal [1, 1, 1, 1, 0], ([[0, true], [100, false], [110, true], [229, true], [230, true]].map { |step| count_at.call(*step) })
  end

  def test_the_vm_of_a_booting_guest_is_idle_for_the_reconciler
    %w[vmm tm].each { |driver| Activity.publish(driver, []) }
    Activity.publish_guest(7)
    assert_equal [true, false], [Activity.new.idle?('VM', 7), Activity.lists_vm?(7)]
  end

  def test_check_warns_of_a_gated_service_with_an_overdue_report
    vms = [build_vm(1, age: 600), build_vm(2, age: 10), build_vm(3, age: 600, ready: 'YES')].map { |xml| Check::Machine.new(Nokogiri::XML(xml).root) }
    services = { 7 => build_service(7, [3, 1, 99]), 8 => build_service(8, [2, 3]), 9 => build_service(9, [1], gate: false) }
    warnings = Check::ReadyReports.new(FakeCloud.new(services), vms.to_h { |vm| [vm.id, vm] }).list_warnings
    assert_equal [%w[7 1 1]], (warnings.map { |warning| warning.scan(/\d+/) })
  end
end
