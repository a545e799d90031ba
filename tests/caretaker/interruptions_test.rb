require_relative 'support'
require_relative '../fixtures/world/happenings'

# A host dies, and something happens at one call of OpenNebula's API during its recovery: at the first one, or the second, and so on. STEP is how many
# calls lie between two tries, and 1 tries all.
class InterruptionsTest < Minitest::Test
  STEP = Integer(ENV.fetch('STEP', 13))
  # Seconds for a recovery, and until the other hosts have room in a full cloud.
  WHOLE, FULL = 75, 45
  # Seconds in which a fast server boots.
  BOOT = 30
  SILENT = 'Net::ReadTimeout'.freeze
  # Kilobytes of a host that has room for one more machine.
  LITTLE = 3 * 64 * 1024

  def test_the_program_is_killed_after_a_call
    at_each_call { |_, done| done.call && raise(Interrupt) }
  end

  def test_a_call_isnt_carried_out
    at_each_call { raise Oned::Silent, SILENT }
  end

  def test_the_answer_to_a_call_is_lost
    at_each_call { |_, done| done.call && raise(Oned::Silent, SILENT) }
  end

  # The call takes as long as the host needs to boot. The host then restarts one of its VMs, and receives another one.
  def test_the_host_comes_back
    at_each_call do |_, done|
      @world.pass(BOOT)
      @world.come_back(@host)
      @lost.find { |guest| guest.host == @host.id && guest.places.empty? }&.then { |guest| @world.resume_guest(guest) }
      @world.notice
      done.call
    end
  end

  # The host boots and stays disabled, while its VMs wait for room on other hosts.
  def test_a_user_resumes_a_waiting_vm_on_the_failed_host
    at_each_call(full: true) do |_, done|
      boot_with_waiting_vm
      done.call
    end
  end

  # Logins fail until the other hosts have had room for a while.
  def test_the_failed_host_runs_a_vm_again_but_rejects_logins
    at_each_call(full: true) do |_, done|
      @host.locked_until = @failed_at + FULL + 15 if boot_with_waiting_vm
      done.call
    end
  end

  # People do so when they see that it is dead.
  def test_somebody_sets_the_host_offline
    at_each_call do |_, done|
      # Before, nobody watches it any longer.
      @host.state = HostState::OFFLINE if @host.state == HostState::DISABLED
      done.call
    end
  end

  def test_another_host_dies
    at_each_call do |_, done|
      @world.power_off(@world.hosts[1], control: true)
      done.call
    end
  end

  # A machine that its owner has switched off stays off, while others still wait for room.
  def test_somebody_switches_a_machine_off
    at_each_call(full: true) do |_, done|
      guest = @lost.find { |one| one.sub == 3 && one.places.any? && one.host != @host.id }
      @ended = [guest].compact.each { |one| @world.power_down(one) }
      done.call
    end
  end

  private

  # Returns true if the host has had time to boot, and one of its VMs hadn't failed over yet.
  def boot_with_waiting_vm
    waiting = @lost.find { |guest| guest.host == @host.id && guest.sub == World::UNKNOWN }
    return false unless waiting && Simulated.now > @failed_at + BOOT

    @host.on, @host.booted = true, Simulated.now
    @world.resume_guest(waiting)
    true
  end

  # Yields the number of the call and what carries it out, in a new world for each.
  def at_each_call(full: false, &block)
    first = 1
    first += STEP until live(first, full, &block) < first
  rescue Wrong, StandardError => e
    flunk "call #{first}: #{e.message}\n#{e.backtrace.first(4).join("\n")}"
  end

  # Returns the number of calls until all machines ran.
  def live(number, full)
    @world, @ended, @calls = World.new(1), [], nil
    @host, caretaker = @world.hosts.first, Caretaker.new(@world)
    @lost = @world.guests.select { |guest| guest.host == @host.id }
    capture_io { caretaker.live(5) }
    fill if full
    count = disturb(number) { |done| yield number, done }
    @world.power_off(@host, control: true)
    @failed_at = Simulated.now
    capture_io { WHOLE.times { step(caretaker, count) } }
    raise "#{left.map(&:to_s).join(', ')}: they don't run" if left.any?
    raise "#{@ended.first} was started again" if @ended.flat_map(&:places).any?

    @calls
  end

  # The others have room for one machine, and later for all.
  def fill
    _, first, *others = @world.hosts
    first.room = LITTLE
    others.each { |host| host.room = 0 }
    @world.later(FULL) { first.room = World::ROOM }
  end

  def left
    (@world.guests - @ended).reject { |guest| guest.places.one? }
  end

  def step(caretaker, count)
    caretaker.live(1)
    @calls ||= count.call if left.empty?
  rescue Interrupt
    caretaker.begin_anew
  end

  # Has the block take the place of a call. Returns what tells the number of calls so far.
  def disturb(number)
    count = 0
    @world.define_singleton_method(:call) do |*values|
      count += 1
      count == number ? yield(-> { super(*values) }) : super(*values)
    end
    -> { count }
  end
end
