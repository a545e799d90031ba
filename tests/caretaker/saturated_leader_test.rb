require 'minitest/mock'
require 'socket'
require_relative 'support'
Image.load('raft/leave', 'raft/write_guard')

# A leader whose connections are all held by waiting writes. Its port accepts calls and answers none.
class SaturatedLeaderTest < Minitest::Test
  LEADER = Raft::Status.new(3, 5, 900, 900, 5)
  Zone = Struct.new(:replicas, :record, :statuses) do
    def own = 3
    def others = [0, 1, 2, 4]
    def needed = 2
    def pod(ordinal) = "one-#{ordinal}"
    def stopped?(_pod) = true
    def current = '12ab'
    def peers = self
    def refresh(_seconds) = nil
    def probes_since = {}
    def step_down(_status) = false
    def hanging? = false
    def event(*) = nil
  end

  def setup
    FileUtils.rm_rf([Raft::Leave::FOLDER, Raft::Database::FILE])
    FileUtils.mkdir_p([Raft::Leave::FOLDER, File.dirname(Raft::Leave::HANDED), "#{Dir.home}/.one"])
    File.write("#{Dir.home}/.one/one_auth", 'oneadmin:secret')
    run_sql("CREATE TABLE logdb (log_index INTEGER, term INTEGER, applied BOOLEAN); INSERT INTO logdb VALUES (901, 5, '1'), (1000, 5, '0');
      CREATE TABLE system_attributes (name, body);
      INSERT INTO system_attributes VALUES ('RAFT_STATE', '<TEMPLATE><TERM><![CDATA[5]]></TERM><VOTEDFOR><![CDATA[3]]></VOTEDFOR></TEMPLATE>')")
    @server = TCPServer.new('127.0.0.1', 0)
    port = @server.addr[1]
    Raft::Status.define_singleton_method(:client) { |_| Oned.new(port: port, timeout: 0.02) }
    Raft::Status.stub(:fetch, LEADER) { read_status }
  end

  def teardown = @server.close
  def run_sql(statements) = assert(Raft::Database.ask(statements).last)
  def read_status = Raft::Status.of('127.0.0.1')

  def test_its_status_comes_from_its_database_until_its_term_changes
    assert_equal Raft::Status.new(3, 5, 1000, 901, 5), read_status
    run_sql("UPDATE system_attributes SET body = REPLACE(body, '5', '6')")
    assert_nil read_status
  end

  def test_a_restarted_oned_is_not_taken_for_the_leader
    Raft::Status.stub(:client, Oned.new(port: TCPServer.open('127.0.0.1', 0) { |closed| closed.addr[1] })) { assert_nil read_status }
    assert_nil read_status
  end

  def test_it_scales_down_once_the_first_pod_has_its_whole_log
    { 999 => nil, 1000 => '12ab 1000' }.each do |index, complete|
      zone = Zone.new(1, {}, { 0 => Raft::Status.new(2, 5, index, 900, 5) })
      capture_io { Raft::Leave.new(zone, zone, zone, zone).step(read_status) }
      assert_equal [complete], [zone.record['complete']]
    end
  end

  def test_it_is_restarted_when_it_has_lost_its_quorum
    zone = Zone.new(5)
    guard = Raft::WriteGuard.new(zone, zone, zone, zone)
    capture_io { [0, 5].each { |time| guard.stub(:now, time) { guard.update(read_status) } } }
    assert_equal [:no_quorum, true], [guard.problem, File.exist?(Raft::DiskHealth::FILE)]
  end
end
