require_relative 'support'
Image.load('proof/network')

# Two hypervisors with VXLAN between them. Each is a network namespace of Linux, and nothing else can reach them.
class LargePacketsTest < Minitest::Test
  Host = Struct.new(:name)
  SETUP = <<~'BASH'.freeze
    ip link add cable type veth peer name cable netns "$2"
    connect() {
      nsenter -t "$1" -n sh -ec "
        ip address add 10.99.0.$2/24 dev cable; ip link set cable up
        ip link add tunnel type vxlan id 5 remote 10.99.0.$3 dstport 8472 dev cable; ip link add onebr.5 type bridge
        ip link set tunnel master onebr.5; ip link set tunnel up; ip link set onebr.5 up"
    }
    connect "$1" 1 2 && connect "$2" 2 1
  BASH

  def setup
    @hosts = {}
    @hosts = %w[kvm1 kvm2].to_h { |name| [name, Process.spawn('unshare', '-n', 'sleep', '60', err: File::NULL)] }
    sleep 0.5
    skip 'namespaces of networks are forbidden here' unless inside('kvm1', 'bash', '-ec', SETUP, '--', *@hosts.values).success?
    test = self
    Command.singleton_class.alias_method(:former_ssh, :ssh)
    Command.define_singleton_method(:ssh) { |host, *words, input: '', **| test.inside(host, *(words.one? ? ['sh', '-c', *words] : words), input: input) }
    # Linux first makes sure that nobody else has the address.
    40.times { try(1400).include?('including') ? break : sleep(0.2) }
  end

  def teardown
    @hosts.each_value { |pid| Process.kill('KILL', pid) && Process.wait(pid) }
    Command.singleton_class.alias_method(:ssh, :former_ssh) if Command.respond_to?(:former_ssh)
  end

  def inside(host, *words, input: '') = Command.run('nsenter', '-t', @hosts.fetch(host), '-n', *(['env', "PATH=#{@path}"] if @path), *words, input: input)

  def try(guest_mtu)
    Proof::LargePackets.new(guest_mtu).try(Host.new('kvm1'), 'onebr.5', { Host.new('kvm2') => 'onebr.5' })
  end

  def test_a_network_that_loses_large_packets_is_not_good
    assert_equal ', including packets of 1450 bytes', try('1450')
    assert_match(/\Apackets of 1500 bytes to kvm2 are dropped: VXLAN adds 50 bytes, so set `GUEST_MTU = "1450"`/, assert_raises(Problem) { try(nil) }.message)
    @hosts.each_key do |host|
      { 'cable' => 1550, 'tunnel' => 1500, 'onebr.5' => 1500 }.each { |device, bytes| assert_predicate inside(host, 'ip', 'link', 'set', device, 'mtu', bytes), :success? }
    end
    assert_equal ', including packets of 1500 bytes', try(nil)
  end

  def test_it_says_where_it_cannot_try
    inside('kvm2', 'ip', '-6', 'address', 'flush', 'dev', 'onebr.5')
    assert_match(/large packets can't be tested: the bridge has no IPv6 link-local address on kvm2\z/, try(nil))
  end

  def test_it_reports_why_the_probe_did_not_run
    @path = Dir.mktmpdir
    %w[bash sh].each { |name| File.symlink("/bin/#{name}", "#{@path}/#{name}") }
    assert_match(/can't be tested: ping is not installed on kvm1: install iputils-ping/, try(1400))
    FileUtils.remove_entry(@path)
    @path = nil
    inside('kvm2', 'ip', 'link', 'delete', 'onebr.5')
    assert_match(/can't be tested: reading the addresses of onebr.5 on kvm2 failed: .*does not exist/, try(1400))
  end
end
