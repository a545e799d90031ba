require 'open3'
require_relative 'support'
Image.load('enrolment/plan')

# oneadmin's SSH key changes while some hypervisors are off. Each is a folder with a home, which lets in everybody with a valid key.
class FormerKeysTest < Minitest::Test
  HOME = ENV.fetch('HOME')
  SSH = "#{HOME}/.ssh".freeze
  CREDENTIALS = Image.path('/etc/opennebula/credentials')
  Ended = Struct.new(:exitstatus) do
    def success? = exitstatus.zero?
    def signaled? = false
  end
  Hypervisor = Struct.new(:id, :name, :on) do
    def offline? = false
  end

  def setup
    FileUtils.rm_rf([HOME, CREDENTIALS])
    FileUtils.mkdir_p([SSH, CREDENTIALS, Image.path('/etc/opennebula/hostkey')])
    File.write(Image.path('/etc/opennebula/hostkey/ssh_host_key.pub'), 'ssh-ed25519 AAAA')
    Image.load('enrolment/presence', 'enrolment/trust')
    @hosts = Array.new(3) { |id| Hypervisor.new(id, "kvm#{id}", true) }
    @hosts.each do |host|
      FileUtils.rm_rf(home(host.name))
      FileUtils.mkdir_p("#{home(host.name)}/.ssh")
      File.write("#{home(host.name)}/.ssh/authorized_keys", "ssh-rsa key1\n")
    end
    hosts, test = @hosts, self
    Command.define_singleton_method(:sleep) { |_| nil }
    Command.define_singleton_method(:run) { |*words, input: '', **| test.log_in(hosts.find { |host| words.include?(host.name) }, words, input) }
  end

  # By the key that is named, or by the one in use.
  def log_in(host, words, input)
    return Command.new('', "ssh: connect to host #{host.name} port 22: No route to host", Ended.new(255)) unless host.on

    file = words.include?('-i') ? words[words.index('-i') + 1] : "#{SSH}/id_rsa"
    return Command.new('', 'Permission denied (publickey).', Ended.new(255)) unless valid(host).include?(File.read(file).strip)

    out, status = Open3.capture2e({ 'HOME' => home(host.name) }, 'bash', '-s', stdin_data: words.include?('bash') ? input : '')
    Command.new(out, '', Ended.new(status.exitstatus))
  end

  def test_one_that_was_off_during_the_change_still_lets_the_front_end_in
    deploy([1])
    @hosts[1].on = false
    deploy([1, 2])
    # The component then refuses to put the next one in use.
    assert_equal [true, false, true], @complete
    deploy([2])
    assert_equal [%w[key2], %w[key1], %w[key2]], @hosts.map { |host| valid(host) }
    assert_path_exists "#{SSH}/former"
    @hosts[1].on = true
    deploy([2])
    assert_equal [%w[key2]], @hosts.map { |host| valid(host) }.uniq
    refute_path_exists "#{SSH}/former"
  end

  # Changes that are taken back, and that come at any time: the front-end gets in everywhere, and no key stays that isn't valid.
  def test_any_changes_lock_the_front_end_out_of_no_hypervisor
    Integer(ENV.fetch('SEEDS', 1)).times do |seed|
      setup
      luck = Random.new(seed)
      deploy([1])
      8.times do
        @hosts.each { |host| host.on = luck.rand < 0.6 }
        deploy([1, 2, 3].sample(1 + luck.rand(2), random: luck))
      end
      @hosts.each { |host| host.on = true }
      deploy([last = 1 + luck.rand(3)])
      assert_equal [["key#{last}"]], @hosts.map { |host| valid(host) }.uniq, "seed #{seed}"
    end
  end

  private

  def home(name) = "#{Image::ROOT}/#{name}"

  def valid(host)
    File.readlines("#{home(host.name)}/.ssh/authorized_keys").map { |line| line.split.last }
  end

  # The pod begins with these keys, the first of them in use, and hypervisors are enrolled.
  def deploy(generations)
    script = '. "$LIBRARY/load" identity/credentials; [[ $(cut -d " " -f 2 "$1/id_rsa.pub" 2>/dev/null) == "$2" ]] || archive_ssh_key "$1"'
    assert system('bash', '-c', script, 'deploy', SSH, "key#{generations.first}")
    File.write("#{SSH}/id_rsa", "key#{generations.first}")
    File.write("#{SSH}/id_rsa.pub", "ssh-rsa key#{generations.first} one")
    enrol(generations.drop(1).map { |number| "ssh-rsa key#{number}" })
  end

  def enrol(further)
    plan = Enrolment::Plan.new('manage' => false, 'timeoutSeconds' => 1, 'preflight' => false, 'hosts' => [], 'hostname' => '', 'furtherKeys' => { 'ssh' => further, 'host' => [] },
                               'monitor' => { 'port' => 1 }, 'onegate' => { 'port' => 1 })
    presence, trust = Enrolment::Presence.new(plan), Enrolment::Trust.new(plan)
    presence.look(@hosts) { true }
    away, here = @hosts.partition { |host| presence.away?(host.name) }
    trust.bring(here, away) { nil }
    @complete = @hosts.map { |host| trust.complete?(host) }
    Enrolment::FormerKeys.delete if @hosts.all? { |host| presence.there?(host.name) }
  end
end
