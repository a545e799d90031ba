require_relative 'support'
require 'open3'
require 'timeout'
Image.load('operations/activity', 'operations/lease')

class PodDrainTest < Minitest::Test
  Activity = Operations::Activity
  SCRIPTS = File.dirname(Activity::ABORT)

  def setup
    skip 'the scripts need /proc' unless File.exist?('/proc/self/environ')
    FileUtils.rm_rf(Dir[Image.path('/run/one/*')])
    FileUtils.mkdir_p([Activity::DIRECTORY, Image.path('/run/one/public'), Image.path('/run/one/raft')])
  end

  def start_script(name, *arguments, replicas: 1)
    environment = { 'OPENNEBULA_DRAIN_LOG' => '/nonexistent', 'OPENNEBULA_REPLICAS' => replicas.to_s }
    Thread.new { Open3.capture2e(environment, 'bash', "#{SCRIPTS}/#{name}", *arguments).then { |output, status| status.success? ? output : raise(output) } }
  end

  def await = Timeout.timeout(30) { sleep 0.02 until yield }
  def age_lists = FileUtils.touch(Dir["#{Activity::DIRECTORY}/*"], mtime: Time.now - 10)

  def test_holds_all_containers_until_the_actions_have_finished
    Activity.publish('vmm', (1..12).map { |id| [id, :MIGRATE] })
    hooks = [start_script('await-drain'), start_script('drain', '60')]
    await { Activity.draining? }
    assert(hooks.none? { |hook| hook.join(0.7) })
    Activity.publish('vmm', [])
    age_lists
    assert_match(/\Adrain: waiting up to 60 s for VM 1 \(migrate\), .* and 2 more\ndrain: the operations finished/, hooks.map(&:value).join)
  end

  def test_names_what_it_interrupts
    Activity.publish('datastore', [[3, :CP]])
    assert_includes start_script('drain', '0').value, 'warning: interrupting image 3 (cp) after 0 s'
  end

  def test_pauses_placement_for_a_while_and_prints_until_the_drivers_are_quiet
    Activity.publish('tm', [[7, :TRANSFER]])
    assert_equal ["VM 7 (transfer)\n\n", true], [start_script('pause').value, Activity.draining?]
    Activity.publish('tm', [])
    # As between two drivers, however slowly the script starts.
    FileUtils.touch(Dir["#{Activity::DIRECTORY}/*"], mtime: Time.now + 60)
    assert_equal "\n", start_script('pause').value
    age_lists
    assert_empty start_script('pause').value
    FileUtils.touch(Activity::PAUSE_MARKER, mtime: Time.now - Activity::PAUSE_SECONDS)
    refute Activity.draining?
  end

  def test_kills_and_ignores_only_the_work_of_a_driver_that_has_exited
    drivers = [Process.wait(spawn('true')), Process.pid]
    scripts = drivers.map { |pid| Process.detach(spawn({ 'OPENNEBULA_DRIVER' => pid.to_s }, 'sleep', '60', pgroup: true)) }
    File.write("#{Activity::DIRECTORY}/tm.#{drivers.first}", "VM 7 (transfer)\n")
    Activity.publish('tm', [])
    age_lists
    assert_empty start_script('drain', '60').value
    start_script('abort').join
    assert_equal [9, true], [scripts.first.value.termsig, scripts.last.alive?]
    Process.kill('KILL', scripts.last.pid)
  end

  def test_holds_a_follower_while_its_leader_answers_with_actions
    Activity.publish('tm', [[7, :TRANSFER]])
    answer = Activity.drain_for_follower
    assert Activity.draining?
    FileUtils.rm(Dir["#{Activity::DIRECTORY}/*"])
    hook = start_script('drain', '60', replicas: 3)
    await { File.exist?(Activity::DRAIN_MARKER) }
    file = Image.path('/run/one/raft/leader-actions')
    File.write("#{file}.new", answer)
    File.rename("#{file}.new", file)
    refute hook.join(1.5)
    FileUtils.touch(file, mtime: Time.now - 20)
    assert_includes hook.value, "for VM 7 (transfer)\n"
  end

  def test_keeps_the_lease_of_a_silent_leader_only_while_a_quorum_confirms_it
    FileUtils.touch(Operations::Lease::MEMBERS)
    status = Struct.new(:term, :leads?)
    terms = [[status.new(4, true), 0], [nil, 5], [nil, 21], [status.new(5, false), 0], [nil, 0]].map do |polled, age|
      Operations::Lease.update(polled) { Process.clock_gettime(Process::CLOCK_MONOTONIC) - age }
      Operations::Lease.read_term
    end
    assert_equal [4, 4, nil, nil, nil], terms
  end
end
