require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('recovery/monitoring')

# A host that was silent is monitored anew. Its login may take a minute, in which somebody may have taken it out of service.
class MonitoringTest < Minitest::Test
  def setup
    @oned = PlayedOned.new
    @oned.add_host('kvm1')
    @cloud = Cloud.new(@oned)
    @login = -> {}
    test = self
    Command.define_singleton_method(:ssh) do |*, **|
      test.login
      new('5.00 1.00', '', Struct.new(:success?, :exitstatus).new(true, 0))
    end
  end

  def login = @login.call

  def test_it_is_in_service_afterwards
    assert_equal ['init', ''], resume
  end

  def test_it_stays_out_of_service_if_somebody_has_taken_it_out_meanwhile
    @login = -> { put('drain', HostStatus::DISABLED) }
    assert_equal %w[dsbl drain], resume
    @login = -> { put('', HostStatus::OFFLINE) }
    assert_equal ['off', ''], resume
  end

  def test_the_same_in_the_moment_in_which_its_monitoring_ends
    test = self
    monitoring.define_singleton_method(:sleep) { |_| test.put('patch', HostStatus::DISABLED) }
    assert_equal %w[dsbl patch], resume
  end

  def test_what_a_killed_leader_has_begun_ends_unless_somebody_has_disabled_the_host
    { HostStatus::OFFLINE => ['init', ''], HostStatus::DISABLED => ['dsbl', ''] }.each do |status, expected|
      put('monitoring', status)
      monitoring.restart(0)
      assert_equal expected, host
    end
  end

  # An enrolment has read the list before it copied the drivers, which takes minutes.
  def test_an_enrolment_puts_no_host_back_that_somebody_has_taken_out_meanwhile
    Image.load('enrolment/hosts')
    oned = @oned
    Oned.define_singleton_method(:new) { |*, **| oned }
    hosts = Enrolment::Hosts.new.to_a
    { HostStatus::DISABLED => 'dsbl', HostStatus::OFFLINE => 'off', HostStatus::ENABLED => 'init' }.each do |status, expected|
      put('', status)
      Enrolment::Hosts.restart_monitoring(hosts)
      assert_equal expected, host.first
    end
  end

  def put(reason, status)
    @cloud.update('host', 0, 'MAINTENANCE' => reason)
    @cloud.call('host.status', 0, status)
  end

  private

  def monitoring = @monitoring ||= Recovery::Monitoring.new(@cloud)

  # The host was found in service before.
  def resume
    put('', HostStatus::ENABLED)
    monitoring.resume(Recovery::Host.show(@cloud, 0), 60)
    host
  end

  def host = Recovery::Host.show(@cloud, 0).then { |one| [one.state, one.maintenance] }
end
