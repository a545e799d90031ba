require_relative 'support'
Image.load('runtime/cloud')

# Calls while the replicas choose another leader.
class LeadersTest < Minitest::Test
  GONE = "one.vm.info: libcurl failed to execute the HTTP POST transaction, explaining:  Failed to connect to 127.0.0.1 port 2633 after 0 ms: Couldn't connect".freeze

  NONE = ['no leader found', 'oned cluster in election mode', 'oned cluster is replicating log']
         .map { |text| "one.vm.info: Cannot process request, #{text}" }.freeze

  # oned, which refuses calls with these texts first.
  Replica = Struct.new(:refusals) do
    def call(*)
      refusals.empty? ? 'done' : raise(Oned::Refused, refusals.shift)
    end
  end

  def cloud(*refusals, patience: 30)
    Cloud.new(Replica.new(refusals), patience: patience).tap { |cloud| cloud.define_singleton_method(:sleep) { |_| nil } }
  end

  def test_a_call_that_no_leader_got_is_sent_again
    assert_equal 'done', cloud(GONE, *NONE).call('vm.info')
  end

  def test_other_refusals_and_a_long_wait_are_told
    assert_match(/not authorized/, assert_raises(Cloud::Refusal) { cloud('one.vm.info: not authorized').call('vm.info') }.message)
    assert_raises(Cloud::Refusal) { cloud(*[GONE] * 9).call('vm.info') }
    assert_raises(Cloud::Refusal) { cloud(GONE, patience: 0).call('vm.info') }
  end
end
