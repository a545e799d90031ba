# shellcheck shell=bash
# Configures the TLS proxy, which forwards raw TCP to the daemons' gates.

load edge/haproxy runtime/network

get_wildcard_bind() {
  if has_ipv6; then
    echo ":::$1 v4v6"
  else
    echo "0.0.0.0:$1"
  fi
}

# print_tls_configuration CERTIFICATE SOCKET PORT=PORT[/PROTOCOL]...: maps listening ports to backend ports. PROTOCOL "h2" is advertised
# with ALPN. The handshake times out after 30 s, and then the gate's limits apply.
print_tls_configuration() {
  local certificate=$1 socket=$2 pair from to addresses protocol processors
  shift 2
  # By default, HAProxy starts a thread per node CPU, and each uses memory.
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
    if [[ $to == */h2 ]]; then
      protocol=h2
    fi
    addresses=$(get_wildcard_bind "$from")
    printf 'listen %s\n  bind %s ssl crt %s alpn %s\n  server pod %s:%s\n' \
      "$from" "$addresses" "$certificate" "$protocol" "$GATE_ADDRESS" "${to%%/*}"
  done
}
