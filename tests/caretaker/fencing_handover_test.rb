require 'open3'
require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('recovery/fencing_limit', 'recovery/replica_nodes')

# What one watcher leaves for the next, and how a watcher recognizes the nodes of the front-end.
class FencingHandoverTest < Minitest::Test
  include SimulatedCloud

  Host = Struct.new(:name, :boot_id)
  FOLLOWER_BOOT_ID = '11111111-2222-3333-4444-555555555555'.freeze
  # No name server is asked for this name, so the host is unresponsive at once.
  UNREACHABLE = 'kvm..'.freeze

  def test_the_recovery_pod_holds_hosts_that_leave_together_while_there_is_no_leader
    holds = observe(%w[kvm1 kvm2], in_service: %w[kvm1 kvm2 kvm3])
    assert_equal({ 'kvm1' => 'outage', 'kvm2' => 'outage', 'kvm3' => nil }, holds['hosts'])
    assert_operator holds['age'], :>=, 7
  end

  def test_the_recovery_pod_does_not_count_hosts_that_are_out_of_service
    assert_equal({ 'kvm1' => nil, 'kvm3' => nil }, observe(%w[kvm1 kvm2], in_service: %w[kvm1 kvm3])['hosts'])
  end

  def test_the_recovery_pod_passes_old_holds_on_with_their_age
    functions = File.read("#{ENV.fetch('LIBRARY')}/roles/recovery-watch").scan(/^(?:read_uptime|print_plan)\(\) \{$.*?^\}$/m).join("\n")
    Dir.mktmpdir do |folder|
      File.write("#{folder}/plan", '{}')
      File.write("#{folder}/HOLDS", %(#{File.read('/proc/uptime').to_i - 40} {"age":2,"hosts":{"kvm1":"outage","kvm2":null}}\n))
      env = { 'TMPDIR' => folder, 'PLAN' => "#{folder}/plan", 'NOTICE' => '', 'MAX_AGE_SECONDS' => '30' }
      out, = Open3.capture2(env, 'bash', '-euc', "#{functions}\nprint_plan")
      holds = JSON.parse(out).fetch('holds')
      assert_equal({ 'kvm1' => 'outage', 'kvm2' => nil }, holds['hosts'])
      assert_operator holds['age'], :>=, 42
    end
  end

  def test_a_power_off_from_the_future_counts_for_one_period
    oned = PlayedOned.new
    later = Time.now.to_i + 86_400
    oned.find('cluster', 0).template['FENCING_HISTORY'] = "kvm1:#{later};kvm2:#{later}"
    limit = Recovery::FencingLimit.new(Cloud.new(oned)).tap(&:load)
    refute limit.reserve('kvm3')
    limit.define_singleton_method(:now) { super() + Recovery::FencingLimit::PERIOD_SECONDS }
    assert limit.reserve('kvm3')
    assert_match(/\Akvm3:\d+\z/, oned.find('cluster', 0).template['FENCING_HISTORY'])
  end

  def test_the_nodes_of_the_leader_and_of_responding_followers_are_recognized
    hosts = [Host.new('leader', File.read(Recovery::ReplicaNodes::BOOT_ID_FILE).strip), Host.new('follower', FOLLOWER_BOOT_ID),
             Host.new('dead', FOLLOWER_BOOT_ID.tr('1', '9')), Host.new('unknown', nil)]
    FileUtils.mkdir_p(Image.path('/etc/opennebula/hostkey'))
    File.write(Image.path('/etc/opennebula/hostkey/ssh_host_key.pub'), "ssh-ed25519 AAAA\n")
    File.write(Recovery::ReplicaNodes::MEMBERS_FILE, "OPENNEBULA_REPLICAS=3\nOPENNEBULA_HEADLESS=one\nOPENNEBULA_POD=one-0\n")
    playing('ssh' => "[[ $* == *@one-1.one* ]] || exit 255\necho #{FOLLOWER_BOOT_ID}; exit") do
      assert_equal %w[leader follower], Recovery::ReplicaNodes.new.select(hosts).map(&:name)
    end
  ensure
    FileUtils.rm_f(Recovery::ReplicaNodes::MEMBERS_FILE)
  end

  private

  # Returns the holds after one observation of three hosts.
  def observe(unreachable, in_service:)
    hosts = %w[kvm1 kvm2 kvm3].map { |name| { name: name, address: unreachable.include?(name) ? UNREACHABLE : '127.0.0.1', sshPort: 1 } }
    plan = { afterSeconds: 5, hosts: hosts, holds: { age: 7, hosts: in_service.to_h { |name| [name, nil] } } }
    once = "def sleep(*) = exit; load '#{ENV.fetch('LIBRARY')}/recovery/observe.rb'"
    out, = Open3.capture2(RbConfig.ruby, '-e', once, stdin_data: JSON.generate(plan))
    JSON.parse(out[/^HOLDS (.*)/, 1])
  end
end
