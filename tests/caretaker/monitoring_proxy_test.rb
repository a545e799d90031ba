require_relative 'support'
require_relative '../fixtures/monitoring_proxy'

class MonitoringAuthenticationTest < Minitest::Test
  include ProxyFixture

  def test_a_sealed_report_is_accepted_once_and_dated_by_the_front_end
    message = seal(Message.new('MONITOR_HOST', 'SUCCESS', 0, 'FREECPU=15', time: 9_999_999_999).to_s, time: Time.now + 30)
    2.times { @receiver.receive(message) }
    assert_equal [[%w[FREECPU 15]]], (@delivered.map { |each| Template.parse(each.payload) })
    assert_in_delta Time.now.to_i, @delivered.first.time, 5
    assert_equal({ replayed: 1 }, dropped)
  end

  def test_every_changed_bit_and_every_truncation_is_dropped_without_a_log_line
    message = beacon
    (message.bytesize * 8).times { |bit| @receiver.receive(message.dup.tap { |copy| copy.setbyte(bit / 8, copy.getbyte(bit / 8) ^ (1 << (bit % 8))) }) }
    message.bytesize.times { |size| @receiver.receive(message.byteslice(0, size)) }
    assert_equal [[], [], message.bytesize * 9], [@delivered, @log, dropped.values.sum]
  end

  def test_a_flood_grows_neither_the_heap_nor_the_log
    line = format_line('MONITOR_HOST', 'FREECPU=15')
    messages = ['x' * 1000, line, seal(line, key: 'k' * 32), seal(line)]
    live = Array.new(2) do
      2000.times { messages.each { |message| @receiver.receive(message) } }
      GC.start
      GC.stat(:heap_live_slots)
    end
    assert_in_delta(*live, 1000)
    assert_equal [1, [], 15_999], [@delivered.size, @log, dropped.values.sum]
  end

  def test_a_host_reports_only_as_itself
    @receiver.receive(format_line('BEACON_HOST', ''))
    @receiver.receive(beacon(key: KEYS.derive(1, 'kvm1')))
    @receiver.receive(beacon(host: 1))
    assert_equal [[], { unsealed: 1, invalid_seal: 1, wrong_host: 1 }], [@delivered, dropped]
  end

  def test_keys_change_with_the_generation_the_ssh_key_and_the_name
    keys = [Keys.new('an SSH key', 2).derive(0, 'kvm0'), Keys.new('another', 1).derive(0, 'kvm0'), KEYS.derive(0, 'previous')]
    keys.each { |key| @receiver.receive(beacon(key: key)) }
    assert_equal({ invalid_seal: 3 }, dropped)
  end

  def test_removed_and_offline_hosts_are_dropped
    announce('UPDATE_HOST', build_host(1, [], state: 8), 1)
    @hosts.observe("DEL_HOST - 0 \n")
    [0, 1].each { |host| @receiver.receive(seal(format_line('BEACON_HOST', '', host: host), host: host)) }
    assert_equal [[], { unknown_host: 1, offline_host: 1 }], [@delivered, dropped]
  end

  def test_a_new_leader_drops_what_was_sent_before_its_election
    captured = beacon(time: Time.now - 1)
    announce('RAFT_STATUS', 'FOLLOWER')
    @receiver.receive(beacon)
    announce('RAFT_STATUS', 'LEADER')
    [captured, beacon].each { |message| @receiver.receive(message) }
    assert_equal [1, { stale: 1 }], [@delivered.size, dropped]
  end

  def test_a_wrong_clock_is_named_until_it_is_corrected
    [3600, -3600].each do |offset|
      @receiver.receive(beacon(time: Time.now + offset))
      assert_equal [{ id: 0, name: 'kvm0', offsetSeconds: offset }], @receiver.status[:clocks]
    end
    @receiver.receive(beacon)
    assert_equal [1, []], [@delivered.size, @receiver.status[:clocks]]
  end

  def test_an_old_message_does_not_blame_the_clock_of_a_host_that_reports
    [beacon, beacon(time: Time.now - 3600)].each { |message| @receiver.receive(message) }
    assert_equal [[], { stale: 1 }], [@receiver.status[:clocks], dropped]
  end

  def test_a_host_cannot_send_the_messages_of_a_driver
    %w[START_MONITOR LOG FINALIZE].each { |type| @receiver.receive(seal(format_line(type, 'text'))) }
    assert_equal({ malformed: 3 }, dropped)
  end

  def test_a_zip_bomb_uses_up_only_the_budget_of_its_host
    bomb = format_line('SYSTEM_HOST', 'A' * 20_000_000)
    10.times { @receiver.receive(seal(bomb)) }
    @receiver.receive(seal(format_line('BEACON_HOST', '', host: 1), host: 1))
    assert_equal [[1], %i[oversized rate_limited], 1], [@delivered.map(&:host_id), dropped.keys, @log.size]
  end

  def test_only_an_expected_probe_is_recorded
    @receiver.probes.expect('first', ['a' * 32, 'b' * 32])
    @receiver.probes.expect('concurrent', ['d' * 32])
    %w[a c].each { |digit| @receiver.receive("PROBE #{digit * 32}".b) }
    assert_equal [['a' * 32], { unsealed: 1 }], [@receiver.probes.list_arrived('first'), dropped]
  end

  def test_without_authentication_plain_and_rsa_reports_are_accepted_and_filtered
    rsa = OpenSSL::PKey::RSA.new(1024)
    FileUtils.mkdir_p(File.dirname(Settings::ALLOW_UNSEALED))
    File.write(Settings::ALLOW_UNSEALED, rsa.to_pem)
    @receiver = create_receiver(unsealed: Settings.new(%(NETWORK = [ PRIKEY = "#{Settings::ALLOW_UNSEALED}" ])).create_unsealed_decoder)
    text = "ARCH=x86_64\nEMULATOR=/bin/sh\n"
    [text, text.ljust(128), rsa.public_encrypt(text)].each { |payload| @receiver.receive(format_line('SYSTEM_HOST', payload).b) }
    assert_equal [%(ARCH="x86_64"\n)] * 3, @delivered.map(&:payload)
  end

  def test_a_template_cannot_imitate_a_host_in_the_list
    announce('HOST_LIST', "<HOST_POOL>#{build_host(0, [7], template: "<NOTE><![CDATA[#{build_host(0, [8])}]]></NOTE>")}</HOST_POOL>")
    assert_equal [[0, [7]]], (@hosts.map { |host| [host.id, host.vm_ids.to_a] })
  end
end

class MonitoringFilterTest < Minitest::Test
  include ProxyFixture

  def test_reserved_attributes_are_removed_in_any_spelling_and_custom_ones_stay
    payload = %(TOTALCPU=400 emulator="/bin/sh"\nRaw = [ DATA = "x" ] OS=[] RECOVERY_LEASE=\nOID=1 FENCE_IP=a # note\nMY_PROBE = "a b")
    assert_equal [%w[TOTALCPU 400], ['MY_PROBE', 'a b']], report('SYSTEM_HOST', payload)
    assert_equal [1, 1], [@receiver.status[:filtered], @log.grep(/kvm0 .*EMULATOR, RAW, OS, RECOVERY_LEASE, OID, FENCE_IP/).size]
  end

  def test_every_host_attribute_that_the_image_writes_is_reserved
    Image.load('recovery/forecasts', 'recovery/relocation', 'runtime/second_site', 'placement/room')
    names = %i[REASON RESULT LEASE UUID FAULT TRIED BOOT_ID].map { |name| Recovery::Host.const_get(name) } +
            [Recovery::Forecasts::KEY, Recovery::Forecasts::LACK, Recovery::Relocation::NFS3, SecondSite::MARK,
             Placement::Room::OTHER_STORAGE]
    assert_empty(names.reject { |name| Attributes.reserved?(name) })
  end

  def test_text_cannot_leave_its_cdata_section
    injection = "x\n]]></ARCH><EMULATOR>/bin/sh</EMULATOR><ARCH><![CDATA[\e[2J\xFF"
    expected = "x\n]] </ARCH><EMULATOR>/bin/sh</EMULATOR><ARCH><![CDATA[ [2J?"
    assert_equal [['ARCH', expected]], report('SYSTEM_HOST', %(ARCH="#{injection}"))
    assert_equal expected.b, report('MONITOR_VM', %(VM=[ID=7,MONITOR="#{[injection].pack('m0')}"])).dig(0, 1, 'MONITOR').unpack1('m')
    @receiver.receive(seal(format_line('MONITOR_HOST', injection, status: 'FAILURE')))
    assert_equal expected, @delivered.last.payload
  end

  def test_a_pci_device_cannot_inject_xml
    device = { 'ADDRESS' => '0000:00:02:0', 'PROFILES' => '1145 (NVIDIA L40S-1B),1146', 'DEVICE_NAME' => "Bob's [card]" }
    payload = Template.format([['PCI', device], ['PCI', { 'SLOT' => "0'/><disk" }], ['PCI', { 'VMID' => '8' }]])
    assert_equal [['PCI', device]], report('SYSTEM_HOST', payload)
  end

  def test_a_host_measures_only_its_own_vms
    assert_equal ['7'], (report('MONITOR_VM', 'VM=[ID=7,MONITOR=""] VM=[ID=8,ID=7] VM=[ID="07"] VM=[ID="8 7"] VM=7').map { |_, vm| vm['ID'] })
    assert_equal [['VM', { 'ID' => '7', 'STATUS' => 'DONE' }]], report('EXEC_VM', 'VM=[ID=7,STATUS=DONE,COMMAND=reboot] VM=[ID=8,STATUS=DONE]')
    announce('UPDATE_HOST', build_host(0, [7, 8]), 0)
    assert_equal 1, report('MONITOR_VM', 'VM=[ID=8,MONITOR=""]').size
  end

  def test_an_invalid_deploy_id_changes_neither_the_vm_nor_its_state
    %w[one-7 0b1c1b4e-6f0e-4a53-9a3e-2b0c5d1f7a11].each do |id|
      assert_equal({ 'ID' => '7', 'DEPLOY_ID' => id, 'STATE' => 'RUNNING' }, report('STATE_VM', %(VM=[ID=7,DEPLOY_ID="#{id}",STATE=RUNNING])).dig(0, 1))
    end
    ['one-7; id', '$(id)', '--help', "one-7\n", 'one-8', '', 'a' * 129].each do |id|
      states = report('STATE_VM', %(SYNC_STATE=yes\nVM=[ID=7,DEPLOY_ID="#{id}",STATE=RUNNING]))
      assert_equal [%w[SYNC_STATE yes], ['VM', { 'ID' => '7', 'DEPLOY_ID' => '', 'STATE' => '' }]], states, id
    end
  end

  # oned ignores a listed state for 30 seconds after a VM's start, but powers off a VM that is missing.
  def test_a_complete_list_names_the_vms_that_it_lacks
    assert_equal ['VM', { 'ID' => '7', 'DEPLOY_ID' => '', 'STATE' => 'POWEROFF' }], report('STATE_VM', "SYNC_STATE=yes\nMISSING_STATE=POWEROFF").last
    assert_equal 3, report('STATE_VM', %(SYNC_STATE=yes\nMISSING_STATE=POWEROFF\nVM=[ID=7,DEPLOY_ID="one-7",STATE=RUNNING])).size
    assert_equal 1, report('STATE_VM', %(VM=[ID=8,DEPLOY_ID="one-8",STATE=RUNNING])).size
  end

  def test_a_datastore_driver_reports_only_disk_sizes
    monitor = ['DISK_SIZE = [ ID=0, SIZE=12] GUEST_IP="192.0.2.1"'].pack('m0')
    filtered = Template.parse(Filter.filter_disk_sizes(%(VM=[ID=8, MONITOR="#{monitor}"] )))
    assert_equal 'DISK_SIZE = [ ID=0, SIZE=12]', filtered.dig(0, 1, 'MONITOR').unpack1('m')
  end
end

# SEED and ROUNDS select a longer run.
class MonitoringFuzzTest < Minitest::Test
  include ProxyFixture

  ROUNDS = Integer(ENV.fetch('ROUNDS', 1500))
  FRAGMENTS = ['"', '\\', '\\"', '=', '[', ']', ']]>', ',', '#', "\n", "\r", ' ', "\t", "\0", "\xFF", 'é', 'a', '7', 'VM', 'ID', 'EMULATOR', 'raw', 'A=', 'B="',
               'VM=[ID=7,', 'DEPLOY_ID=', 'MONITOR=', 'PCI=[', "EMULATOR=x\n"].map(&:b).freeze
  # One attribute as oned's lexer reads it: the longest string, in which a quote may follow a backslash.
  STRING = /"(?>(?:\\"|[^"])*)"/
  CANONICAL = /\A(?:\w+=(?:#{STRING}|\[(?:[A-Z_]\w*=#{STRING},?)*\])\n)*\z/

  def random = @random ||= Random.new(Integer(ENV.fetch('SEED', 1)))
  def generate_text(size = 12) = Array.new(random.rand(size)) { FRAGMENTS.sample(random: random) }.join

  def test_a_template_survives_writing_and_reading
    ROUNDS.times do
      values = Array.new(3) { Template.sanitize(generate_text).sub(/\\\z/, '\\ ') }
      attributes = [['A', values[0]], ['B', { 'C' => values[1], 'D' => values[2] }]]
      assert_equal attributes, Template.parse(Template.format(attributes))
    end
  end

  def test_any_sealed_payload_is_dropped_or_becomes_canonical_and_harmless
    ROUNDS.times do
      @hosts[0].channels.clear
      payload = Array.new(random.rand(1..3)) { [%(A="#{generate_text(5)}"\n), generate_text, "VM=[ID=7,B=#{generate_text(4)}]"].sample(random: random).b }.join
      @receiver.receive(seal(format_line(Filter::TYPES.sample(random: random), payload)))
    end
    assert_equal ROUNDS, @delivered.size + dropped.values.sum
    assert_operator @delivered.count { |message| !message.payload.empty? }, :>, ROUNDS / 20
    @delivered.map(&:payload).each do |payload|
      assert_match CANONICAL, payload
      refute_includes payload, ']]>'
      assert_empty(payload.gsub(STRING, '').scan(/^\w+/).select { |name| Attributes.reserved?(name) }, payload)
    end
  end

  def test_no_mutation_of_a_message_raises_an_error
    open_receiver = create_receiver(unsealed: :itself.to_proc)
    ROUNDS.times do
      @hosts[0].channels.clear
      line = format_line('SYSTEM_HOST', 'ARCH=x86_64').b
      line[random.rand(line.size), random.rand(6)] = [generate_text(3), random.bytes(2)].sample(random: random)
      open_receiver.receive(line)
      @receiver.receive(seal("#{line} "))
    end
    assert_equal 2 * ROUNDS, @delivered.size + dropped.values.sum + open_receiver.status[:dropped].values.sum
  end

  def test_parsing_time_is_linear_for_hostile_input
    ['A="', 'A="\\', 'A=[B=1,', '#', ' ', 'A', "A=\n"].each do |unit|
      started = Process.clock_gettime(Process::CLOCK_PROCESS_CPUTIME_ID)
      begin
        Template.parse(unit * (200_000 / unit.size))
      rescue Rejection
        nil
      end
      assert_operator Process.clock_gettime(Process::CLOCK_PROCESS_CPUTIME_ID) - started, :<, 2, unit
    end
  end
end

class MonitoringTransportTest < Minitest::Test
  include ProxyFixture

  # Records each request, and answers with what the test writes to the FIFO of its type.
  DRIVER = <<~'BASH'.freeze
    #!/bin/bash
    while read -r type _ id _ payload; do
      [[ $type != INIT ]] || { echo 'INIT SUCCESS - 0' && continue; }
      echo "$type $payload" >>"$1/requests"
      { echo "$type SUCCESS $id 0 $(<"$1/$type")"; } &
    done
  BASH

  def test_reports_arrive_while_idle_and_oversized_connections_are_open
    port = listen
    idle = Array.new(WaitingRoom::MAX_CLIENTS + 20) { TCPSocket.new('127.0.0.1', port) }
    TCPSocket.open('127.0.0.1', port) { |socket| socket.write('x' * (Listener::MAX_MESSAGE_BYTES + 1)) }
    TCPSocket.open('127.0.0.1', port) { |socket| socket.write(seal(format_line('STATE_VM', 'SYNC_STATE=yes'))) }
    UDPSocket.open { |socket| socket.send(beacon, 0, '127.0.0.1', port) }
    wait_until { @delivered.size == 2 && dropped == { oversized: 1 } }
    assert_equal '', idle.first.read, 'the oldest connection is closed'
  ensure
    idle&.each(&:close)
  end

  def test_the_forwarder_keeps_reports_in_order_until_monitord_listens
    port = TCPServer.open('127.0.0.1', 0) { |server| server.addr[1] }
    forwarder = Forwarder.new(port)
    50.times { |host| forwarder.push(Message.new('BEACON_HOST', 'SUCCESS', host, '')) }
    start { forwarder.run }
    received = TCPServer.open('127.0.0.1', port) { |server| Array.new(50) { server.accept.then { |client| client.read.tap { client.close } } } }
    assert_equal [*0...50], (received.map { |line| Message.parse(line).host_id })
  end

  def test_the_relay_sends_the_key_waits_for_a_stop_and_filters_the_first_report
    directory = Dir.mktmpdir('driver', Image::ROOT)
    File.write("#{directory}/one_im_test", DRIVER, perm: 0o755)
    %w[STOP_MONITOR START_MONITOR].each { |type| File.mkfifo("#{directory}/#{type}") }
    monitord, connection = UNIXSocket.pair
    start { DriverRelay.new(["#{directory}/one_im_test", directory], -> { { 'PORT' => '4124' } }, @hosts, @receiver).serve(connection) }
    xml = '<HOST><NETWORK><PORT>1</PORT></NETWORK></HOST><MONITOR_CONFIGURATION><NETWORK><PORT>9</PORT></NETWORK></MONITOR_CONFIGURATION>'
    monitord.write("INIT\n", format_line('STOP_MONITOR', xml, status: '-'), format_line('START_MONITOR', xml, status: '-'))
    assert_match(/\AINIT SUCCESS/, monitord.gets)
    File.open("#{directory}/STOP_MONITOR", 'w') { assert_equal 1, File.readlines("#{directory}/requests").size }
    assert_match(/\ASTOP_MONITOR/, monitord.gets)

    first = "<MONITOR_MESSAGES><SYSTEM_HOST>#{['ARCH=x EMULATOR=y'].pack('m0')}</SYSTEM_HOST><TIMESTAMP>#{Time.now.to_i}</TIMESTAMP></MONITOR_MESSAGES>"
    File.write("#{directory}/START_MONITOR", [Zlib::Deflate.deflate(first)].pack('m0'))
    assert_equal %(ARCH="x"\n), Message.parse(monitord.gets).payload[/<SYSTEM_HOST>(.*?)</, 1].unpack1('m')
    stop, start = File.readlines("#{directory}/requests").map { |line| Message.decode(line.split.last) }
    key = KEYS.derive(0, 'kvm0').unpack1('H*')
    assert_includes start, "<MONITOR_CONFIGURATION><MONITOR_KEY>#{key}</MONITOR_KEY><NETWORK><PORT><![CDATA[4124]]></PORT>"
    refute_includes stop, key
    assert_equal [0], @receiver.status[:unconfirmed]
    @hosts[0].pushed_at -= 400
    monitord.write(format_line('START_MONITOR', xml, status: '-'))
    File.write("#{directory}/START_MONITOR", [Zlib::Deflate.deflate(first)].pack('m0'))
    monitord.gets
    assert_in_delta Time.now.to_i - 400, @receiver.status[:silent].first[:since], 30, 'a start over SSH is no pushed report'
    @receiver.receive(beacon)
    assert_equal [[], []], @receiver.status.values_at(:unconfirmed, :silent)
  ensure
    monitord&.close
  end
end
