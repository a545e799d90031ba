require 'minitest/mock'
require_relative 'support'
require_relative '../fixtures/monitoring_proxy'

# What one guest or host sends doesn't cost others their reports.
class MonitoringIsolationTest < Minitest::Test
  include ProxyFixture

  STATE = 'VM=[ID=7,DEPLOY_ID=one-7,STATE=RUNNING]'.freeze

  def format_result(id, output) = %(VM = [ ID="#{id}", PID="5", STATUS="DONE", RETURN_CODE="0", STDOUT="#{output}", STDERR="" ])
  def send_report(type, payload, host: 0) = @receiver.receive(seal(format_line(type, payload, host: host), host: host))
  def place_vms(*ids) = announce('UPDATE_HOST', build_host(0, ids), 0)

  # Returns what onemonitord gets for the agent's first report.
  def start_agent(reports)
    xml = "<MONITOR_MESSAGES>#{reports.map { |type, text| "<#{type}>#{[text].pack('m0')}</#{type}>" }.join(' ')}<TIMESTAMP>1</TIMESTAMP></MONITOR_MESSAGES>"
    Message.parse(DriverRelay.new([], {}, @hosts, @receiver).send(:filter_start, format_line('START_MONITOR', xml), 'SUCCESS', 0))
  end

  def test_command_output_that_uses_up_its_budget_costs_the_host_no_other_report
    line = format_line('EXEC_VM', format_result(7, 'A' * 5_000_000))
    10.times { @receiver.receive(seal(line)) }
    types = %w[BEACON_HOST STATE_VM MONITOR_VM MONITOR_HOST SYSTEM_HOST]
    types.each { |type| send_report(type, STATE) }
    assert_equal [types, %i[oversized rate_limited]], [@delivered.map(&:type), dropped.keys]
  end

  def test_an_unreadable_or_oversized_entry_costs_other_vms_nothing
    place_vms(7, 9)
    ['a"b', 'a\\", STDERR="\\', "\1" * 1000, '"] #'].each do |output|
      assert_includes (report('EXEC_VM', format_result(7, output) + format_result(9, 'b2s=')).map { |_, vm| vm['STDOUT'] }), 'b2s=', output
    end
    assert_equal ['9'], (report('MONITOR_VM', %(VM=[ID=7,MONITOR="#{'A' * 200_000}"]\nVM=[ID=9,MONITOR=""])).map { |_, vm| vm['ID'] })
    assert_match(/kvm0 .*skipped/, @log.join)
  end

  def test_long_command_output_is_truncated_and_says_so
    output = report('EXEC_VM', format_result(7, ['x' * 300_000].pack('m0'))).dig(0, 1, 'STDOUT').unpack1('m0')
    assert_equal 192 * 1024, output[/\Ax*/].size
    assert_includes output[-100..], 'truncated'
  end

  def test_guest_output_of_any_kind_does_not_fail_the_start_of_the_agent
    ['a"b', 'A' * 4_500_000, 'A' * 13_000_000].each do |output|
      reply = start_agent('STATE_VM' => STATE, 'EXEC_VM' => format_result(7, output))
      assert_equal [true, ['STATE_VM']], [reply.success?, reply.payload.scan(/<(\w+_VM)>/).flatten]
    end
    assert_equal({ oversized: 2 }, dropped)
    refute_predicate start_agent('SYSTEM_HOST' => '[not a template'), :success?
  end

  def test_a_small_report_that_takes_much_work_is_refused_or_charged
    send_report('SYSTEM_HOST', "A=\n" * 300_000)
    send_report('MONITOR_VM', 'VM=[' * 20_000)
    assert_equal({ oversized: 2 }, dropped)

    cpu_seconds = 0
    channel = @hosts[0].channels['STATE_VM'] = Channel.new('STATE_VM')
    channel.stub(:read_cpu_time, -> { cpu_seconds += 2 }) { 2.times { send_report('STATE_VM', STATE) } }
    assert_equal [1, 1], [@delivered.size, dropped[:rate_limited]]
  end

  def test_a_repeated_vm_causes_one_write_in_oned
    assert_equal ['POWEROFF'], (report('STATE_VM', "#{STATE * 100}VM=[ID=7,DEPLOY_ID=one-7,STATE=POWEROFF]").map { |_, vm| vm['STATE'] })
    assert_equal 1, report('EXEC_VM', format_result(7, '') * 100).size
  end

  def test_a_report_in_progress_delays_neither_other_reports_nor_the_status
    gate = Queue.new
    @receiver = Receiver.new(@hosts, @log.method(:push)) { |message| (message.type != 'EXEC_VM' || gate.pop) && (@delivered << message) }
    port = listen
    messages = [seal(format_line('EXEC_VM', '')), beacon, seal(format_line('BEACON_HOST', '', host: 1), host: 1)]
    UDPSocket.open { |socket| messages.each { |message| socket.send(message, 0, '127.0.0.1', port) } }
    wait_until { @delivered.size == 2 }
    wait_until { @receiver.status[:accepted] == 2 }
  ensure
    gate << true
  end

  def test_the_reports_of_a_source_keep_their_order
    workers = Workers.new
    done = Hash.new { |lists, source| lists[source] = [] }
    random = Random.new(1)
    600.times do |index|
      assert workers.enqueue(index % 3, '') { done[index % 3] << index }
      Thread.pass if random.rand(4).zero?
    end
    wait_until { done.values.sum(&:size) == 600 }
    assert_equal [*0...600].group_by { |index| index % 3 }, done
  end

  def test_hosts_that_fill_the_queue_to_onemonitord_leave_room_for_other_reports
    forwarder = Forwarder.new(0)
    large = Struct.new(:host_id, :type, :line) { def to_s = line }
    [0, 1, 2].product([4_000_000, 50_000, 10]) { |host, size| nil while forwarder.push(large.new(host, 'EXEC_VM', 'x' * size)) }
    assert_equal [true, true], ([0, 3].map { |host| forwarder.push(Message.new('BEACON_HOST', 'SUCCESS', host, '')) })
  end
