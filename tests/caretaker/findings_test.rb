require_relative 'support'

# What `check` finds, says and locks.
class FindingsTest < Minitest::Test
  include SimulatedCloud

  # The judge puts disagreements into a cloud, and knows what a check has to find there.
  def judge(seed, machines, hosts)
    in_cloud { nil }
    Judge.new(seed: seed, machines: machines, hosts: hosts)
  end

  def test_disagreements_of_all_kinds_are_found_and_nothing_else
    assert_match(/\A\d\d disagreements, none missed, no false alarm\z/, judge(1, 80, 6).compare)
  end

  def test_machines_that_start_move_and_end_raise_no_false_alarm
    assert_match(/\A\d\d disagreements, none missed, no false alarm, while much happened\z/, judge(2, 60, 10).compare_busy(2))
  end

  def test_repairs_of_disks_lose_no_byte
    assert_match(/\A\d+ findings repaired, nothing lost\z/, judge(3, 30, 4).repair)
  end

  def test_consoles_on_every_address_are_found_with_their_remedy
    in_cloud(machines: 9) do |cloud|
      consoles = [%w[-vnc 0.0.0.0:1,audiodev=audio1], %w[-vnc [::]:2], %w[-spice port=5903,addr=0.0.0.0], %w[-vnc 127.0.0.1:4], %w[-vnc [::1]:5]]
      running = cloud.machines.values.select { |machine| machine.state == FolderCloud::ACTIVE }
      consoles.zip(running) { |options, machine| cloud.start(machine, options: options) }
      assert_includes first(check(cloud), :advice), "onevm poweroff #{running.first(3).map(&:id).join(',')}`"
    end
  end

  def test_acl_rules_for_all_networks_are_found_with_their_remedy
    in_cloud do |cloud|
      rules = [['@100 NET/* USE #0', 0x200000064, 0x4400000000, 1], ['* VM+NET/* USE+MANAGE *', 0x400000000, 0x5400000000, 3],
               ['@100 NET/* CREATE #0', 0x200000064, 0x4400000000, 8], ['@100 NET/#5 USE #0', 0x200000064, 0x4100000005, 1],
               ['@0 NET/* USE *', 0x200000000, 0x4400000000, 1], ['@100 IMAGE/* USE #0', 0x200000064, 0x8400000000, 1]]
      xml = rules.each_with_index.map do |(text, *bits), id|
        format('<ACL><ID>%d</ID><STRING>%s</STRING><USER>%x</USER><RESOURCE>%x</RESOURCE><RIGHTS>%x</RIGHTS></ACL>', id, text, *bits)
      end
      cloud.define_singleton_method(:acl_info) { "<ACL_POOL>#{xml.join}</ACL_POOL>" }
      advice = first(check(cloud), :advice)
      assert_equal ["oneacl create '* VM/* USE+MANAGE *'", 'oneacl delete 0,1'], advice.scan(/oneacl [^`]*/)
    end
  end

  def test_a_machine_in_danger_is_locked_until_the_danger_is_gone
    in_cloud do |cloud|
      web, danger = cloud.machines[2], 'vm2 is running on kvm1 and on kvm3, with the same disk.'
      cloud.start(web, host: 'kvm1')
      assert_equal "#{danger} The VM is now locked and can't be started, migrated or deleted.", first(check(cloud, '--lock'), :sentence)
      assert_equal danger, web.notes['LOCK_REASON']
      refute_nil web.lock
      # A host that doesn't answer proves nothing.
      cloud.silent << 'kvm1'
      assert_nil first(check(cloud, '--lock'), :sentence)
      refute_nil web.lock
      cloud.silent.clear
      cloud.stop(web, 'kvm1')
      assert_nil first(check(cloud, '--lock'), :sentence)
      assert_equal [nil, ''], [web.lock, web.notes['LOCK_REASON']]
    end
  end

  def test_the_lock_of_a_person_stays_whatever_the_owner_has_written
    in_cloud do |cloud|
      web = cloud.machines[2]
      web.notes = { 'LOCK_REASON' => 'x', 'CHECK_LOCKS' => "2 #{Time.now.to_i} kvm1" }
      web.lock = Time.now.to_i
      check(cloud, '--lock')
      refute_nil web.lock
      assert_empty cloud.calls
    end
  end

  # By `onevm lock --admin`, with which its owner can still start it.
  def test_a_lock_in_part_is_none
    in_cloud do |cloud|
      web = cloud.machines[3]
      Disagreements.new(cloud, Random.new(1)).put(:left_overlay, web)
      web.fields['LOCK'] = { 'LOCKED' => 3, 'OWNER' => 2, 'TIME' => 5 }
      refute_match(/The VM is now locked/, first(check(cloud, '--lock'), :sentence))
      assert_match(/if a user has set a partial lock, run `onevm unlock 3`/, check(cloud, '--repair', 'unmerged-overlay-3')[:failed].first[:reason])
      assert_equal 5, web.lock
    end
  end

  def test_disks_come_to_a_host_that_could_not_start_their_machine_unless_it_runs_where_they_are
    in_cloud do |cloud|
      web = cloud.machines[3]
      web.host, web.seq = 'kvm2', 1
      web.become(37)
      cloud.start(web, host: 'kvm1')
      assert_empty check(cloud)[:findings].find { |one| one[:kind] == 'disk-elsewhere' }[:repair]
      cloud.stop(web, 'kvm1')
      assert_equal({ repaired: ['disk-elsewhere-3'], failed: [] }, check(cloud, '--repair', 'disk-elsewhere-3').slice(:repaired, :failed))
      assert_equal 'vm.recover 3 2', cloud.calls.last.join(' ')
      assert_path_exists cloud.main_disk(web, 'kvm2')
    end
  end

  def test_disks_that_a_failed_migration_has_left_are_known_though_they_are_newer
    in_cloud do |cloud|
      web = cloud.machines[3]
      part = cloud.main_disk(web, 'kvm2')
      FileUtils.mkdir_p(File.dirname(part, 2))
      FileUtils.cp_r(cloud.path(web.host, web.place), cloud.path('kvm2', '0'))
      File.write(part, 'a part of it')
      # As OpenNebula writes them. It notes the migration with the host to which it went, whatever became of it.
      record = ->(host, ran, left, action = 0) { { 'SEQ' => 0, 'HOSTNAME' => host, 'DS_ID' => 0, 'RSTIME' => ran, 'RETIME' => left, 'ACTION' => action } }
      { [0, 0] => 'unused-disks', [5, 7] => 'two-copies', [0, 7] => 'two-copies' }.each do |(ran, left), kind|
        web.records = [record.('kvm1', 5, 6, 20), record.('kvm2', ran, left, 1), record.('kvm1', 0, 7)]
        assert_equal [kind], check(cloud)[:findings].map { |one| one[:kind] }
      end
    end
  end

  def test_a_machine_isnt_sent_back_to_a_dead_host
    in_cloud do |cloud|
      web = cloud.machines[2]
      home, other = web.host, (cloud.hosts - [web.host]).first
      cloud.stop(web)
      cloud.start(web, host: other)
      told = -> { check(cloud)[:findings].find { |one| one[:id] == 'running-elsewhere-2' }[:advice] }
      assert_includes told.call, "migrate --live one-2 qemu+ssh://#{home}/system"
      cloud.silent << home
      assert_match(/onevm unlock 2` and `\S+ \S+ hypervisors dead #{home}`/, told.call)
    end
  end

  # What QEMU has open is the disk, whatever its name is.
  def test_a_disk_that_was_renamed_gets_its_name_back
    in_cloud do |cloud|
      web = cloud.machines[3]
      disk = File.realpath(cloud.main_disk(web))
      File.rename(disk, "#{disk}.old")
      cloud.start(web, files: ["#{disk}.old"])
      told = check(cloud)[:findings].first
      assert_equal ['deleted-disk-3', []], told.values_at(:id, :repair)
      assert_match(%r{`mv -n \S+/0/3/disk\.0\.snap/0\.old \S+/0/3/disk\.0\.snap/0`}, told[:advice])
    end
  end

  # An overlay fits only the disk that it was made for.
  def test_what_was_written_last_isnt_merged_without_its_disk
    in_cloud do |cloud|
      web = cloud.machines[3]
      cloud.stop(web)
      web.become(0, 8)
      cloud.disks.write("#{cloud.path(web.host, web.place)}/tmp/overlay_0.qcow2", 'newer', cloud.main_disk(web), 1)
      File.rename(cloud.main_disk(web), "#{cloud.main_disk(web)}.old")
      told = check(cloud)[:findings].first
      assert_equal ['missing-disk-3', []], told.values_at(:id, :repair)
      assert_match(%r{0/3/tmp and apply only to the original disk\. Move that directory away}, told[:advice])
    end
  end

  def test_people_are_never_told_to_recover_a_machine_that_is_locked
    in_cloud do |cloud|
      web = cloud.machines[3]
      web.host = 'kvm2'
      told = -> { check(cloud, '--lock')[:findings].first.values_at(:advice, :repair).join(' ') }
      web.become(44)
      assert_match(/--repair` rolls it back to kvm1\. .* --failure 3/, told.call)
      # OpenNebula would try in vain, and first delete what is on kvm2.
      web.become(50)
      assert_match(/copy only this file/, told.call)
      FileUtils.mv(cloud.path('kvm1', web.place), cloud.path(FolderCloud::FRONT_END, web.place))
      assert_match(/--repair` to retry\. .* --retry 3/, told.call)
      refute_nil cloud.machines[3].lock
    end
  end

  def test_disks_on_ceph_and_lvm_are_looked_for
    in_cloud do |cloud|
      cloud.ceph, cloud.volumes = %w[one-5 one-5-1-2 one-9-77-0 one-sys-1-3 other], " vg-one-0 lv-one-77-0 1024\n"
      disk = ->(number, more) { "<DISK_ID>#{number}</DISK_ID><TYPE>RBD</TYPE>#{more}" }
      { 1 => [disk.(2, '<SOURCE>one/one-5</SOURCE>'), disk.(3, '<POOL_NAME>one</POOL_NAME>')], 4 => [disk.(2, '<SOURCE>one/one-5</SOURCE>')] }.each do |id, disks|
        cloud.machines[id].template.then { |own| own['DISK'] = [own['DISK'], *disks] }
      end
      missing, unused = check(cloud)[:findings].map { |one| one.values_at(:sentence, :advice).join(' ') }
      assert_includes missing, 'Disk 2 of vm4 is missing: one/one-5-4-2 doesn\'t exist.'
      assert_match(%r{\A2 disks of 1 KiB on LVM or Ceph belong to no VM\. Leave these disks in place, because OpenNebula has no record of .*: one/one-9-77-0, vg-one-0/lv-one-77-0\.\z}, unused)
      cloud.register(77, 'kvm1')
      cloud.terminate(cloud.machines[77])
      assert_match(%r{no VM\. If no other cloud uses these volumes, rename them .*: vg-one-0/lv-one-77-0, one/one-9-77-0\.\z}, check(cloud)[:findings].last.values_at(:sentence, :advice).join(' '))
    end
  end

  def test_a_strange_answer_is_none_and_no_hosts_word_counts_for_another_one
    folder = '"version":1,"domains":[],"processes":[],"files":[],"images":[],"folders"'
    disk = { place: '0/1', inode: 1, born: 1, bytes: 1, kept: [], overlays: [], disks: [{ number: 0, chain: ['0/1/disk.0'], missing: "/x\e[31m$(reboot)", snapshots: [] }] }
    in_cloud do |cloud|
      ['', 'ssh', '[]', '{}', '{"version":2}', "{#{folder}:[7]}", "{#{folder}:[{\"place\":\"../etc\"}]}", '[' * 100_000].each do |lie|
        PlayedProbe.lies = { 'kvm2' => lie }
        told = check(cloud)
        assert_equal [[{ host: 'kvm2', reason: "its response can't be parsed" }], []], told.values_at(:notCompared, :findings), lie[0, 50]
      end
      PlayedProbe.lies = { 'kvm2' => "{#{folder}:[#{JSON.generate(disk)}]}" }
      assert(check(cloud)[:findings].any? { |one| one[:sentence].include?('Disk 0 of vm1 needs the backing file /(a strange name), which') })
    end
  ensure
    PlayedProbe.lies = {}
  end

  def test_what_concerns_some_machines_or_a_host_can_be_chosen
    in_cloud do |cloud|
      cloud.start(cloud.machines[2], host: 'kvm1')
      cloud.stop(cloud.machines[4])
      { %w[--machines 4,5] => %w[not-running-4], %w[--host kvm1] => %w[running-twice-2], %w[--host kvm2] => %w[not-running-4],
        [] => %w[running-twice-2 not-running-4] }.each do |words, found|
        assert_equal found, check(cloud, *words)[:findings].map { |one| one[:id] }
      end
      assert_match(/\A--repair requires finding IDs, and finding IDs require --repair:/, assert_raises(Problem) { check(cloud, '--repair') }.message)
    end
  end

  private

  def first(told, key)
    told[:findings].first&.fetch(key)
  end
end
