require_relative 'support'
require_relative '../fixtures/paths'
Image.load('check/network_paths', 'enrolment/connectivity', 'enrolment/plan', 'metrics/exposition', 'metrics/network_paths', 'paths/probe',
           'raft/certificate')

# tests/cluster/externalHost.spec.ts covers SSH and monitoring, with the real servers.
class PathProbeTest < Minitest::Test
  def probe(kind, port)
    path = { 'kind' => kind, 'address' => '127.0.0.1', 'port' => port }
    Paths::Probe.run_all('paths' => [path], 'seconds' => 0.5, 'instance' => 'this-pod').first.values_at(:outcome, :answer)
  end

  def request_onegate(response)
    TCPServer.open('127.0.0.1', 0) do |server|
      pem = Raft::Certificate.sign('onegate', key = OpenSSL::PKey::EC.generate('prime256v1'))
      gate = OpenSSL::SSL::SSLServer.new(server, OpenSSL::SSL::SSLContext.new.add_certificate(OpenSSL::X509::Certificate.new(pem), key))
      Thread.new { gate.accept.tap { |client| client.gets("\r\n\r\n") && client.write(response) }.close }
      probe('onegate', server.addr[1])
    end
  end

  def test_only_the_onegate_of_this_pod_passes
    assert_equal ['ok', nil], request_onegate("HTTP/1.1 404 Not Found\r\nx-front-end-instance: this-pod\r\n\r\n")
    assert_equal ['foreign', 'HTTP/1.1 404 Not Found'], request_onegate("HTTP/1.1 404 Not Found\r\nx-front-end-instance: other\r\n\r\n")
    assert_equal ['foreign', '[2J'], request_onegate("\xFF\e[2J")
    assert_equal 'unreachable', request_onegate('').first
  end

  def test_a_bridge_without_its_proxy_daemon_breaks_the_path_to_onegate
    Dir.stub(:glob, ['/run/netns/one_tproxy_br0']) do
      Open3.stub(:capture2, ["one_tproxy\n"]) { assert_equal 'stopped', probe('onegate', 0).first }
      Open3.stub(:capture2, ["one_tproxy\none_tproxy_br0\n"]) { assert_equal 'foreign', request_onegate("HTTP/1.1 200 OK\r\n\r\n").first }
    end
  end

  def test_an_open_port_is_enough_only_for_another_proxy_target
    port = TCPServer.open('127.0.0.1', 0) do |server|
      assert_equal %w[ok unreachable], (%w[proxy onegate].map { |kind| probe(kind, server.addr[1]).first })
      server.addr[1]
    end
    assert_equal ['unreachable', 'connection refused'], probe('proxy', port)
  end
end

