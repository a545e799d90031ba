require_relative 'support'
Image.load('drivers/pipeline')

class PipelineTest < Minitest::Test
  # Each stage adds its name to the message, and `admit` refuses VM 13.
  class Driver
    prepend Drivers::Pipeline

    attr_reader :sent

    def initialize(_directory, action)
      @actions = { INIT: { method: -> {} }, DEPLOY: { method: action } }
    end

    def start_driver = self
    def send_message(*message) = @sent = message
    def deploy(id) = @actions[:DEPLOY][:method].call(id, 'oned')
    def track(_name, _id, message) = yield("#{message} track")
    def admit(_name, id, message) = id == 13 ? :refused : yield("#{message} admit")
    def confine(_name, _id, message) = yield("#{message} confine")
  end

  def test_an_action_passes_the_stages_in_order_until_one_refuses
    driver = Driver.new('vmm/kvm', ->(_id, message) { message }).start_driver
    assert_equal ['oned track admit confine', :refused], ([7, 13].map { |id| driver.deploy(id) })
  end

  def test_an_action_of_another_form_stops_the_driver
    driver = Driver.new('tm/', ->(_id, *messages) { messages })
    assert_raises(SystemExit) { driver.start_driver }
    assert_match(/INIT FAILURE - The action DEPLOY of the tm driver/, driver.sent.join(' '))
  end
end
