module Enrolment
  # Reads from a host's output whether AppArmor isolates its VMs from each other.
  module Confinement
    # Shell code that runs on the host as oneadmin, and prints the lines that the methods of this module parse.
    PROBE = <<~SHELL.chomp.freeze
      #{File.read(File.join(__dir__, 'confinement-probe'))}
      describe_confinement_gap | sed 's/^/confinement gap: /'
      ! needs_apparmor_setup || echo 'confinement setup needed'
    SHELL

    # Returns why VMs on the host can open each other's disks, or nil.
    def self.find_gap(output)
      output[/^confinement gap: ([ -~]{1,900})/, 1]
    end

    # True if the host setup script would restore the confinement that an earlier version of that script disabled.
    def self.setup_needed?(output)
      output.match?(/^confinement setup needed$/)
    end
  end
end