class PathReportTest < Minitest::Test
  include PathsFixture

  def report(&network) = with_network(network) { Paths::Report.new(inventory) }

  def test_a_healthy_cloud_takes_one_login_to_each_real_host_in_service
    @cloud.xml['host'] += format_host('off3', state: 8) + format_host('disabled4', state: 4) + format_host('simulated5', driver: 'dummy')
    assert_empty report { nil }.findings
    assert_equal %w[kvm1 kvm2], @logins.sort
  end

  def test_only_an_enrollment_finds_a_host_that_refuses_a_migrations_certificate
    network = ->(host, kind, _) { 'refused' if host == 'kvm2' && kind == 'certificate' }
    findings = with_network(network) { Paths::Report.new(inventory, enrolling: true) }.findings

    assert_equal([['uncertified', ['kvm2']]], findings.map { |finding| [finding.cause, finding.hosts] })
    assert_empty report(&network).findings
  end

  def test_a_wrong_monitoring_address_is_one_message_for_all_hosts_and_ports
    configure(monitor: '192.0.2.50')
    findings = report { |_, kind| { 'udp' => 'lost', 'tcp' => 'unreachable', 'onegate' => 'unreachable' }[kind] }.findings
    assert_equal ["monitorAddress: 2 of 2 hosts can't reach 192.0.2.50 on UDP 4124, TCP 4124 and TCP 5030, so VM states and metrics are minutes late, " \
                  "and VMs can't reach OneGate. The load balancer's address is 192.0.2.61. " \
                  'Correct `monitorAddress`, or the DNS record, NAT rule or firewall behind it.'], findings.map(&:message)
  end

  def test_lost_datagrams_of_one_host_behind_nat_point_to_a_firewall
    configure(monitor: '192.0.2.50')
    message, *others = report { |host, kind| 'lost' if [host, kind] == %w[kvm2 udp] }.findings.map(&:message)
    assert_match(/1 of 2 hosts .* on UDP 4124, so .* Affected: kvm2\. Check the firewalls/, message)
    assert_empty others
  end

  def test_secret_addresses_appear_in_no_message
    configure(monitor: '192.0.2.6', networks: ['private'])
    Paths::Configuration.store_facts('loadBalancer' => BALANCER, 'secret' => true)
    @answer = 'no route to one.example.net'
    findings = report { 'unreachable' }.findings
    proposal = Paths::Proposal.new(inventory, 'hostname' => 'typo.example.net', 'secret' => true)
    @answer = nil
    findings += with_network(proc { |_, _, address| 'unresolved' if address.start_with?('typo') }) { proposal.find_regressions }
    assert_equal %w[hostname monitorAddress tproxy tproxy hostname], findings.map(&:input)
    findings.each { |finding| refute_match(/192|typo|mirror|\]1/, finding.message + finding.fault) }
    refute_includes findings.first.message, 'example'
  end

  def test_each_cause_has_a_message
    (Paths::Survey::OUTCOMES - ['ok']).each do |cause|
      assert_match(/\Ahostname: 2 of 2 hosts .*one\.example\.net/, report { |_, kind| cause if kind == 'ssh' }.findings.first.message)
    end
  end

  def test_a_path_that_fails_once_is_no_finding
    assert_empty report { |host| 'unreachable' if @logins.count(host) == 1 }.findings
  end

  def test_another_pod_with_the_host_key_fails_also_with_replicas_and_no_load_balancer
    network = proc { |_, kind| 'copy' if kind == 'ssh' }
    write(Cloud::MEMBERS_FILE, '')
    assert_equal ['copy'], report(&network).findings.map(&:cause)
    Paths::Configuration.store_facts({})
    assert_equal ['copy'], report(&network).findings.map(&:cause)
  ensure
    File.delete(Cloud::MEMBERS_FILE)
  end

  def test_a_restart_of_the_monitoring_proxy_gives_no_verdict
    assert_raises(Problem) { report { (@probes = Monitoring::Probes.new) && nil } }
  end

  def test_the_answer_of_a_host_is_checked_and_cut
    @answer = "\e[2J\nEVENT {}#{'x' * 5000}"
    result = report { |host, kind| host == 'kvm1' ? 'invented' : ('foreign' if kind == 'ssh') }
    assert_equal ['kvm1'], result.untested.keys
    assert_match(/\A[ -~]{1,500}\z/, result.findings.first.message)
  end

  def test_an_entry_is_tested_from_the_clusters_of_its_networks_which_must_exist
    configure(networks: ['private', 7, 'privat'])
    @cloud.xml['host'] += format_host('kvm3', cluster: 100)
    dead, misspelled = report { |_, kind| 'unreachable' if kind == 'proxy' }.findings
    assert_equal %w[kvm1 kvm2], dead.hosts
    assert_includes misspelled.message, '("privat")'
  end

  def test_a_slow_test_does_not_replace_the_result_of_a_later_one
    [report { 'unreachable' }, report { nil }].reverse_each(&:save)
    assert_empty JSON.parse(File.read(Paths::Report::FILE))['findings']
  end
end

