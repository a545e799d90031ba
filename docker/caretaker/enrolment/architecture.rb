require 'etc'

module Enrolment
  # Compares a host's CPU architecture with the image's. Hosts get the front-end's drivers, which include its restic binary.
  module Architecture
    # Shell code that runs on the host, and prints the line that `find_mismatch` parses.
    PROBE = 'echo "architecture: $(uname -m)"'.freeze

    # Returns what doesn't work on a host with this output, or nil.
    def self.find_mismatch(output, own = Etc.uname[:machine])
      other = output[/^architecture: (\w{1,20})$/, 1]
      return if other.nil? || other == own

      "is #{other}, but the front-end's image is #{own}, so the restic binary that it gets for VM backups can't run. " \
        "Run the front-end on #{other} nodes, with image.build.platform or scheduling.nodeSelector"
    end
  end
end
