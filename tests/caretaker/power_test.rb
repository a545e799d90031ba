require_relative 'support'
Image.load('recovery/power')

# How long a power control must say "off".
class PowerTest < Minitest::Test
  # Gives its answers after so many seconds each.
  Slow = Struct.new(:seconds, :answers, :time) do
    def off?
      self.time += seconds
      answers.size > 1 ? answers.shift : answers.first
    end

    def uuid = nil
  end
  Place = Struct.new(:digest)
  UUID = '00000000-0000-4000-8000-000000000007'.freeze

  # Many take seconds for each answer. Without a proof, no machine of the host would start elsewhere.
  def test_a_slow_one_proves_a_death_too
    assert_nil switch_off(4, [true])
    assert_operator @control.time, :<, 30
  end

  def test_a_moment_isnt_enough
    assert_equal :ordered, switch_off(0.1, [true, true, false])
  end

  # The watcher's host list can predate the first fencing test. An unverified device is blamed for every other host that fails meanwhile.
  def test_a_concurrent_call_without_the_uuid_keeps_the_device_verified
    power = create_verified_power
    refute power.surely_off?('')
    power.switch_off('') { flunk }
    assert power.verified?(UUID)
  end

  # The host list drops a UUID that several hosts share, while a poll with an older list still has it.
  def test_a_concurrent_poll_does_not_verify_the_device_for_a_host_without_a_uuid
    refute create_verified_power.verified?(nil)
  end

  def test_a_device_that_reports_another_uuid_is_no_longer_verified
    power = create_verified_power
    @control.uuid = UUID.sub('7', '9')
    assert_raises(Problem) { power.surely_off?(UUID) }
    refute power.verified?(UUID)
  end

  # Many mainboards have this UUID, and SMBIOS and IPMI write its bytes in different orders.
  def test_a_placeholder_uuid_verifies_no_device_in_any_byte_order
    placeholders = %w[03000200-0400-0500-0006-000700080009 00020003-0004-0005-0006-000700080009 09000800-0700-0600-0005-000400020003]
    placeholders.product(placeholders) do |of_host, of_device|
      power = Recovery::Power.new(Struct.new(:off?, :uuid).new(false, of_device))
      assert_nil power.fault(of_host)
      refute power.verified?(of_host)
    end
  end

  private

  def create_verified_power
    @control = Struct.new(:off?, :uuid).new(true, UUID)
    time = 0
    Recovery::Power.new(@control).tap do |power|
      power.define_singleton_method(:now) { time += 1 }
      power.define_singleton_method(:sleep) { |_| nil }
      power.surely_off?(UUID)
      assert power.verified?(UUID)
    end
  end

  # What becomes of an order: nil if there was no need for one.
  def switch_off(seconds, answers)
    @control = control = Slow.new(seconds, answers, 0)
    power = Recovery::Power.new(control, place: Place.new('a'))
    power.define_singleton_method(:now) { control.time }
    power.define_singleton_method(:sleep) { |pause| (control.time += pause) > 99 ? raise('it never ends') : nil }
    power.switch_off(nil, nil, 'a') { :ordered }
  end
end
