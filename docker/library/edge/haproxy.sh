# shellcheck shell=bash disable=SC2034
# HAProxy configuration shared by the gates and the TLS proxy.

load runtime/ports

# Where a daemon's gate listens for the TLS proxy.
readonly GATE_ADDRESS=127.0.0.2
# Per port. Further clients wait in the kernel's queue.
readonly GATE_CONNECTIONS=8192

# print_common_configuration THREADS [GLOBAL_LINE...]: its last section is `defaults`. An upgraded connection may be idle for a
# day, and TCP finds lost clients within two minutes. The exporter gets a datagram for each failed connection: metrics/refusals.rb.
print_common_configuration() {
  printf 'global\n  nbthread %s\n' "$1"
  printf '  %s\n' 'fd-hard-limit 65536' "${@:2}"
  cat <<CONFIGURATION
defaults
  log 127.0.0.1:$METRICS_PORT format raw local0
  log-format "%fp %ts"
  error-log-format "%fp %ts"
  option dontlog-normal
  option clitcpka
  clitcpka-idle 60s
  clitcpka-intvl 10s
  clitcpka-cnt 6
  timeout connect 5s
  timeout client 30s
  timeout tunnel 24h
CONFIGURATION
}
