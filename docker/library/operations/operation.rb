require_relative '../runtime/cloud'

module Operations
  # What to do about an operation: steps to run, or else advice for the operator.
  Decision = Struct.new(:steps, :advice)

  # An object in a transient state that no driver is working on. Subclasses define `KIND`, `RESOURCE`, `state` and `decide`, and one method per step.
  class Operation
    ONE = 'npx opennebula-kubernetes one'.freeze
    MESSAGE = 'A restart of the front-end interrupted this operation. Try it again.'.freeze

    attr_reader :id

    # @param cloud [Cloud]
    # @param element [Nokogiri::XML::Element] the object's XML
    def initialize(cloud, element)
      @cloud = cloud
      @element = element
      @id = Integer(read('ID'))
    end

    def to_s = "#{self.class::KIND} #{id}"

    # @return [String] the kind in reports and metrics
    def kind = self.class::KIND.downcase

    # @return [Array] a value that changes when the operation advances or ends
    def key = [to_s, state]

    # Returns true if no driver is working on this operation.
    # @param activity [Activity]
    def idle?(activity) = activity.idle?(self.class::KIND, id)

    # @return [Array<String>] the hosts on which the interrupted work may still run
    def hosts = []

    # @return [Operation] the same object as oned shows it now
    def reload = self.class.new(@cloud, @cloud.show(self.class::RESOURCE, id))

    private

    def read(path) = @element.at_xpath(path)&.text.to_s
    def plan(*steps) = Decision.new(steps, nil)
    def advise(text) = Decision.new([], text)
    def format_command(words) = "`#{ONE} #{words}`"
  end
end
