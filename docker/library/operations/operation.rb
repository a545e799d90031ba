require_relative '../runtime/cloud'

module Operations
  # What to do about an operation: steps to run, or else advice for the operator. `postponed` is true if the obstacle can end by itself.
  Decision = Struct.new(:steps, :advice, :postponed) do
    def manual? = steps.empty? && !postponed
  end

  # An object in a transient state that no driver is working on. Subclasses define `KIND`, `RESOURCE`, `state` and `decide`, and one method per step.
  class Operation
    ONE = 'npx opennebula-kubernetes one'.freeze
    MESSAGE = 'A restart of the front-end, or a database failure, interrupted this operation. Try it again.'.freeze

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

    # @return [Integer] the latest time that oned has recorded for the object, in seconds since 1970. The operation began then or later.
    def changed_at = read('REGTIME').to_i

    # Returns true if the operation began at `changed_at`.
    def dated? = false

    # @return [Decision] for an operation that may still be in one of oned's queues
    def decide_without_proof
      advise('No driver is working on it, but a slow oned or database may still continue it. If they respond normally and the state stays, ' \
             "delete the pod #{ENV.fetch('OPENNEBULA_POD', 'of the leader')} with `kubectl delete pod`, so that the next oned settles it.")
    end

    # @return [Array<String>] the hosts on which the interrupted work may still run
    def hosts = []

    # @return [Operation] the same object as oned shows it now
    def reload = self.class.new(@cloud, @cloud.show(self.class::RESOURCE, id))

    private

    def read(path) = @element.at_xpath(path)&.text.to_s
    def plan(*steps) = Decision.new(steps, nil)
    def advise(text) = Decision.new([], text)
    def postpone(text) = Decision.new([], text, true)
    def format_command(words) = "`#{ONE} #{words}`"
  end
end
