require_relative '../runtime/reality'

module Recovery
  # Records in cluster 0, which no host's report can change, that VM failover maintains its host attributes in this cloud.
  # The record outlasts a leader change and a restart of the recovery pod.
  module Marker
    ATTRIBUTE = 'RECOVERY_STARTED'.freeze

    # @param cloud [Cloud]
    # @return [Boolean]
    def self.set?(cloud)
      !Reality.attribute(cloud, ATTRIBUTE).empty?
    end

    # @param cloud [Cloud]
    def self.set(cloud)
      cloud.update('cluster', Reality::CLUSTER, ATTRIBUTE => 'YES') unless set?(cloud)
    end
  end
end
