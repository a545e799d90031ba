require_relative 'support'
Image.load('site-restore/task')

# A site restore whose oned stopped between accepting a deployment and beginning it.
class VmStarterTest < Minitest::Test
  # One active VM, which runs after 100 queries at the latest.
  FakeCloud = Struct.new(:step, :times, :operations, :queries) do
    def show(*)
      self.step = ActiveState::RUNNING if (self.queries += 1) > 100
      history = "<HISTORY_RECORDS><HISTORY><HOSTNAME>kvm1</HOSTNAME>#{times}</HISTORY></HISTORY_RECORDS>"
      Nokogiri::XML("<VM><ID>7</ID><STATE>3</STATE><LCM_STATE>#{step}</LCM_STATE>#{history}</VM>").root
    end

    def call(_method, _id, operation)
      operations << operation
      self.step = { [0, RecoverOperation::RECREATE] => 15, [15, RecoverOperation::SUCCESS] => ActiveState::RUNNING }.fetch([step, operation])
    end
  end

  def list_recoveries(step, times: '<PSTIME>0</PSTIME><PETIME>0</PETIME><RSTIME>0</RSTIME>', queries: 0)
    cloud = FakeCloud.new(step, times, [], queries)
    starter = SiteRestore::VmStarter.new(cloud)
    time = 0
    starter.define_singleton_method(:now) { time }
    starter.define_singleton_method(:sleep) { |seconds| time += seconds }
    assert_equal 'kvm1', starter.start(nil, 7, 'a previous oned') { nil }
    cloud.operations
  end

  def test_returns_the_vm_to_the_scheduler
    assert_equal [RecoverOperation::RECREATE, RecoverOperation::SUCCESS], list_recoveries(0)
  end

  def test_finishes_an_interrupted_resubmission
    assert_equal [RecoverOperation::SUCCESS], list_recoveries(15)
  end

  def test_waits_for_a_deployment_that_the_new_oned_has_queued
    assert_empty list_recoveries(0, queries: 95)
  end

  def test_never_recreates_a_vm_that_has_had_disks
    %w[PETIME RSTIME].each { |time| assert_empty list_recoveries(0, times: "<#{time}>1</#{time}>") }
  end

  def test_resubmits_a_vm_whose_oned_stored_only_the_start_of_the_transfer
    assert_equal [RecoverOperation::RECREATE, RecoverOperation::SUCCESS], list_recoveries(0, times: '<PSTIME>1</PSTIME><PETIME>0</PETIME>')
  end

  def test_reports_a_vm_that_it_cannot_resubmit
    [0, 15].each do |step|
      error = assert_raises(Problem) { list_recoveries(step, times: '<RSTIME>1</RSTIME>', queries: -1000) }
      assert_includes error.message, 'onevm show 7'
    end
  end
end
