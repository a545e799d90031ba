require_relative 'support'
FileUtils.mkdir_p(Image.path('/var/lib/one/remotes'))
File.write(Image.path('/var/lib/one/remotes/VERSION'), '7.4.0')
Image.load('enrolment/steps')

# A new host that misses the enrollment's first SSH connection.
class LateHostTest < Minitest::Test
  Host = Struct.new(:name, :kvm?, :monitored?)
  Plan = Struct.new(:login, :hypervisors) do
    def manage? = true
    def declared?(_) = true
  end
  Answer = Struct.new(:success?, :refused?)

  # Returns the steps that are repeated after the wait for monitoring.
  def list_repeated_steps(host, *connections)
    presence = Enrolment::Presence.new(Plan.new(nil, [host]))
    steps = Enrolment::Steps.allocate.tap { |each| each.instance_variable_set(:@presence, presence) }
    repeated = []
    %i[spare_disks synchronize].each { |step| steps.define_singleton_method(step) { repeated << step } }
    Command.stub(:ssh, ->(*, **) { Answer.new(connections.shift, false) }) do
      presence.look([])
      Enrolment::Hosts.stub(:new, [host]) { steps.send(:synchronize_late_hosts) }
    end
    repeated
  end

  def test_the_host_gets_its_keys_once_it_is_monitored
    assert_equal %i[spare_disks synchronize], list_repeated_steps(Host.new('kvm1', true, true), false, true)
  end

  def test_nothing_is_repeated_for_a_host_that_answered_or_is_still_down
    assert_empty list_repeated_steps(Host.new('kvm1', true, true), true)
    assert_empty list_repeated_steps(Host.new('kvm1', true, false), false, true)
  end
end
