# shellcheck shell=bash
# Ports that several roles use; Ruby reads them here too (raft/status.rb).
# shellcheck disable=SC2034

readonly ONED_PORT=2633
# The exporter, which also counts refusals on this UDP port of the loopback.
readonly METRICS_PORT=9925
# Port in the endpoints of the zone's servers, with several replicas: raft/relay.rb on the loopback, and raft/plaintext_port.rb.
readonly RAFT_PORT=2635
# Port at which the other pods call this pod's oned: raft/tls_server.rb.
readonly RAFT_TLS_PORT=2636
