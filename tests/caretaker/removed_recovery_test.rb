require 'minitest/mock'
require 'timeout'
require_relative 'support'
require_relative '../fixtures/in_place'
FileUtils.mkdir_p(Image.path('/var/lib/one/remotes'))
File.write(Image.path('/var/lib/one/remotes/VERSION'), '7.4.0')
Image.load('enrolment/plan', 'enrolment/steps', 'recovery/task')

# An enrollment undoes what `recovery` has left, while Pulumi hasn't deleted the recovery pod yet.
class RemovedRecoveryTest < Minitest::Test
  LEFT = { 'RECOVERY_LEASE' => '1 2 80', 'RECOVERY_FORECAST' => 'if kvm1 fails, 0 of 2 virtual machines start elsewhere',
           'RECOVERY_LACKS_PROOF' => 'no device', 'POWER_FAULT' => 'no answer', 'SYSTEM_UUID' => 'abc' }.freeze
  PLAN = { 'manage' => false, 'timeoutSeconds' => 1, 'preflight' => false, 'hosts' => [], 'furtherKeys' => { 'ssh' => [], 'host' => [] } }.freeze

  # Stands for the parts of an enrollment that don't concern VM failover.
  class Idle
    def method_missing(*) = nil
    def respond_to_missing?(*) = true
  end

  def setup
    oned = PlayedOned.new
    oned.add_host('kvm1')
    @template = oned.objects['host'][0].template.merge!(LEFT, 'RACK' => 'a')
    Oned.define_singleton_method(:new) { |*, **| oned }
    Recovery::Removal.cancel
    @asked = []
  end

  def test_leases_and_attributes_are_removed_without_a_list_of_hosts
    enroll('recovery' => false)
    assert_equal [%w[kvm1 free]], @asked
    assert_empty list_left
    assert_equal 'a', @template['RACK']
  end

  def test_a_cloud_with_recovery_keeps_them
    enroll('recovery' => true, 'lease' => true)
    assert_equal LEFT.keys, list_left
    refute_predicate Recovery::Removal, :pending?
  end

  def test_the_running_host_monitor_exits_and_its_successor_waits_until_recovery_is_set_again
    first, output = start_monitor
    assert_match(/\Amonitoring the hosts/, output.gets)
    Timeout.timeout(30) { enroll('recovery' => false) }
    assert_predicate wait_for_exit(first), :success?
    second, output = start_monitor
    assert_match(/not monitored, because an update is removing `recovery`/, output.gets)
    enroll('recovery' => true)
    assert_predicate wait_for_exit(second), :success?
    assert_match(/\Amonitoring the hosts/, start_monitor.last.gets)
  end

  def test_failover_resumes_if_the_update_never_deletes_the_recovery_pod
    enroll('recovery' => false)
    assert_predicate Recovery::Removal, :pending?
    FileUtils.touch(Recovery::Removal::NOTICE, mtime: Time.now - 901)
    refute_predicate Recovery::Removal, :pending?
  end

  def teardown
    @monitors&.each { |pid| Process.kill('KILL', pid) && Process.wait(pid) }
  end

  private

  def list_left = LEFT.keys.reject { |name| @template[name].to_s.empty? }

  def wait_for_exit(pid) = Timeout.timeout(30) { Process.wait2(pid).last }.tap { @monitors.delete(pid) }

  def enroll(settings)
    steps = Enrolment::Steps.allocate
    steps.instance_variable_set(:@plan, Enrolment::Plan.new(PLAN.merge(settings)))
    %i[@presence @preflight].each { |name| steps.instance_variable_set(name, Idle.new) }
    %i[admit_returning upgrade_incompatible synchronize].each { |name| steps.define_singleton_method(name) { |*| nil } }
    ask = ->(host, order) { Struct.new(:success?).new(@asked << [host.name, order]) }
    Enrolment::Readmission.stub(:new, Object.new.tap { |it| it.define_singleton_method(:run) { nil } }) do
      Recovery::Leases.stub(:ask, ask) { capture_io { steps.run } }
    end
  end

  # Runs `recovery watch` as the recovery pod does, and returns its process ID and output.
  def start_monitor
    output, writer = IO.pipe
    pid = fork do
      $stdin, settings = IO.pipe
      settings.puts(JSON.generate(afterSeconds: 5, hosts: []))
      $stdout = writer
      Recovery::Watch.define_method(:run) { sleep }
      Recovery::Task.new.watch
      exit!(0)
    end
    writer.close
    (@monitors ||= []) << pid
    [pid, output]
  end
end
