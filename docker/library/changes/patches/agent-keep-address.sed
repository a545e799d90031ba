# An agent that can't resolve the monitoring address exits, which puts its host into ERROR and the host's VMs into UNKNOWN.
s/^( *)addr = Socket\.getaddrinfo\(server, port\)\[0\]$/\1require_relative 'sender'\
\1addr = Monitoring::Sender.resolve(server, port)/
