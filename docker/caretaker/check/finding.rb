module Check
  # A disagreement, in a sentence with what to do. `object` tells it from others of its kind where the machine doesn't, `involved` are all
  # machines in danger, and `place` is what a repair needs to know.
  Finding = Struct.new(:kind, :object, :machine, :involved, :hosts, :sentence, :advice, :repair, :bytes, :place, keyword_init: true) do
    def id
      [kind, object || machine&.id].compact.join('-')
    end

    def severity
      Finding::KINDS.fetch(kind)
    end

    def danger?
      severity == 'danger'
    end

    # All that are in danger.
    def machines
      involved || [machine].compact
    end

    def to_h
      { id: id, severity: severity, kind: kind, machine: machine && { id: machine.id, name: machine.name }, hosts: hosts.sort, sentence: sentence,
        advice: advice, repair: repair || [], bytes: bytes }
    end

    # The gravest first.
    def <=>(other)
      rank <=> other.rank
    end

    def rank
      [Finding::SEVERITIES.index(severity), Finding::KINDS.keys.index(kind), (object || machine&.id).to_s.rjust(12, '0')]
    end
  end

  # In "danger", the next ordinary step destroys data. "lost" is what OpenNebula doesn't know.
  Finding::SEVERITIES = %w[danger wrong lost waste].freeze
  Finding::KINDS = {
    'running-twice' => 'danger', 'one-disk-twice' => 'danger', 'running-elsewhere' => 'danger', 'another-machine' => 'danger',
    'lost-by-libvirt' => 'danger', 'deleted-disk' => 'danger', 'unmerged-overlay' => 'danger', 'disk-elsewhere' => 'danger',
    'other-datastore' => 'danger', 'older-next-time' => 'danger', 'two-copies' => 'danger', 'missing-base' => 'danger', 'missing-disk' => 'danger', 'image-twice' => 'danger',
    'invalid-deploy-id' => 'danger', 'private-key' => 'wrong', 'open-consoles' => 'wrong', 'open-networks' => 'wrong',
    'broken-path' => 'wrong', 'host-attributes' => 'wrong', 'stale-proxy' => 'wrong', 'stale-onegate-url' => 'wrong', 'duplicate-host' => 'wrong',
    'halted' => 'wrong', 'other-storage' => 'wrong', 'running-though-off' => 'wrong', 'not-running' => 'wrong', 'missing-snapshot' => 'wrong', 'address-twice' => 'wrong', 'free-address' => 'wrong',
    'foreign-file' => 'wrong', 'missing-image' => 'wrong', 'free-image' => 'wrong', 'used-image' => 'wrong', 'interrupted' => 'wrong', 'placement-stopped' => 'wrong',
    'refused-attribute' => 'wrong', 'left-off' => 'lost', 'unknown-machine' => 'lost', 'unknown-disks' => 'lost', 'unknown-volumes' => 'lost', 'former-writes' => 'lost',
    'unused-disks' => 'waste', 'unused-volumes' => 'waste', 'unused-address' => 'waste'
  }.freeze
end
