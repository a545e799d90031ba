require_relative 'support'
require 'open3'
require 'timeout'

class NetworkHookTest < Minitest::Test
  LIBRARY = ENV.fetch('LIBRARY')
  # An action that logs its start and its end, and doesn't end while the file `hold` exists.
  ACTION = <<~'RUBY'.freeze
    require_relative '../vnm_driver'
    template = $stdin.read
    2.times { VNMDriver.new(template.unpack1('m'), nil) }
    log = ->(event) { File.write('log', "#{ARGV.first} #{File.basename($0)} #{event}\n", mode: 'a') unless $0.end_with?('pre') }
    log.call('starts')
    sleep 0.02 while File.exist?('hold') && !$0.end_with?('pre')
    IO.popen(['bash', "#{$0}.d/hook"], 'w') { |hook| hook.write(template) }
    log.call('ends')
  RUBY

  def setup
    @root = Dir.mktmpdir('host-', Image::ROOT)
    %w[pre post clean].each do |action|
      FileUtils.mkdir_p("#{@root}/fw/#{action}.d")
      FileUtils.cp("#{LIBRARY}/operations/network-hook", "#{@root}/fw/#{action}.d/hook")
      File.write("#{@root}/fw/#{action}", "#!#{RbConfig.ruby} --disable=gems\n#{ACTION}", perm: 0o755)
    end
    stubs = { virsh: 'cat domains', logger: 'cat', sleep: 'exec /bin/sleep 0.02' }
    stubs.each { |name, body| File.write("#{@root}/#{name}", "#!/bin/sh\n#{body}", perm: 0o755) }
    FileUtils.cp("#{Image::PROJECT}/tests/standin/packages/opennebula/root/var/lib/one/remotes/vnm/vnm_driver.rb", @root)
    FileUtils.touch(%W[#{@root}/log #{@root}/hold #{@root}/domains])
  end

  def teardown = FileUtils.rm_f(["#{@root}/hold", *list_markers])
  def list_markers = Dir[Image.path('/run/one/pending-post.*')]
  def patch = system('sed', '-i', '-Ef', "#{LIBRARY}/changes/patches/network-lock.sed", "#{@root}/vnm_driver.rb", exception: true)
  def start_domain = File.write("#{@root}/domains", "one-7\n")
  def read_log = File.readlines("#{@root}/log", chomp: true)
  def await_action = Timeout.timeout(30) { sleep 0.02 until read_log.any? }

  def start_action(name)
    environment = { 'PATH' => "#{@root}:#{ENV.fetch('PATH')}", 'OPENNEBULA_POST_GRACE' => '0', 'RUBYOPT' => nil }
    Thread.new { Open3.capture2e(environment, "#{@root}/fw/#{name}", 'front-end', stdin_data: ['<VM><ID>7</ID></VM>'].pack('m0'), chdir: @root).first }
  end

  def release(action)
    refute action.join(0.5)
    FileUtils.rm("#{@root}/hold")
    action.join
  end

  def test_a_late_post_waits_for_that_of_the_hook
    patch
    start_action('pre').join
    start_domain
    await_action
    release(start_action('post'))
    assert_equal ['one-7 post starts', 'one-7 post ends', 'front-end post starts', 'front-end post ends'], read_log
  end

  def test_the_hook_installs_no_rules_during_or_after_a_cleanup
    patch
    start_action('pre').join
    cleanup = start_action('clean')
    await_action
    start_domain
    release(cleanup)
    start_action('clean').join
    assert_equal ['front-end clean starts', 'front-end clean ends'] * 2, read_log
  end

  def test_the_hook_only_warns_if_the_driver_takes_no_lock
    assert_includes start_action('pre').value, 'network-lock.sed'
    assert_empty list_markers
  end
end
