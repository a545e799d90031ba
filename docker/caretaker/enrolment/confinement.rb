module Enrolment
  # Reads from a host's output whether AppArmor isolates its VMs from each other.
  module Confinement
    # Shell code that runs on the host as oneadmin, and prints the line that find_gap parses.
    PROBE = <<~SHELL.chomp.freeze
      #{File.read(File.join(__dir__, 'confinement-probe'))}
      describe_confinement_gap | sed 's/^/confinement gap: /'
    SHELL

    # Returns why VMs on the host can open each other's disks, or nil.
    def self.find_gap(output)
      output[/^confinement gap: ([ -~]{1,900})/, 1]
    end
  end
end
