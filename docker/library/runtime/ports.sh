# shellcheck shell=bash
# Ports shared by several roles. raft/status.rb also parses this file.
# shellcheck disable=SC2034

readonly ONED_PORT=2633
# The exporter, which also counts rejected connections on this loopback UDP port.
readonly METRICS_PORT=9925
# The port in the zone's server endpoints: see raft/relay.rb and raft/plaintext_port.rb.
readonly RAFT_PORT=2635
# The port for calls between replicas: see raft/tls_server.rb.
readonly RAFT_TLS_PORT=2636