class PathUsageTest < Minitest::Test
  include PathsFixture

  USED = { check: 1, warnings: 0, alert: 2, guard: 1 }.freeze
  IDLE = { check: 0, warnings: 1, alert: 0, guard: 1 }.freeze
  UNNEEDED = { check: 0, warnings: 0, alert: 0, guard: 0 }.freeze

  # Returns what follows from a broken path of this kind: findings and warnings of `check`, hosts in the alert, and regressions.
  def break_path(kind)
    verdict = with_network(proc { |_, each| 'unreachable' if each == kind }) do
      paths = Check::NetworkPaths.new(@cloud)
      { check: paths.findings.size, warnings: paths.list_warnings([]).size }
    end
    Metrics::NetworkPaths.new.measure(metrics = Metrics::Exposition.new)
    proposal = Paths::Proposal.new(inventory, { 'ssh' => 'hostname' }.fetch(kind, kind) => 'typo')
    guard = with_network(proc { |_, _, address| 'unresolved' if address == 'typo' }) { proposal.find_regressions.size }
    verdict.merge(alert: metrics.to_s.scan(/input="\w+"\} (\d+)/).flatten.sum(&:to_i), guard: guard)
  end

  def break_hostname(images, system, filled: true, backups: '')
    @cloud.xml['datastore'] = format_datastore(images, filled: filled) + format_datastore(system, type: 1) + backups
    break_path('ssh')
  end

  def test_hosts_use_hostname_to_fetch_images_and_to_send_backups
    backups = format_datastore('-', type: 3).sub('<IMAGES>', '<TEMPLATE><RESTIC_SFTP_SERVER>one</RESTIC_SFTP_SERVER></TEMPLATE><IMAGES>')
    assert_equal USED, break_hostname('local', 'shared')
    assert_equal USED, break_hostname('ceph', 'ceph', backups: backups)
  end

  def test_shared_storage_does_not_need_hostname
    [%w[shared shared], %w[shared local], %w[ceph ceph]].each { |drivers| assert_equal UNNEEDED, break_hostname(*drivers), drivers }
  end

  def test_a_path_that_nothing_uses_yet_raises_no_alert
    assert_equal IDLE, break_hostname('local', 'local', filled: false)
    assert_equal USED, break_path('onegate')
    @cloud.xml['vn'] = format_network(leases: 0)
    assert_equal IDLE, break_path('onegate')
  end

  def test_only_the_cluster_of_a_host_counts
    @cloud.xml['host'] += format_host('kvm3', cluster: 100)
    @cloud.xml['datastore'] += format_datastore('shared', cluster: 100)
    assert_equal USED, break_path('ssh')
    assert_equal USED.merge(warnings: 1, guard: 2), break_path('onegate')
  end
end

class PathScheduleTest < Minitest::Test
  include PathsFixture

  def record = Paths::Task.new.then { |task| task.stub(:read_inventory, inventory) { task.record } }

  # Returns the number of connections of each kind from kvm1.
  def count_connections(outcomes, &test)
    kinds = []
    with_network(proc { |host, kind| (kinds << kind if host == 'kvm1') && outcomes[kind] }, &test)
    kinds.tally
  end

  def test_only_up_and_check_connect_to_the_target_of_an_entry
    configure(networks: ['private'])
    assert_equal %w[ssh udp tcp onegate], count_connections({}) { record }.keys
    assert_equal 1, count_connections({}) { Paths::Report.new(inventory) }['proxy']
  end

  def test_another_server_is_tried_once_while_a_timeout_is_repeated
    counts = count_connections({ 'ssh' => 'foreign', 'onegate' => 'foreign', 'tcp' => 'unreachable' }) { record }
    assert_equal({ 'ssh' => 1, 'udp' => 1, 'tcp' => 2, 'onegate' => 1 }, counts)
  end

  def test_up_and_check_repeat_a_refusal_once_in_the_grace_period
    paths = Paths::Configuration.new.paths
    counts = count_connections({ 'ssh' => 'foreign', 'tcp' => 'unreachable' }) { Paths::Survey.new({ 'kvm1' => paths }, grace_seconds: 1) }
    assert_equal 2, counts['ssh']
    assert_operator counts['tcp'], :>, 2
  end

  def test_a_host_that_refuses_the_login_is_tried_once
    errors = { 'kvm1' => 'oneadmin@kvm1: Permission denied (publickey).', 'kvm2' => 'Host key verification failed.', 'kvm3' => 'Connection reset' }
    @cloud.xml['host'] += format_host('kvm3')
    @login_errors = errors
    with_network(nil) { record }
    assert_equal({ 'kvm1' => 1, 'kvm2' => 1, 'kvm3' => 2 }, @logins.tally)
    assert_equal errors.keys, JSON.parse(File.read(Paths::Report::FILE))['untested']
  end
end

class PathProposalTest < Minitest::Test
  include PathsFixture

  def list_regressions(broken, **addresses)
    with_network(proc { |_, _, address| 'unreachable' if broken.include?(address) }) do
      Paths::Proposal.new(inventory, addresses.transform_keys(&:to_s)).find_regressions.map(&:input)
    end
  end

  def test_only_a_changed_address_that_breaks_a_working_path_is_a_regression
    assert_empty list_regressions([BALANCER], monitorAddress: BALANCER)
    assert_empty @logins
    assert_equal ['hostname'], list_regressions(['wrong'], hostname: 'wrong', monitorAddress: 'new')
    assert_equal ['tproxy'], list_regressions(['wrong'], onegate: 'wrong')
    assert_empty list_regressions(['wrong', BALANCER], monitorAddress: 'wrong')
  end

  def test_an_update_that_repairs_a_path_is_never_blocked
    assert_empty list_regressions(['wrong', BALANCER], hostname: 'wrong', monitorAddress: 'new')
  end
