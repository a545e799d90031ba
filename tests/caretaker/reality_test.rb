require_relative 'support'
Image.load('runtime/cloud', 'runtime/final_step', 'runtime/reality')
require_relative '../fixtures/in_place'

class RealityTest < Minitest::Test
  def setup
    @cloud = Cloud.new(PlayedOned.new('objects' => { 'cluster' => { 0 => { template: {} } } }))
  end

  def test_a_restored_database_is_trusted_after_a_comparison_with_all_hypervisors
    assert_nil Reality.unknown(@cloud)
    @cloud.update('cluster', Reality::CLUSTER, Reality::MARK => 1_700_000_000)
    assert_match(/\Athe database was restored to its state of 2023-11-14 22:13 UTC/, Reality.unknown(@cloud))
    Reality.compared(@cloud)
    assert_nil Reality.unknown(@cloud)
  end

  def test_a_backup_from_the_future_may_lack_anything
    { Time.now.to_i - 100 => 1, Time.now.to_i + 100 => 2 }.each do |time, days|
      @cloud.update('cluster', Reality::CLUSTER, Reality::MARK => time, Reality::GAPS => '')
      Reality.compared(@cloud)
      assert_equal days, [Time.now.to_i - 86_400, Time.now.to_i - 50].count { |day| Reality.gaps(@cloud).any? { |gap| gap.cover?(day) } }
    end
  end

  def test_a_final_step_is_taken_only_without_a_reason_against_it
    answers = %i[ours still_so memory way_back].to_h { |question| [question, FinalStep::FINE] }
    assert_equal :done, FinalStep.take('a step', **answers) { :done }
    answers.each_key do |question|
      refused = assert_raises(FinalStep::Refused) { FinalStep.take('a step', **answers, question => -> { 'it is another one' }) { flunk } }
      assert_equal 'a step: skipped because it is another one', refused.message
    end
  end
end
