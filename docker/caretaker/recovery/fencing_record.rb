require_relative '../runtime/cloud'
require_relative '../runtime/reality'

module Recovery
  # A map from host names to strings in an attribute of cluster 0. It is in OpenNebula's database, so it survives a restart
  # of the recovery pod and a leader change. A host attribute wouldn't do: hosts can set those through their monitoring data.
  class FencingRecord
    # @param cloud [Cloud]
    # @param attribute [String]
    def initialize(cloud, attribute)
      @cloud = cloud
      @attribute = attribute
      @stored = nil
    end

    # @return [Hash{String => String}]
    def load
      text = Reality.attribute(@cloud, @attribute)
      # OpenNebula allows neither separator in a name.
      @stored = text.scan(/([^:;]+):([^:;]+)/).to_h
    end

    # @param entries [Hash{String => String}]
    def stored?(entries)
      entries == @stored
    end

    # Stores the block's result. Another thread may store a newer one meanwhile, so the block is called again afterwards.
    def save
      loop do
        entries = yield
        @stored = nil
        @cloud.update('cluster', Reality::CLUSTER, @attribute => entries.map { |pair| pair.join(':') }.join(';'))
        @stored = entries
        return if yield == entries
      end
    end
  end
end
