require_relative 'support'

# The parts of OpenNebula that the patches extend. Every start on a real host in tests/long runs the real ones.
module DriverExecHelper
  def self.failed?(result) = result == 'FAILURE'
end

Image.load('confinement/driver', 'drivers/deployment')

class DeploymentTest < Minitest::Test
  # Runs steps in order until one fails. `work` returns false for a failure.
  class Action
    prepend Drivers::Deployment

    def initialize(name, work)
      @main_action = name
      @work = work
      @finished = []
    end

    def run(*names) = [execute_steps(names.map { |name| { action: name } }), @finished]

    private

    def execute_steps(steps) = steps.all? { |step| @work.call(step[:action]) && (@finished << step[:action]) } ? 'SUCCESS' : 'FAILURE'
  end

  def teardown = Thread.current[:confined_action] = nil
  def deploy(&work) = Action.new(:deploy, work).run(:tm_context, :pre, :deploy, :post)

  def test_the_vm_boots_after_its_context_disk_which_is_built_while_the_host_prepares_the_network
    result = deploy { |step| step == :tm_context ? sleep(0.2) : true }
    assert_equal ['SUCCESS', %i[pre tm_context deploy post]], result
  end

  def test_a_failed_context_disk_boots_nothing_and_frees_the_network
    assert_equal(['FAILURE', %i[pre clean]], deploy { |step| step != :tm_context })
  end

  def test_a_failed_network_boots_nothing_and_leaves_no_step_running
    assert_equal(['FAILURE', %i[tm_context]], deploy { |step| step == :tm_context ? sleep(0.1) : false })
  end

  def test_the_context_disk_stays_a_part_of_its_confined_action
    Thread.current[:confined_action] = action = Confinement::Driver::Action.new('7')
    assert_equal 'SUCCESS', deploy { Confinement::Driver.action.equal?(action) }.first
  end

  def test_other_actions_and_vms_without_a_context_keep_their_order
    work = ->(step) { %i[tm_context pre].include?(step) ? sleep(0.05) : true }
    assert_equal %i[pre deploy post], Action.new(:deploy, work).run(:pre, :deploy, :post).last
    assert_equal %i[tm_context pre], Action.new(:restore, ->(step) { step == :pre || sleep(0.1) }).run(:tm_context, :pre).last
  end
end
