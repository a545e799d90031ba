# shellcheck shell=bash
# The configuration of the TLS proxy. It passes bytes on to the daemons' gates, and knows no protocol.

load edge/haproxy runtime/network

# all_addresses PORT: with IPv6 if the pod has it
all_addresses() {
  if has_ipv6; then echo ":::$1 v4v6"; else echo "0.0.0.0:$1"; fi
}

# haproxy_configuration CERTIFICATE SOCKET PORT=PORT[/PROTOCOL]...: from which port to which; the protocol "h2" is announced.
# The handshake must end within 30 seconds, and then the gate's limits apply.
haproxy_configuration() {
  local certificate=$1 socket=$2 pair from to addresses protocol processors
  shift 2
  # HAProxy would start a thread for each processor of the node, and each needs memory.
  processors=$(nproc)
  print_common_configuration $((processors < 4 ? processors : 4)) \
    'hard-stop-after 10s' \
    "stats socket $socket mode 600 level admin" \
    ssl-load-extra-del-ext \
    'ssl-default-bind-options ssl-min-ver TLSv1.2 no-tls-tickets' \
    'ssl-default-bind-ciphers ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305' \
    'ssl-default-bind-ciphersuites TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256'
  printf '  %s\n' 'mode tcp' "maxconn $GATE_CONNECTIONS" 'timeout server 30s' 'timeout client-fin 30s' 'timeout server-fin 30s'
  for pair in "$@"; do
    from=${pair%%=*} to=${pair#*=} protocol=http/1.1
    [[ $to != */h2 ]] || protocol=h2
    addresses=$(all_addresses "$from")
    printf 'listen %s\n  bind %s ssl crt %s alpn %s\n  server pod %s:%s\n' \
      "$from" "$addresses" "$certificate" "$protocol" "$GATE_ADDRESS" "${to%%/*}"
  done
}
