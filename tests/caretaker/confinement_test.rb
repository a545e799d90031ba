require_relative 'support'
require 'open3'

# The parts of OpenNebula that the patches extend. tests/long/engine/teams/confinement.spec.ts has the real ones.
module DriverExecHelper
  def send_message(*arguments) = (@sent ||= []) << arguments
end

class OpenNebulaDriver
  include DriverExecHelper

  attr_reader :sent

  def do_action(reply, *) = ['SUCCESS', reply]
end

class Restic
  RESTIC_BIN_PATHS = { frontend: 'restic' }.freeze

  def initialize(path, server = nil)
    @path = path
    @user = 'oneadmin'
    @sftp = server
  end

  def resticenv_sh(*) = 'export RESTIC_PASSWORD=canary'
  def restic(command, *) = "restic --no-cache -r #{@path} #{command}"
  def list(path) = parse_paths(['a'], { disks: { uniq: [path] }, other: { uniq: [] } })
  def pull(*chain) = pull_disks({ by_snap: { 'a' => chain }, by_index: { '0' => chain } }, nil)

  private

  def parse_paths(_snapshots, paths) = paths
  def pull_disks(*) = nil
  def run_action(_name, script, _host) = Open3.capture3('bash', stdin_data: script).then { |out, _, status| Struct.new(:stdout, :code).new(out, status.to_i) }
end

Image.load('confinement/delivery', 'confinement/driver', 'confinement/snapshots')
OpenNebulaDriver.prepend(Confinement::Driver)
DriverExecHelper.prepend(Confinement::Reply)
Restic.prepend(Confinement::Snapshots)

