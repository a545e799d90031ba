# All VMs of a host share a report, into which the probes copy what a guest agent answers, at any length. The limit for a command's output
# is above the monitoring proxy's, which marks the output as truncated.
/mon_s << .*k\.upcase/s/@vm\[k\.to_sym\]/&.to_s[0, 16_384]/
/^ *def self\.vm_to_exec\(vm_id, pid, status, rc, out, err\)$/a\
        rc = rc.b[/\\A-?\\d{1,10}/]\
        out, err = [out, err].map { |text| text.b[0, 300_000][%r{\\A[A-Za-z0-9+/]*={0,2}}] }