end

class EnrollmentPreflightTest < Minitest::Test
  include PathsFixture

  Presence = Struct.new(:declared) { def there?(_name) = true }

  # Returns whether the update fails, the number of warnings, and whether the next update tests again. Only kvm1 is declared.
  def enroll(test: true, **settings, &network)
    given = { manage: true, timeoutSeconds: 0, preflight: false, hostname: 'one.example.net', furtherKeys: { ssh: [], host: [] },
              hosts: [{ name: 'kvm1', imDriver: 'kvm', vmDriver: 'kvm', cluster: 'default' }], paths: { test: test, onegate: BALANCER } }
    plan = Enrolment::Plan.read(JSON.generate(given.merge(settings)))
    preflight = Enrolment::Preflight.new(plan, Presence.new(plan.hypervisors))
    Enrolment::Hosts.stub(:cloud, @cloud) do
      with_network(network) do
        preflight.start([])
        @warnings&.each { |warning| preflight.add_warning(warning) }
        preflight.confirm_reports(['kvm1'])
      end
    end
    result = JSON.parse(capture_io { preflight.print_findings }.first[/^PATHS (.*)/, 1])
    [preflight.failed?, result['warnings'].size, result['retest']]
  end

  def test_a_broken_path_warns_by_default_and_fails_on_request
    network = proc { |_, kind| 'foreign' if kind == 'ssh' }
    assert_equal [[false, 0, false], []], [enroll(test: false, &network), @logins]
    assert_equal [false, 1, true], enroll(&network)
    assert_equal [true, 0, true], enroll(preflight: true, &network)
    assert_equal [false, 1, true], enroll(preflight: true, onFailure: 'warn', &network)
    assert_equal [false, 0, false], enroll(preflight: true) { nil }
  end

  def test_findings_that_can_be_legitimate_never_fail_the_update
    assert_equal [false, 2, true], enroll(preflight: true) { |host| 'unreachable' if host == 'kvm2' }
    @cloud.xml['datastore'] = format_datastore('shared')
    assert_equal [false, 0, false], enroll(preflight: true) { |_, kind| 'unresolved' if kind == 'ssh' }
    @cloud.xml['datastore'] = format_datastore('local', filled: false)
    assert_equal [false, 1, true], enroll(preflight: true) { |_, kind| 'foreign' if kind == 'ssh' }
    assert_equal [true, 0, true], enroll(preflight: true) { |_, kind| 'unresolved' if kind == 'ssh' }
    configure(networks: ['later'])
    assert_equal [false, 2, true], enroll(preflight: true) { |_, kind| 'unreachable' if kind == 'proxy' }
  end

  def test_a_previous_onegate_url_is_one_warning_and_no_reason_for_another_enrollment
    write(Tproxy::Fleet::ONED, %(HOSTNAME = "one.example.net"\nONEGATE_ENDPOINT = "http://169.254.16.9:5030"\n))
    vm = Nokogiri::XML('<VM><ID>0</ID><TEMPLATE><CONTEXT><ONEGATE_ENDPOINT>http://old:5030</ONEGATE_ENDPOINT></CONTEXT></TEMPLATE></VM>').root
    fleet = Tproxy::Fleet.new([Placement::Machine.new(vm)])
    fleet.define_singleton_method(:compare) { |*, **| {} }
    host = Enrolment::Host.new(Nokogiri::XML('<HOST><ID>1</ID><STATE>2</STATE><VM_MAD>kvm</VM_MAD><VMS><ID>0</ID></VMS></HOST>').root)
    @warnings = []
    Enrolment::Connectivity.stub(:read_fleet, fleet) { 2.times { Enrolment::Connectivity.update_proxies([host]) { |warning| @warnings << warning } } }
    assert_equal [false, 1, false], enroll(preflight: true) { nil }
  end

  def test_an_agent_that_pushes_no_report_is_reported_once
    @unconfirmed = [1]
    assert_equal [false, 1, true], (enroll { nil })
    assert_equal [false, 1, true], (enroll { |_, kind| 'lost' if kind == 'udp' })
    assert_equal [true, 0, true], enroll(preflight: true) { nil }
  end
end
