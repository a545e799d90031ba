require_relative 'support'
Image.load('recovery/power')

# A power control whose user may read but not switch is noticed before its host dies.
class RightsTest < Minitest::Test
  PLACE = '/redfish/v1/Systems/1'.freeze
  ON = { 'PowerState' => 'On', 'UUID' => '' }.freeze
  # A controller announces its orders.
  ANNOUNCED = { 'Actions' => { '#ComputerSystem.Reset' => { 'target' => "#{PLACE}/Reset", 'ResetType@Redfish.AllowableValues' => %w[On ForceOff] } } }.freeze

  def test_a_user_of_redfish_who_may_only_read_is_a_fault
    assert_match(/\Athe user of its fencing device can read.*Operator role \(.*403/, redfish('403', ANNOUNCED).fault)
    assert_equal 1, @orders.size
  end

  def test_the_order_that_tells_changes_nothing_and_comes_once_a_day
    power = redfish('409', ANNOUNCED)
    3.times { assert_nil power.fault }
    assert_equal ['{"ResetType":"On"}'], @orders
  end

  def test_a_controller_that_announces_no_orders_gets_none
    assert_nil redfish('403').fault
    assert_empty @orders
  end

  def test_a_user_of_ipmi_who_may_only_read_is_a_fault
    power = Recovery::Power.of('ipmi' => '192.0.2.9')
    control = power.instance_variable_get(:@control)
    ended = Struct.new(:success?, :exitstatus)
    control.define_singleton_method(:run) do |command|
      next Command.new('Chassis Power is on', '', ended.new(true, 0)) if command.last == 'status'

      Command.new('', 'Set Chassis Power Control to Up/On failed: Insufficient privilege level', ended.new(false, 1))
    end
    assert_match(/\Athe user of its fencing device can read.*Insufficient privilege/, power.fault)
  end

  private

  # Answers with this code to each order.
  def redfish(code, more = {})
    orders = @orders = []
    control = Recovery::Redfish.new('redfish' => 'https://192.0.2.9')
    control.define_singleton_method(:connect) do |url, &block|
      http = Object.new
      http.define_singleton_method(:request) do |request, &read|
        post = request.method == 'POST'
        orders << request.body if post
        answer = Net::HTTPResponse::CODE_TO_OBJ.fetch(post ? code : '200').new('1.1', post ? code : '200', '')
        found = url.path == Recovery::Redfish::ROOT ? { 'Members' => [{ '@odata.id' => PLACE }] } : { **ON, **more }
        answer.define_singleton_method(:read_body) { |&part| part.call(JSON.generate(found)) }
        answer.define_singleton_method(:body=) { |text| define_singleton_method(:body) { text } }
        read.call(answer)
        answer
      end
      block.call(http)
    end
    Recovery::Power.new(control)
  end
end