end

# Corrected clocks, reordered reports and renamed hosts.
class MonitoringContinuityTest < Minitest::Test
  include ProxyFixture

  def with_clock_ahead(seconds, &block) = Time.stub(:now, Time.now + seconds, &block)
  def seal_at(type, seconds) = seal(format_line(type, ''), time: Time.now + seconds)

  def test_reports_arrive_after_the_clock_of_the_election_is_corrected
    with_clock_ahead(3600) do
      %w[FOLLOWER LEADER].each { |role| announce('RAFT_STATUS', role) }
      @receiver.receive(beacon(time: Time.now - 3600))
    end
    @receiver.receive(beacon)
    assert_equal [1, []], [@delivered.size, @receiver.status[:clocks]]
  end

  def test_reports_arrive_with_rising_dates_after_both_clocks_are_set_back
    @hosts[0].started_time = Time.now.to_i + 3601
    with_clock_ahead(3600) { @receiver.receive(beacon) }
    @receiver.receive(beacon)
    assert_equal [2, []], [@delivered.size, @receiver.status[:unconfirmed]]
    assert_operator @delivered.last.time, :>=, @delivered.first.time
  end

  def test_reports_arrive_once_after_the_clock_of_a_host_is_set_back
    messages = [45, 50, 0].map { |seconds| seal_at('STATE_VM', seconds) }
    (messages * 2).each { |message| @receiver.receive(message) }
    assert_equal [3, { replayed: 3 }], [@delivered.size, dropped]
  end

  def test_vm_metrics_and_command_results_may_overtake_each_other_but_states_may_not
    %w[MONITOR_VM EXEC_VM STATE_VM].each do |type|
      messages = Array.new(2) { seal_at(type, 0) }.reverse
      (messages * 2).each { |message| @receiver.receive(message) }
    end
    assert_equal %w[MONITOR_VM MONITOR_VM EXEC_VM EXEC_VM STATE_VM], @delivered.map(&:type)
    assert_equal({ replayed: 6, stale: 1 }, dropped)
  end

  def test_a_renamed_host_keeps_its_key_until_its_agent_has_the_new_one
    announce('UPDATE_HOST', build_host(0, [7]).sub('kvm0', 'renamed'), 0)
    [beacon, beacon(key: KEYS.derive(0, 'renamed')), beacon].each { |message| @receiver.receive(message) }
    assert_equal [['renamed'], 2, { invalid_seal: 1 }], [@renamed, @delivered.size, dropped]
  end
end

