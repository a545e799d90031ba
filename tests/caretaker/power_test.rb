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

  # Many take seconds for each answer. Without a proof, no machine of the host would start elsewhere.
  def test_a_slow_one_proves_a_death_too
    assert_nil switch_off(4, [true])
    assert_operator @control.time, :<, 30
  end

  def test_a_moment_isnt_enough
    assert_equal :ordered, switch_off(0.1, [true, true, false])
  end

  # The watcher's host list can predate the first fencing test. An unverified device is blamed for every other host that fails meanwhile.
  def test_a_concurrent_poll_without_the_uuid_keeps_the_device_verified
    uuid = '00000000-0000-4000-8000-000000000007'
    power = Recovery::Power.new(Struct.new(:off?, :uuid).new(true, uuid))
    power.surely_off?(uuid)
    refute power.surely_off?('')
    assert power.certain
  end

  private

  # What becomes of an order: nil if there was no need for one.
  def switch_off(seconds, answers)
    @control = control = Slow.new(seconds, answers, 0)
    power = Recovery::Power.new(control, place: Place.new('a'))
    power.define_singleton_method(:now) { control.time }
    power.define_singleton_method(:sleep) { |pause| (control.time += pause) > 99 ? raise('it never ends') : nil }
    power.switch_off(nil, nil, 'a') { :ordered }
  end
end
