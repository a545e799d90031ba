require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('maintenance/task')

# Who reads that a host is empty switches it off. So the host itself has the last word.
class DrainTest < Minitest::Test
  def setup
    @oned = oned = PlayedOned.new
    %w[kvm1 kvm2].each { |name| oned.add_host(name) }
    Oned.define_singleton_method(:new) { |*, **| oned }
    @answers = answers = {}
    Command.define_singleton_method(:run) do |*words, **|
      next new('{"findings":[]}', '', Struct.new(:success?, :exitstatus).new(true, 0)) if words.first.end_with?('/entrypoint')

      text = answers[words.find { |word| word.start_with?('kvm') }]
      new(text.to_s, text ? '' : 'No route to host', Struct.new(:success?, :exitstatus).new(!text.nil?, text ? 0 : 1))
    end
  end

  def test_a_machine_that_opennebula_has_elsewhere_still_runs_there
    @oned.add_machine(7, 'db', host: 1)
    assert_equal [false, "kvm1: in maintenance mode and not empty: one-7 is running there but unknown to OpenNebula. Run `npx opennebula-kubernetes check` for the next steps\n"],
                 drain([[7, 1]])
  end

  def test_an_empty_one
    assert_equal [true, "kvm1: in maintenance mode and empty\n"], drain([[7, 5]])
  end

  def test_nobody_says_that_a_silent_one_is_empty
    done, said = drain(nil)
    assert done
    assert_match(/OpenNebula lists no VMs on the host, but the host itself can't be queried: No route to host/, said)
  end

  # An administrator has given it to the machine. Each host has a disk of that name.
  def test_a_machine_with_a_disk_of_its_host_stays
    { '/dev/sdb' => true, '/dev/disk/by-id/wwn-0x5' => false }.each do |disk, stays|
      raw = { 'RAW' => { 'TYPE' => 'kvm', 'DATA' => "<devices><disk type='block'><source dev='#{disk}'/></disk></devices>".gsub('<', '&lt;') } }
      @oned.add_machine(7, 'db', host: 0, template: { 'MEMORY' => 64, **raw })
      moves = Placement::Evacuation.new(Cloud.new(@oned), 0)
      assert_equal stays, moves.moves.empty?, moves.stuck.values.first
      assert_match(%r{uses the host device /dev/sdb through RAW}, moves.stuck.values.first) if stays
      require "#{ENV.fetch('LIBRARY')}/recovery/relocation"
      assert_equal stays, Recovery::Relocation.new(Cloud.new(@oned), 0).stuck.values.any?(/through RAW/)
    end
  end

  # OpenNebula's driver empties the place first. Another front-end has the same hosts, or had them.
  def test_a_machine_stays_whose_place_on_the_other_host_has_disks_of_others
    @oned.add_machine(7, 'db', host: 0, template: { 'MEMORY' => 64 })
    host = @oned.objects['vm'][7].records.last
    disk = { number: 0, bytes: 9, time: Time.now.to_i, fraction: 0, chain: ['0/7/disk.0'], snapshots: [] }
    folder = ->(born) { JSON.generate(version: 1, domains: [], processes: [], images: [], files: [], folders: [{ place: '0/7', inode: 1, born: born, bytes: 9, kept: [], overlays: [], disks: [disk] }]) }
    @answers.merge!('kvm1' => folder.(1), 'kvm2' => folder.(2))
    left = -> { Maintenance::Losses.new(Cloud.new(@oned)).of('kvm1', Placement::Evacuation.new(Cloud.new(@oned), 0).moves).values }
    assert_equal ["would delete the existing contents of 0/7 on kvm2: no OpenNebula VM has had its disks there, so they may belong to another cloud"], left.call
    # An old copy of its own.
    @oned.objects['vm'][7].records.unshift({ **host, 'HOSTNAME' => 'kvm2', 'ETIME' => Time.now.to_i })
    assert_empty left.call
    @answers['kvm1'] = JSON.generate(version: 1, domains: [], processes: [], images: [], files: [], folders: [])
    assert_match(/they exist only on kvm2/, left.call.first)
  end

  private

  def drain(domains)
    @answers['kvm1'] = domains && JSON.generate(version: 1, domains: domains, processes: [], images: [], files: [])
    done = nil
    said, = capture_io { done = Maintenance::Task.new.drain('kvm1') }
    [done, said]
  end
end
