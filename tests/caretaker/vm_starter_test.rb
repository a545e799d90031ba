require_relative 'support'
Image.load('site-restore/task')

# A site restore whose oned stopped between accepting a deployment and beginning it.
class VmStarterTest < Minitest::Test
  # One active VM, which runs after 100 queries at the latest.
  FakeCloud = Struct.new(:step, :transferred_at, :operations, :queries) do
    def show(*)
      self.step = ActiveState::RUNNING if (self.queries += 1) > 100
      history = "<HISTORY_RECORDS><HISTORY><HOSTNAME>kvm1</HOSTNAME><PSTIME>#{transferred_at}</PSTIME></HISTORY></HISTORY_RECORDS>"
      Nokogiri::XML("<VM><ID>7</ID><STATE>3</STATE><LCM_STATE>#{step}</LCM_STATE>#{history}</VM>").root
    end

    def call(_method, _id, operation)
      operations << operation
      self.step = { [0, RecoverOperation::RECREATE] => 15, [15, RecoverOperation::SUCCESS] => ActiveState::RUNNING }.fetch([step, operation])
    end
  end

  def list_recoveries(step, transferred_at: 0, queries: 0)
    cloud = FakeCloud.new(step, transferred_at, [], queries)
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
    assert_empty list_recoveries(0, transferred_at: 1)
  end
end
