require 'minitest/mock'
require_relative 'support'

# A disk whose machine writes into an overlay since an earlier backup, when the nightly round merges it.
class MergesTest < Minitest::Test
  include SimulatedCloud

  NUMBER, BACKUP = 1, 69

  def test_an_overlay_is_merged_and_nothing_stays_locked
    merge do |cloud, machine|
      assert_empty overlays(cloud, machine)
      refute_equal @before, digest(cloud, machine)
    end
  end

  def test_the_disk_that_another_backup_reads_stays_as_it_is
    { 'list' => 'before it is locked', 'lock' => 'in the moment when it is locked' }.each do |moment, text|
      merge(moment) do |cloud, machine|
        assert_equal @before, digest(cloud, machine), text
        refute_empty overlays(cloud, machine), text
      end
    end
  end

  def test_a_restored_database_merges_nothing
    merge('restore') do |cloud, machine|
      assert_equal @before, digest(cloud, machine)
      assert_match(/skipped because the database was restored to its state of/, @reasons.fetch(NUMBER))
    end
  end

  # Libvirt can't merge below it.
  def test_a_snapshot_above_the_overlay_is_named
    answer = 'a snapshot was taken above it: switch the machine off'
    merge(nil, answer) { assert_match(/from an earlier backup can't be merged on \S+, because #{answer}\z/, @reasons.fetch(NUMBER)) }
  end

  # Its host has died meanwhile, and the others see its disks.
  def test_a_machine_starts_elsewhere_with_what_it_wrote_during_its_backup
    in_cloud do |cloud|
      Image.load('recovery/host', 'recovery/merges', 'recovery/sightings')
      machine = cloud.machines[2]
      Disagreements.new(cloud, Random.new(1)).put(:unmerged, machine)
      cloud.stop(machine)
      cloud.silent << machine.host
      target = (cloud.hosts - cloud.silent).first
      api, merges = api(cloud), Recovery::Merges.new(api(cloud))
      own = Placement::Machine.all(api, shared: [FolderCloud::SHARED]).find { |one| one.id == machine.id }
      sightings = Recovery::Sightings.new(Recovery::Host.all(api), machines: [2, 4])
      capture_io { assert_match(/\Ais waiting for/, merges.obstacle(own, target, sightings)) }
      Thread.pass while merges.any?
      assert_nil merges.obstacle(own, target, sightings)
      assert_includes File.binread(cloud.main_disk(machine, target)), 'newer of 2'
      assert_empty overlays(cloud, machine)
    end
  end

  private

  # Yields what the round has left, after a backup began at a MOMENT.
  def merge(moment = nil, answer = nil)
    in_cloud(machines: 2, hosts: 2) do |cloud|
      Image.load('vm-backup/round')
      machine = cloud.machines[NUMBER]
      Disagreements.new(cloud, Random.new(1)).put(:unmerged, machine)
      @before = digest(cloud, machine)
      machines = VmBackup::Machine.living(played(cloud, moment, machine)).select { |one| one.id == NUMBER }
      machine.become(BACKUP) if moment == 'list'
      @reasons = answering(answer) { VmBackup::Overlays.merge(machines) }
      yield cloud, machine
      assert_nil machine.lock
    end
  end

  # The host's own answer, or ANSWER for each machine.
  def answering(answer, &block)
    answer ? Check::HostRepair.stub(:reasons, ->(_, request) { request[:merge].to_h { |place,| [place, answer] } }, &block) : yield
  end

  def played(cloud, moment, machine)
    Cloud.new(FolderOned.new(cloud)).tap do |api|
      api.update('cluster', 0, Reality::MARK => 1_700_000_000) if moment == 'restore'
      next unless moment == 'lock'

      api.define_singleton_method(:call) do |method, *values|
        machine.become(BACKUP) if method == 'vm.lock'
        super(method, *values)
      end
    end
  end

  def digest(cloud, machine)
    Digest::SHA256.file(cloud.main_disk(machine)).hexdigest
  end

  def overlays(cloud, machine)
    Dir["#{cloud.path(machine.host, machine.place)}/tmp/*"]
  end
end