# The image's patches, applied to the lines of OpenNebula's agent that they match.
class MonitoringAgentTest < Minitest::Test
  include ProxyFixture

  LINES = {
    'monitord_client.rb' => <<~RUBY,
      def resolve(server, port)
        addr = Socket.getaddrinfo(server, port)[0]
      end
      def send_report(msg, port, over_tcp)
        @opts, @hostid, @socket_udp, @host, @port = {}, '0', UDPSocket.new, '127.0.0.1', port
        @pubkey = @opts[:pubkey]
        return @socket_udp.send(msg, 0, @host, @port) unless over_tcp

        TCPSocket.open(@host, @port) { |socket_tcp| socket_tcp.setsockopt(:SOCKET, :SNDBUF, 65_536) && socket_tcp.send(msg, 0) }
      end
    RUBY
    'domain.rb' => <<~'RUBY',
      def format_metric(k, value, mon_s = +'')
        @vm = { k.to_sym => value }
        mon_s << "#{k.upcase}=#{@vm[k.to_sym]}"
      end
    RUBY
    'kvm.rb' => <<~RUBY,
      module KVM; QEMU_GA = { commands: { ping: nil } }; end
      def ga_stats = nil['id']
      def measure
        @vm = { cpu: 1 }
        ga_stats
        @vm
      end
    RUBY
    'kvm_qemu_ga.rb' => <<~RUBY
      def guest_exec_status(vm) = vm.fetch(:result)
      def collect_results(vms)
        vms.filter_map do |vm|
          status_hash = guest_exec_status(vm)
        end
      end
      def self.vm_to_exec(vm_id, pid, status, rc, out, err)
        [rc, out, err]
      end
    RUBY
  }.freeze

  def setup
    super
    remotes = Dir.mktmpdir('remotes', "#{Image::ROOT}/tmp")
    FileUtils.mkdir_p("#{remotes}/im/lib")
    LINES.each { |name, text| File.write("#{remotes}/im/lib/#{name}", text) }
    FileUtils.cp("#{ENV.fetch('LIBRARY')}/monitoring/sender.rb", "#{remotes}/im/lib")
    patches = Dir["#{ENV.fetch('LIBRARY')}/changes/patches/{agent-*,monitoring-seal}.sed"].flat_map { |patch| ['-f', patch] }
    system('sed', '-Ei', *patches, *LINES.keys, chdir: "#{remotes}/im/lib", exception: true)
    # This process must load the envelope and the sender only once.
    File.write("#{remotes}/im/lib/envelope.rb", '')
    $LOADED_FEATURES << "#{remotes}/im/lib/sender.rb" if defined?(Monitoring::Sender)
    @agent = Module.new { extend self }
    LINES.each_key { |name| "#{remotes}/im/lib/#{name}".then { |file| @agent.module_eval(File.read(file), file) } }
    ENV['ONE_MONITOR_KEY'] = KEYS.derive(0, 'kvm0').unpack1('H*')
  end

  def test_the_metrics_of_a_thousand_vms_arrive_whole
    announce('UPDATE_HOST', build_host(0, [*1..1000]), 0)
    random = Random.new(1)
    line = format_line('MONITOR_VM', (1..1000).map { |id| %(VM=[ID=#{id},MONITOR="#{[random.bytes(800).unpack1('H*')].pack('m0')}"]\n) }.join)
    port = listen
    [false, true].each { |over_tcp| @agent.send_report(line, port, over_tcp) }
    wait_until { @delivered.size + dropped.size == 2 }
    assert_equal [1000, 1000], (@delivered.map { |message| message.payload.lines.size })
  end

  def test_only_a_report_that_fits_in_one_packet_is_a_datagram
    listener = Listener.new('127.0.0.1', 0, @receiver)
    udp, tcp = %i[@udp @tcp].map { |name| listener.instance_variable_get(name) }
    [1153, 1152].each { |size| @agent.send_report('x' * size, listener.port, false) }
    assert_equal 1200, udp.recv(2000).bytesize
    assert_equal 1201, tcp.accept.first.read.bytesize
  end

  def test_any_changed_driver_reaches_the_hosts_and_only_the_agents_own_files_restart_it
    Image.load('enrolment/delivery')
    digests = %w[etc/vnm/OpenNebulaNetwork.conf vnm/bridge_claims.rb im/lib/sender.rb].map do |name|
      file = "#{Enrolment::Delivery::REMOTES}/#{name}"
      FileUtils.mkdir_p(File.dirname(file))
      File.write(file, 'changed')
      File.stub(:readlines, []) { Control.stub(:read_status, { 'keys' => '' }) { Enrolment::Delivery.new.instance_variable_get(:@current) } }
    end
    assert_equal [%w[remotes], %w[monitor remotes]], (digests.each_cons(2).map { |before, after| after.keys.reject { |key| before[key] == after[key] } })
  end

  def test_the_probes_go_on_after_an_invalid_answer_of_a_guest_agent
    assert_equal({ cpu: 1, ping: 'invalid answer of the guest agent: NoMethodError' }, @agent.measure)
    assert_output(nil, /VM 7/) { assert_equal ['done'], @agent.collect_results([{ id: 7 }, { id: 9, result: 'done' }]) }
  end

  def test_the_probes_limit_what_a_guest_adds_to_a_report
    assert_equal ['-1', 'b2s=', ''], @agent.vm_to_exec('7', 5, 'DONE', '-1', 'b2s=', '')
    code, output, error = @agent.vm_to_exec('7', 5, 'DONE', '0"]', 'A' * 1_000_000, "b2s\xFF\"]")
    assert_equal %w[0 b2s], [code, error]
    assert_includes (Filter::MAX_OUTPUT_BYTES + 1)..300_000, output.size
    assert_equal ['CPU=1.5', 16_390], [@agent.format_metric('cpu', 1.5), @agent.format_metric('os_id', 'x' * 1_000_000).size]
  end
end
