require_relative 'support'
Image.load('drivers/bridge_claims')

class BridgeClaimsTest < Minitest::Test
  # A network driver on a host whose bridges have no ports.
  class Driver
    prepend Drivers::BridgeClaims

    def initialize(id)
      @vm = { 'ID' => id.to_s }
    end

    def list_bridges = { 'br.10' => [], 'br' => [] }
    def create_bridge(nic) = nic
  end

  def setup = @program = $PROGRAM_NAME

  def teardown
    $PROGRAM_NAME = @program
    FileUtils.rm_rf(Drivers::BridgeClaims::DIRECTORY)
  end

  def start(id, bridge)
    $PROGRAM_NAME = 'fw/pre'
    Driver.new(id).create_bridge({ bridge: bridge })
  end

  # Returns the bridges that this VM's `clean` keeps.
  def stop(id)
    $PROGRAM_NAME = 'fw/clean'
    Driver.new(id).list_bridges.reject { |_, ports| ports.empty? }.keys
  end

  def test_a_bridge_stays_until_its_last_vm_has_stopped
    [1, 12].each { |id| start(id, 'br.10') }
    assert_equal ['br.10'], stop(1)
    assert_empty stop(12)
  end

  def test_the_claim_of_a_failed_start_expires
    start(1, 'br')
    assert_equal ['br'], stop(2)
    FileUtils.touch(Dir["#{Drivers::BridgeClaims::DIRECTORY}/*"], mtime: Time.now - Drivers::BridgeClaims::EXPIRY_SECONDS - 1)
    assert_empty stop(2)
  end
end
