require 'open3'
require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('enrolment/host', 'maintenance/restart', 'proof/tiny_machine')

# A hypervisor, as root sees it. The block runs while its boot ID is read, and before each order.
class RootOn
  Answer = Struct.new(:out, :code) do
    def success? = code.zero?
    def reason = out
  end

  attr_reader :restarts, :machines

  def initialize(machines, &meanwhile)
    @machines, @meanwhile, @restarts = machines, meanwhile, 0
    @programs = Dir.mktmpdir('programs-', Image::ROOT)
    write('systemctl', 'echo restarts')
  end

  def run(_host, script)
    @meanwhile&.call
    write('ps', ['/sbin/init', 'qemu-img convert -name x', *machines.map { |name| "/usr/bin/qemu-system-x86_64 -name guest=#{name},debug-threads=on -S" }].map { |line| "echo '#{line}'" }.join("\n"))
    out, status = Open3.capture2({ 'PATH' => "#{@programs}:#{ENV.fetch('PATH')}" }, 'sh', '-s', stdin_data: script)
    @restarts += 1 if out.include?('restarts')
    Answer.new(out, status.exitstatus)
  end

  private

  def write(name, text)
    File.write("#{@programs}/#{name}", "#!/bin/sh\n#{text}\n", perm: 0o755)
  end
end

class RestartTest < Minitest::Test
  def setup
    $oned = @oned = oned = PlayedOned.new
    Oned.define_singleton_method(:new) { |*, **| $oned }
    Kernel.define_method(:sleep) { |seconds = 0| $oned.pass(seconds) }
    Maintenance::Restart.define_method(:now) { oned.now }
    %w[kvm1 kvm2].each { |name| oned.add_host(name) }
    oned.add_machine(2, 'build', host: 0, state: 8, template: { 'MEMORY' => 64 })
    oned.objects['vm'][2].records.last['TM_MAD'] = 'shared'
    @boot = 0
    test = self
    Command.define_singleton_method(:ssh) { |*, **| new("boot-#{test.boot}", '', Struct.new(:success?, :exitstatus).new(true, 0)) }
  end

  # Each question finds another system, as after a restart.
  def boot = @boot += 1

  def restart(administrator)
    out, = capture_io { @reason = Maintenance::Restart.new(administrator, Cloud.new(@oned)).take(Enrolment::Hosts.new.named('kvm1')) }
    [@reason, out]
  end

  def test_a_machine_that_somebody_starts_during_the_update_leaves_first
    @oned.call('one.vm.action', 'resume', 2)
    @oned.pass(60)
    @oned.objects['vm'][2].records.last['TM_MAD'] = 'shared'
    root = RootOn.new([]) { root.machines.replace(@oned.objects['vm'][2].host.zero? ? ['one-2'] : []) }
    reason, = restart(root)
    assert_nil reason
    assert_equal [1, 1], [root.restarts, @oned.objects['vm'][2].host]
  end

  def test_a_host_stays_on_as_long_as_a_machine_runs_there_that_opennebula_does_not_know
    root = RootOn.new(['one-99'])
    reason, said = restart(root)
    assert_equal ['one-99 is running on it', 0], [reason, root.restarts]
    assert_includes said, "kvm1: not rebooted yet, because one-99 is running on it"
  end

  def test_oned_refuses_older_plans_in_the_moment_of_the_restart
    root = RootOn.new([]) { @state = @oned.objects['host'][0].state }
    restart(root)
    assert_equal [Standin::Hosts::OFFLINE, 1], [@state, root.restarts]
  end

  # Nobody could tell whether it has restarted already, and machines would come while it goes down.
  def test_a_host_that_does_not_name_its_system_is_not_restarted
    Command.define_singleton_method(:ssh) { |*, **| new('', 'busy', Struct.new(:success?, :exitstatus).new(false, 255)) }
    reason, = restart(root = RootOn.new([]))
    assert_equal ['it doesn\'t report its boot ID', 0], [reason, root.restarts]
  end

  # Its pods would end without a warning.
  def test_a_node_of_kubernetes_is_not_patched
    { '/usr/bin/kubelet --config=x' => 'kubelet', '/usr/local/bin/k3s agent' => 'k3s agent', 'vi kubelet.yaml' => nil, '/usr/local/bin/k3s kubectl get pods' => nil }.each do |program, name|
      folder = Dir.mktmpdir('programs-', Image::ROOT)
      { 'ps' => "echo '#{program}'", 'apt-get' => 'exit 1' }.each { |file, text| File.write("#{folder}/#{file}", "#!/bin/sh\n#{text}\n", perm: 0o755) }
      script = %w[enrolment/host-packages maintenance/patch-host].map { |file| File.read("#{ENV.fetch('LIBRARY')}/#{file}") }.join
      out, = Open3.capture2e({ 'PATH' => "#{folder}:#{ENV.fetch('PATH')}" }, 'sh', '-s', stdin_data: "action=count\n#{script}")
      assert name == out[/also a Kubernetes node, .* stop the `(.+?)` service/, 1], out
    end
  end

  def test_a_host_on_which_no_machine_starts_after_its_update_stays_out_of_service
    Image.load('maintenance/patches')
    patches = Maintenance::Patches.new(RootOn.new([]), 30, Cloud.new(@oned))
    patches.define_singleton_method(:try_machine) { |_| raise Problem, 'QEMU fails' }
    capture_io { assert_raises(Problem) { patches.send(:prove, Enrolment::Hosts.new.named('kvm1')) } }
    assert_equal HostState::DISABLED, @oned.objects['host'][0].state
  end

  def test_no_host_restarts_before_the_comparison_after_a_restore
    Cloud.new(@oned).update('cluster', Reality::CLUSTER, Reality::MARK => 1_700_000_000)
    root = RootOn.new([])
    refused = assert_raises(FinalStep::Refused) { restart(root) }
    assert_match(/reboot of kvm1: skipped because the database was restored to its state of 2023/, refused.message)
    assert_equal 0, root.restarts
  end
end
