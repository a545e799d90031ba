# Starting or stopping a VM with a vGPU sends SIGUSR1 to the monitoring agent, which installs its handler only after the first report.
# Until then, the signal would kill it. The agent inherits that the signal is ignored.
/^STDIN=(`cat -`|\$\(cat -\))$/a\
trap '' USR1
