require 'open3'
require_relative 'support'

# The directories of VMs in a front-end backup.
class BackupSetTest < Minitest::Test
  CONFIGURATION = Image.path('/etc/one/oned.conf')

  def setup
    @home = Dir.mktmpdir('home-', Image::ROOT)
    (1..6).each do |id|
      FileUtils.mkdir_p("#{@home}/vms/#{id}")
      File.write("#{@home}/vms/#{id}/token.txt", id)
    end
    # VM 0 has no directory, and VM 4 is the newest.
    system('sqlite3', "#{@home}/one.db", 'CREATE TABLE vm_pool (oid, state); INSERT INTO vm_pool VALUES (0, 3), (1, 6), (2, 8), (3, 6), (4, 3)')
    File.write(CONFIGURATION, %(# USE_VMS_LOCATION = "YES"\nLOG = [ USE_VMS_LOCATION = "NO" ]\n))
  end

  def test_terminated_vms_are_omitted
    assert_equal [2, 4], list_copied
  end

  def test_every_vm_that_may_be_live_in_the_database_copy_is_included
    assert_equal [2, 4, 5], list_copied(%(ask_live "UPDATE vm_pool SET state = 6; INSERT INTO vm_pool VALUES (5, 6)"))
  end

  def test_a_cloud_without_vms_has_none
    system('sqlite3', "#{@home}/one.db", 'DELETE FROM vm_pool')
    assert_empty list_copied
  end

  def test_all_are_included_without_a_list
    assert_equal [*1..6], list_copied('live=')
  end

  def test_all_are_included_if_they_have_the_logs
    File.write(CONFIGURATION, %(LOG = [\n  USE_VMS_LOCATION = "YES" ]\n))
    assert_equal [*1..6], list_copied
  end

  def test_a_large_database_has_large_pages_and_all_rows_except_the_oldest_samples
    system('sqlite3', "#{@home}/one.db", <<~SQL, exception: true)
      CREATE TABLE vm_monitoring (last_poll, body); CREATE TABLE host_monitoring (last_mon_time); INSERT INTO host_monitoring VALUES (10), (20);
      INSERT INTO vm_monitoring SELECT value, zeroblob(500000) FROM generate_series(3000, 46000, 600);
    SQL
    script = '. "$LIBRARY/load" backup/set database/restore-sql; SET=$HOME; copy_database; sqlite3 "$SET/database.sqlite" "PRAGMA page_size"
      update_sqlite_file "$SET/database.sqlite" true
      sqlite3 "$SET/database.sqlite" "PRAGMA page_size; SELECT COUNT(*) FROM vm_pool; SELECT MIN(last_poll) FROM vm_monitoring; SELECT * FROM host_monitoring"'
    assert_equal %w[65536 4096 5 3600 10 20], Open3.capture2e({ 'HOME' => @home }, 'bash', '-c', script).first.split
  end

  private

  def list_copied(meanwhile = ':')
    script = %(. "$LIBRARY/load" backup/set; SET=$HOME/set; live=$(list_live_vms); #{meanwhile}; copy_vm_directories "$live")
    output, status = Open3.capture2e({ 'HOME' => @home }, 'bash', '-c', script)
    assert_predicate status, :success?, output
    Dir.glob("#{@home}/set/home/vms/*/token.txt").map { |file| Integer(File.read(file)) }
  end
end
