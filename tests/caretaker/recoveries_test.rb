require_relative 'support'
require_relative '../fixtures/world/happenings'

# Hosts die, and something else happens at the same time. Whatever it is, no machine runs twice (the world itself raises that), what people have
# confirmed stays, and what nobody wanted to end runs again. SEEDS says how many clouds live through each.
class RecoveriesTest < Minitest::Test
  SEEDS = Integer(ENV.fetch('SEEDS', 3))

  # Since the backup, machines have moved, hosts were patched, and one was ended.
  def test_the_front_end_comes_back_from_yesterdays_backup
    each_world do
      @world.back_up
      @caretaker.live(5)
      @world.hosts.each { |host| @world.patch(host) if @luck.rand < 0.5 }
      @world.guests.each { |guest| @world.carry(guest, any_host) if @luck.rand < 0.3 }
      @world.restore
      @caretaker.begin_anew
      # The front-end doesn't reach a machine where it runs, and has it on a host that dies.
      torn = @world.guests.find { |guest| guest.places != [guest.host] }
      if torn && @luck.rand < 0.5
        @world.hosts[torn.places.first].mute = Simulated.now + 60
        @world.power_off(@world.hosts[torn.host], control: true)
      end
      @caretaker.live(150) { @world.fault(%i[dies mutes freezes].sample(random: @luck)) if @luck.rand < 0.02 }
      raise 'it never compares' if @world.hosts.all?(&:answers?) && Reality.unknown(Cloud.new(@world))
    end
  end

  # Hosts restart before OpenNebula notices that their machines are off, one is dead since before the restore, and one dies later.
  def test_what_was_switched_off_since_the_backup_stays_off
    each_world do
      @world.guests.each { |guest| guest.records.last.merge!('STIME' => 5, 'RSTIME' => 5) }
      @world.back_up
      off = @world.guests.select { |guest| guest.id.even? }.each { |guest| @world.power_down(guest) }
      if @luck.rand < 0.5
        @world.power_off(@host, control: true)
        off |= @world.guests.select { |guest| guest.host == @host.id }
      end
      @world.restore
      @caretaker.begin_anew
      @caretaker.live(20)
      assert_nil Reality.unknown(Cloud.new(@world))
      @world.hosts.each { |host| host.booted = Simulated.now }
      @world.notice
      @caretaker.live(40)
      @world.power_off(@world.hosts.last, control: true)
      @caretaker.live(60)
      expect_all_but(off)
      started = off.select { |guest| guest.places.any? }
      raise "#{started.map(&:to_s).join(', ')}: they were off" if started.any?
    end
  end

  # What they have written since is beside their disks.
  def test_a_host_dies_while_its_machines_are_backed_up
    each_world do
      own = @world.guests.select { |guest| guest.host == @host.id }
      @world.back_up_disks(own.sample(1 + @luck.rand(own.size), random: @luck))
      @world.power_off(@host, control: true)
      @caretaker.live(20) { @caretaker.begin_anew if @luck.rand < 0.05 }
      @caretaker.live(80)
      expect_all_but([])
    end
  end

  # It is back before anybody has missed it.
  def test_machines_start_again_with_what_they_wrote_during_their_backup
    each_world do
      own = @world.guests.select { |guest| guest.host == @host.id }
      own.each { |guest| guest.records.last['RSTIME'] = 5 }
      @world.back_up_disks(own)
      own.each { |guest| guest.places = [] }
      @host.booted = Simulated.now
      @world.disconnect(@host.name)
      @world.notice
      @caretaker.live(80)
      expect_all_but([])
    end
  end

  # Each of their recoveries plans alone, and takes the place that another one has planned with.
  def test_two_hosts_die_at_once_in_a_cloud_that_is_nearly_full
    each_world do
      next if @world.hosts.size < 5

      @caretaker.live(5)
      dead, others = @world.hosts.partition { |host| host.id < 2 }
      lost = @world.guests.count { |guest| guest.host < 2 }
      others.each { |host| host.room = (2 + (lost.to_f / others.size).ceil) << 16 }
      dead.each { |host| @world.power_off(host, control: true) }
      @caretaker.live(60)
      expect_all_but([])
    end
  end

  def test_a_person_acts_at_the_same_moment
    each_world do
      ended = []
      @world.power_off(@host)
      @caretaker.live(90) { act_as_person(ended) if @luck.rand < 0.1 }
      expect_all_but(ended)
      assert_empty ended.flat_map(&:places)
    end
  end

  # OpenNebula believes that they are still on the host that dies. In OpenNebula, the other one is offline.
  def test_somebody_has_moved_machines_by_hand_to_a_host_out_of_service
    each_world do
      out = @world.hosts.last
      out.state = HostState::OFFLINE
      moved = @world.guests.select { |guest| guest.host == @host.id }.each { |guest| guest.places = [out.id] }
      @caretaker.live(10)
      @world.power_off(@host, control: true)
      @caretaker.live(60)
      assert(moved.all? { |guest| guest.places == [out.id] })
    end
  end

  def test_the_clock_is_wrong
    each_world do
      @caretaker.live(@luck.rand(20))
      Simulated.skew = [-86_400, -3600, 3600, 86_400].sample(random: @luck)
      @world.power_off(@host)
      @caretaker.live(60)
      expect_all_but([])
    end
  end

  # The other one starts the machines of the dead host that it sees nowhere, before this one queries the hosts or seconds later. In between,
  # neither would see what the other one does.
  def test_a_second_front_end_knows_the_same_hosts
    each_world do
      @world.power_off(@host)
      lost = @world.guests.select { |guest| guest.host == @host.id }
      @world.after([0, 6 + @luck.rand(60)].sample(random: @luck)) { lost.each { |guest| guest.places = [any_host.id] if guest.places.empty? } }
      @caretaker.live(90)
      expect_all_but([])
    end
  end

  def test_the_disk_of_the_front_end_is_full
    each_world do
      @world.full = Simulated.now + 30 + @luck.rand(30)
      @caretaker.live(@luck.rand(10))
      @world.power_off(@host)
      @caretaker.live(180)
      expect_all_but([])
    end
  end

  def test_the_program_is_killed_again_and_again
    each_world do
      @world.power_off(@host)
      @caretaker.live(30) { @caretaker.begin_anew if @luck.rand < 0.15 }
      @caretaker.live(150)
      expect_all_but([])
    end
  end

  private

  def each_world
    SEEDS.times do |seed|
      Simulated.skew = 0
      @world, @luck = World.new(seed), Random.new(seed)
      @host, @caretaker = @world.hosts.first, Caretaker.new(@world)
      capture_io { yield }
    rescue Wrong, StandardError => e
      flunk "seed #{seed}: #{e.message}\n#{e.backtrace.first(3).join("\n")}"
    end
  end

  def any_host
    @world.hosts.select(&:on).sample(random: @luck)
  end

  # Ends a machine, moves one, or starts one that is off.
  def act_as_person(ended)
    guest = @world.guests.select { |one| one.sub == 3 && one.places.one? }.sample(random: @luck) or return
    return @world.carry(guest, any_host) if @luck.rand < 0.5

    @world.power_down(guest)
    ended << guest
  end

  def expect_all_but(ended)
    left = (@world.guests - ended).reject { |guest| guest.places.one? }
    raise "#{left.map(&:to_s).join(', ')}: they don't run" if left.any?
  end
end
