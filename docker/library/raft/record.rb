require_relative '../runtime/kubernetes'

module Raft
  # What the ConfigMap of a zone said when it was read. As with a Hash, `update` changes it: there first, and then here.
  class Record
    # The block changes the ConfigMap, and gives what it says then, or nil if there is none.
    def initialize(data, &write)
      @data, @write = data, write
    end

    def [](name)
      @data[name]
    end

    def values_at(*names)
      @data.values_at(*names)
    end

    # Nil removes a name. This returns when the ConfigMap has the change.
    def update(changes)
      @data = @write.call(changes) || raise(Kubernetes::Refused, "the zone's ConfigMap no longer exists: failed to store #{changes.keys.join(' and ')}")
      self
    end
  end
end
