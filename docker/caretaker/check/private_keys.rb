require_relative 'finding'
require_relative 'hypervisors'

module Check
  # Hosts that have a private key with which the front-end lets oneadmin in, as after a migration from packages.
  class PrivateKeys
    AUTHORIZED = '/var/lib/one/.ssh/authorized_keys{,2}'.freeze

    # @param answers [Hash{String => Answer}] by host name
    def initialize(answers)
      @answers = answers.except(Hypervisors::FRONT_END)
    end

    # @return [Array<Finding>]
    def findings
      authorized = Dir.glob(AUTHORIZED).flat_map { |file| File.readlines(file).grep_v(/\A\s*#/).flat_map(&:split) }
      @answers.select { |_, answer| answer.keys.intersect?(authorized) }.keys.map do |host|
        Finding.new(kind: 'private-key', object: host, hosts: [host],
                    sentence: "Host #{host} has a private SSH key that opens the front-end, so root there controls the cloud.",
                    advice: 'Delete it from ~oneadmin/.ssh on the host. Then rotate the SSH key, and clean up ~/.ssh/authorized_keys2 in the pod.')
      end
    end
  end
end
