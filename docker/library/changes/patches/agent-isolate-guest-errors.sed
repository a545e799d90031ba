# An unexpected answer of one guest agent ends the probe for all VMs of the host, and with it the start of the monitoring agent. The VM's
# metrics report the error instead, and the result of its command is requested again in the next period.
s/^( *)ga_stats$/\1begin\
    &\
\1rescue StandardError => e\
\1    KVM::QEMU_GA[:commands].each_key { |key| @vm[key] = "invalid answer of the guest agent: #{e.class}" }\
\1end/
s/^( *)status_hash = guest_exec_status\(.*\)$/\1begin\
    &\
\1rescue StandardError => e\
\1    warn "can't read the command result of VM #{vm[:id]}: #{e.message}"\
\1    next\
\1end/
