require 'minitest/mock'
require_relative 'support'

# `check --repair` reports a wrong power state as repaired only once oned has corrected it.
class StateRepairTest < Minitest::Test
  include SimulatedCloud

  FINDINGS = %w[not-running-1 not-running-2].freeze

  def test_one_report_corrects_all_vms_of_a_host
    assert_equal [[nil, nil], 1], repair(ignored_reports: 0)
  end

  def test_the_host_is_polled_again_if_oned_ignores_its_report
    assert_equal [[nil, nil], 2], repair(ignored_reports: 1)
  end

  def test_the_repair_fails_if_the_state_stays_wrong
    reasons, polls = repair(ignored_reports: 9)
    reasons.each { |reason| assert_match(/still has the wrong state/, reason) }
    assert_equal 2, polls
  end

  private

  # Repairs two crashed VMs of one host. Returns why each repair failed, and how often the host was polled.
  def repair(ignored_reports:)
    in_cloud(machines: 2, hosts: 1) do |cloud|
      vms = cloud.machines.values
      vms.each { |vm| cloud.stop(vm) }
      repair = Check::Repair.new(api(cloud), Check::Look.new(api(cloud), pause: 0))
      repair.define_singleton_method(:within) { |*, &condition| condition.call }
      polls = 0
      poll = lambda do |*|
        polls += 1
        vms.each { |vm| vm.fields.merge!('STATE' => MachineState::POWEROFF, 'LCM_STATE' => 0) } if polls > ignored_reports
      end
      return [Command.stub(:must, poll) { repair.run(FINDINGS).values }, polls]
    end
  end
end
