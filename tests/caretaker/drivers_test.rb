require_relative 'support'
require_relative '../fixtures/drivers/sandbox'

class DriversTest < Minitest::Test
  include DriverSandbox

  SOURCES = "#{ENV.fetch('LIBRARY')}/drivers".freeze

  def call(*arguments) = execute(RbConfig.ruby, "#{SOURCES}/main.rb", *arguments)
  def move(from = 'a', to = 'b') = call('move', "#{from}:#{DIRECTORY}", "#{to}:#{DIRECTORY}", ID)
  def write_back(layout = 'local') = call('writeback', layout, "a:#{DIRECTORY}/disk.0", image, ID)
  def check_migration(action, to = 'b') = call('migration', "tm/local/#{action}", 'a', to, DIRECTORY, ID, '0')
  def repeat_save = execute('bash', '-c', "LIBVIRT_URI=qemu; . #{SOURCES}/checkpoint.sh; prepare_checkpoint one-#{ID} #{locate('a', 'checkpoint')}")

  def test_the_front_end_fetches_a_directory_unless_it_refers_to_other_files
    undeploy = -> { call('move', "a:#{DIRECTORY}", "front:#{locate('front')}", ID) }
    write_chain
    File.symlink(image, locate('a', 'link'))
    assert_failure undeploy.call, /"link" is refused/
    assert_empty Dir.children("#{@root}/front/0")
    File.delete(locate('a', 'link'))
    assert_success undeploy.call
    assert_equal 'disk.0.snap/1', File.readlink(locate('front', 'disk.0'))
  end

  def test_a_persistent_disk_that_is_based_on_another_image_is_not_saved
    write_files('a', {})
    system('qemu-img', 'create', '-q', '-f', 'qcow2', '-u', '-F', 'raw', '-b', 'canary', locate('a', 'disk.0'), '1M', exception: true)
    assert_failure write_back, /is refused/
    assert_equal 'old', File.read(image)
  end

  def test_a_saved_disk_becomes_only_its_own_image
    write_files('a', 'new' => DATA, 'abc' => 'canary')
    save = lambda do |*names|
      system('tar', '-C', locate('a'), '-cf', "#{@root}/archive", *names, exception: true)
      execute(RbConfig.ruby, "#{SOURCES}/main.rb", 'save', "#{@root}/images/new", input: "#{@root}/archive")
    end
    assert_failure save.call('new', 'abc'), /isn't one disk/
    assert_success save.call('new')
    assert_equal ['old', true], [File.read(image), File.binread("#{@root}/images/new") == DATA]
  end

  def test_an_interrupted_move_can_be_reversed
    interrupt(-> { write_files('a') && move }) do
      %w[a b].each { |host| assert !File.exist?(locate(host)) || read_files(host) == FILES }
      assert_success move('b', 'a')
      assert_only_copy 'a'
    end
  end

  def test_a_partial_source_never_replaces_a_complete_target
    [{}, { 'disk.1' => 'new context' }, FILES.except('checkpoint'), FILES.merge('disk.0' => DATA[0..-9])].each do |remnant|
      write_files('a', remnant)
      write_files('b')
      assert_success move
      assert_only_copy 'b'
    end
  end

  def test_a_move_replaces_a_partial_or_stale_target
    [{ 'disk.0' => DATA[0, 9] }, FILES.merge('disk.0' => "stale#{DATA}", 'disk.5' => 'detached')].each do |leftover|
      write_files('a')
      write_files('b', leftover)
      assert_success move
      assert_only_copy 'b'
    end
  end

  def test_a_move_without_a_complete_copy_deletes_nothing
    sides = { 'a' => FILES.slice('checkpoint'), 'b' => FILES.merge('disk.0' => DATA[0, 9]) }.each { |host, files| write_files(host, files) }
    assert_failure move, /Neither/
    assert_failure move('b', 'a'), /Neither/
    sides.each { |host, files| assert_equal files, read_files(host) }
  end

  def test_a_repeated_move_rejects_only_a_truncated_qcow2_disk
    write_chain
    2.times { assert_success move }
    File.truncate(locate('b', 'disk.0.snap/1'), 70_000)
    assert_failure move, /check_qcow2/
  end

  def test_a_move_fails_while_an_unpatched_move_runs
    write_files('a')
    IO.popen(['sh', '-c', 'read line', 'tar', '-C', File.dirname(DIRECTORY), '--sparse', '-cf', '-', ID], 'w') { assert_failure move, /still running/ }
    assert_only_copy 'a'
  end

  def test_a_directory_that_both_hosts_share_is_kept
    FileUtils.rm_r("#{@root}/b")
    File.symlink('a', "#{@root}/b")
    write_files('a')
    assert_success move
    assert read_files('b') == FILES
  end

  def test_an_interrupted_writeback_leaves_the_old_or_the_new_image
    interrupt(-> { write_files('a') && write_back }) do
      assert ['old', DATA].include?(File.binread(image))
      assert_success write_back
      assert File.binread(image) == DATA
      assert_equal %w[.receipts abc], Dir.children(File.dirname(image)).sort
    end
  end

  def test_a_partly_deleted_disk_is_not_saved_again
    write_chain
    assert_success write_back
    File.delete(locate('a', 'disk.0.snap/0'))
    assert_success write_back
    describe_vm(sequence: 2)
    assert_failure write_back, /resolve_chain/
    assert chain_saved?
  end

  def test_a_lost_disk_is_not_covered_by_an_earlier_deployment_or_detach
    [{ sequence: 0 }, { state: 17 }].each do |earlier|
      describe_vm(**earlier)
      write_files('a')
      assert_success write_back
      describe_vm
      FileUtils.rm_r(locate('a'))
      assert_failure write_back, /no record/
    end
  end

  def test_the_old_image_is_deleted_first_only_if_that_makes_enough_room
    @env['FREE_BYTES'] = '100000'
    [false, true].each do |deleted|
      write_files('a')
      assert_success write_back
      assert_equal deleted, File.read("#{@root}/log").include?('deleted first')
    end
  end

  def test_a_copy_waits_only_if_it_does_not_fit_beside_a_running_one
    Image.load('drivers/reservations')
    @env['FREE_BYTES'] = '2000000'
    # The stub of df gives the same answer for the name of the file system.
    reservations = Drivers::Reservations.new("2000000\n")
    write_files('a')
    small = reservations.add(100_000) { true }
    assert_success write_back
    small.close
    File.write(locate('a', 'disk.0'), DATA.reverse)
    large = reservations.add(1_500_000) { true }
    copy = Thread.new { write_back }
    refute copy.join(1.5)
    large.close
    assert_success copy.value
    assert File.binread(image) == DATA.reverse
  end

  def test_the_disk_of_an_undeployed_vm_is_saved_from_the_front_end
    describe_vm(epilog_end: 1)
    write_files('a')
    assert_success call('writeback', 'local', "absent:#{locate('a', 'disk.0')}", image, ID)
  end

  def test_migration_steps_require_the_vm_on_the_host_that_is_kept
    write_files('a')
    %w[premigrate postmigrate].each { |action| assert_failure check_migration(action), /doesn't run/ }
    start_domain('a', "vda #{DIRECTORY}/disk.0")
    assert_success check_migration('premigrate')
    assert_failure check_migration('postmigrate'), /runs on a/
    assert_failure check_migration('premigrate', 'a'), /uses the directory/
    assert_success check_migration('postmigrate', 'a')
    start_domain('b')
    assert_failure check_migration('premigrate'), /runs on b/
  end

  def test_a_repeated_save_accepts_only_a_complete_and_current_checkpoint
    write_files('a', 'checkpoint.partial' => 'partial')
    assert_failure repeat_save, /no complete checkpoint/
    write_files('a', 'checkpoint.partial' => 'running')
    2.times { assert_success repeat_save }
    assert_equal({ 'checkpoint' => 'running' }, read_files('a'))
    %w[deployment.1 checkpoint.xml].each do |name|
      write_files('a', name => '')
      assert_failure repeat_save, /no complete checkpoint/
      File.delete(locate('a', name))
    end
    start_domain('a', 'paused (saving)')
    assert_failure repeat_save, /still running/
  end
end
