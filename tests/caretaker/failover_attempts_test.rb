require_relative '../fixtures/departing_site'

# A second site whose database is from one attempt of a planned failover, and whose backups are from another time.
class FailoverAttemptsTest < Minitest::Test
  include DepartingSiteHelpers

  # Replaces restic.
  Repository = Struct.new(:catalog) do
    def snapshots(**)
      [{ 'id' => 'catalog', 'time' => Time.now.iso8601, 'tags' => ['catalog', "cloud-#{SiteRestore::Marker.cloud_id}"] },
       { 'id' => '5eed0000', 'time' => Time.now.iso8601, 'tags' => [], 'paths' => [] }]
    end

    def must(*, **) = Struct.new(:json).new(catalog)
  end

  def setup
    super
    [10, 11].each { |id| add_vm(id) }
  end

  def back_up_front_end = @database = Marshal.dump(oned.objects)

  # Restores the last backup of the front-end at a second site, and plans with the present VM backups.
  def plan_restore(**fields)
    catalog = JSON.parse(JSON.generate(VmBackup::Task.new(@site.cloud).call('saved')))['backups']
    oned.objects.replace(Marshal.load(@database)) # rubocop:disable Security/MarshalLoad
    cluster = oned.find('cluster', 0).template
    cluster[FailoverRecord::HANDED_OVER] = cluster.delete(FailoverRecord::ATTRIBUTE)
    oned.find('host', 1).fields['STATE'] = HostState::OFFLINE
    oned.add_host('second1', share: LostSite::HOST_CAPACITY)
    request = SiteRestore::Request.parse(JSON.generate(siteLost: true, **fields))
    inventory = SiteRestore::Inventory.new(@site.cloud, nil)
    source = SiteRestore::CopySource.new(Repository.new(catalog), nil, request, inventory)
    SiteRestore::Planner.new(@site.cloud, request, inventory, source).build_plan.describe
  end

  def assert_refused(plan)
    assert_equal [false, %w[blocked]], [plan[:ok], plan[:vms].map { |vm| vm[:action] }.uniq]
    assert_match(/`destroy --stack .*`up --stack /, plan[:warnings].first)
  end

  def assert_accepted(plan) = assert_equal([true, %w[restore restore], []], [plan[:ok], plan[:vms].map { |vm| vm[:action] }, plan[:warnings]])

  def test_a_run_that_changes_nothing_keeps_the_attempt
    hand_over
    back_up_front_end
    hand_over
    assert_accepted plan_restore
  end

  def test_refuses_the_database_of_a_canceled_attempt
    hand_over
    back_up_front_end
    step('cancel')
    hand_over
    assert_refused plan_restore
  end

  def test_refuses_a_database_from_before_the_failover
    back_up_front_end
    hand_over
    assert_refused plan_restore
  end

  def test_refuses_the_database_of_an_attempt_after_which_production_went_on
    hand_over
    back_up_front_end
    step('cancel')
    @site.add_backup(10, time: Time.now.to_i + 60)
    assert_refused plan_restore
  end

  def test_a_time_overrides_the_refusal
    back_up_front_end
    hand_over
    assert_accepted plan_restore(before: (Time.now + 5).utc.iso8601)
  end
end