class ConfinementTest < Minitest::Test
  def setup = @directory = Dir.mktmpdir('confinement-')

  def teardown
    Thread.current[:confined_action] = nil
    FileUtils.rm_rf(@directory)
  end

  def create_disk(name, *options)
    "#{@directory}/#{name}".tap { |path| system('qemu-img', 'create', '-q', '-f', 'qcow2', *options, path, '1M', exception: true) }
  end

  def delivered?
    Confinement::Delivery.check(@directory, links: %r{\A[^/]}, backing: %r{\A[^/]})
    true
  rescue Problem
    false
  ensure
    FileUtils.rm_f(Dir["#{@directory}/*"])
  end

  def test_accepts_only_files_that_refer_to_each_other
    backing = [%w[0 qcow2], %w[0 raw], %w[/canary raw], %w[../canary raw], %w[nbd:canary raw], %w[0 vmdk]]

    assert_equal([true, true, false, false, false, false], backing.map { |name, format| create_disk('1', '-u', '-F', format, '-b', name) && delivered? })
    assert_equal([true, false, false], %w[disk.0.snap/1 /canary a/../../canary].map { |target| File.symlink(target, "#{@directory}/link") && delivered? })
    refute create_disk('1', '-o', "data_file=#{@directory}/data") && delivered?
    refute File.write("#{@directory}/1", "version=1\nRW 1 FLAT \"/canary\" 0\n") && delivered?
    refute File.mkfifo("#{@directory}/1") && delivered?
  end

  def test_keeps_a_reply_in_one_message_about_its_own_vm
    driver = OpenNebulaDriver.new
    Thread.current[:confined_action] = Confinement::Driver::Action.new('7')
    driver.send_message('CANCEL', 'SUCCESS', 7, "a]]>\nCANCEL SUCCESS 8 canary\n")
    driver.send_message('LOG', 'E', 8, 'canary')

    assert_equal [['CANCEL', 'SUCCESS', 7, 'a]] > CANCEL SUCCESS 8 canary'], %w[LOG E 7 canary]], driver.sent
  end

  def test_names_the_input_only_after_a_refused_login_that_is_no_migration
    driver = OpenNebulaDriver.new
    Thread.current[:confined_action] = Confinement::Driver::Action.new('7')
    [%w[TRANSFER FAILURE 7 full], ['LOG', 'I', 7, 'kvm2: Permission denied (publickey).'], %w[TRANSFER FAILURE 7 failed], %w[MIGRATE FAILURE 7 failed]]
      .each { driver.send_message(*_1) }

    assert_equal([nil, nil, 'forwardSshKey', 'accept certificates'], driver.sent.map { |message| message.last[/forwardSshKey|accept certificates/] })
  end

  def test_accepts_only_a_plain_name_for_a_domain_or_a_snapshot
    results = ["one-7\n", 'one-8', "a'canary", "one-7\ncanary"].product(%i[deploy snapshot_create]).map do |reply, action|
      OpenNebulaDriver.new.do_action(reply, 7, 'kvm1', action).first
    end

    assert_equal %w[SUCCESS SUCCESS] + (%w[FAILURE] * 6), results
  end

  def test_reads_only_the_paths_of_a_backup
    restic = Restic.new(@directory)
    %w[disk.0.0 disk.1.2.rbdiff disk.tpm.0 vm.xml].each { |name| restic.list("/var/lib/one/datastores/0/7/backup/#{name}") }
    ['/var/lib/one/canary', '/a/../7/backup/disk.0', "/a'b/7/backup/disk.0", '/a/7/backup/disk.0 canary', '/a/.ssh/7/backup/vm.xml'].each do |path|
      assert_raises(Problem, path) { restic.list(path) }
    end
  end

  def test_restores_only_disks_whose_references_the_driver_replaces
    restic = Restic.new(@directory)
    full = create_disk('disk.0.0')
    increment = create_disk('disk.0.1', '-u', '-F', 'raw', '-b', '/canary')
    external = create_disk('disk.0.2', '-o', "data_file=#{@directory}/data")
    File.binwrite(archive = "#{@directory}/disk.0.3", "\x1F\x8B".b)
    restic.pull(full, increment)
    [[increment, full], [increment, increment], [full, external], [archive]].each { |chain| assert_raises(Problem, chain.inspect) { restic.pull(*chain) } }
  end

  def test_creates_a_repository_only_if_its_server_has_none
    File.write("#{@directory}/ssh", "#!/bin/sh\necho \"$3\" >#{@directory}/server\nexec sh -c \"$4\"\n", perm: 0o755)
    restic = Restic.new("#{@directory}/repository", 'one.example.net')
    restic.stub(:resticenv_sh, "export RESTIC_PASSWORD=canary PATH=#{@directory}:$PATH") do
      # A second `restic init` would fail.
      2.times { restic.create_repo_if_not_exists }
      assert_path_exists "#{@directory}/repository/config"
      assert_equal "oneadmin@one.example.net\n", File.read("#{@directory}/server")
      FileUtils.rm_r("#{@directory}/repository")
      File.write("#{@directory}/repository", '')
      assert_match(/can't be created: .*not a directory/, assert_raises(Problem) { restic.create_repo_if_not_exists }.message)
    end
  end

  def test_accepts_only_this_backup_with_the_front_ends_definition
    restic = Restic.new("#{@directory}/repository")
    FileUtils.mkdir_p(source = "#{File.realpath(@directory)}/7/backup")
    File.write("#{source}/vm.xml", ['<VM>a</VM>'].pack('m'))
    id = `#{restic.resticenv_sh}; #{restic.restic('init')}; #{restic.restic("backup --tag one-7 #{source}/vm.xml")}`[/snapshot (\h{8}) saved/, 1]
    check = ->(snapshot, vm, text) { restic.check_backup(snapshot, vm, source, "<DATASTORE></DATASTORE> <VM>#{text}</VM>") }
    check.call(id, '7', 'a')

    assert_match(/ID is invalid/, assert_raises(Problem) { check.call('$(false)', '7', 'a') }.message)
    assert_match(/isn't a backup of VM 8/, assert_raises(Problem) { check.call(id, '8', 'a') }.message)
    assert_match(/definition was altered/, assert_raises(Problem) { check.call(id, '7', 'b') }.message)
  end
end
