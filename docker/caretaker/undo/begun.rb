require_relative '../runtime/reality'

module Undo
  # Objects that are on their way back. A run that is killed leaves some without their members or rules, and the next one completes them. The
  # notes are in the template of cluster 0, where the next leader finds them too.
  class Begun
    ATTRIBUTE = 'COMING_BACK'.freeze

    def initialize(cloud)
      @cloud = cloud
    end

    def include?(kind, id)
      noted.include?("#{kind.name}/#{id}")
    end

    # The note stays if the block fails.
    def during(kind, id)
      change { |notes| notes | ["#{kind.name}/#{id}"] }
      yield
      change { |notes| notes - ["#{kind.name}/#{id}"] }
    end

    private

    def noted
      @noted ||= Reality.attribute(@cloud, ATTRIBUTE).split
    end

    # Somebody else may bring something back at the same time.
    def change
      @noted = nil
      @noted = yield(noted)
      @cloud.update('cluster', Reality::CLUSTER, ATTRIBUTE => @noted.join(' '))
    end
  end
end
