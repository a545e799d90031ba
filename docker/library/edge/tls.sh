# shellcheck shell=bash
# Configures the TLS proxy, which forwards raw TCP to the daemons' gates.

load edge/haproxy runtime/network

readonly PLAINTEXT_ADVICE='This port requires TLS. Use https:// instead of http://'

# print_plaintext_backends: only Sunstone's pages are redirected. An API client that followed would keep sending its password in clear.
print_plaintext_backends() {
  cat <<BACKENDS
backend plaintext
  mode http
  timeout http-request 10s
  http-request redirect scheme https if METH_GET { dst_port 12616 }
  http-request return status 200 hdr content-type application/grpc hdr grpc-status 9 hdr grpc-message "This port requires TLS" if { path_beg /one. }
  http-request return status 400 content-type text/plain string "$PLAINTEXT_ADVICE\n"
  # XML-RPC clients show only the status line.
  http-after-response set-status 400 reason "$PLAINTEXT_ADVICE" if { status 400 }
BACKENDS
}

# print_port CERTIFICATE FROM TO PROTOCOL: HAProxy can't answer HTTP on a TLS socket, so a frontend first looks at the record type.
# It waits for the whole hello, because passing a client on takes a second connection. The PROXY protocol carries the client's
# address to the gate.
print_port() {
  local socket=$TMPDIR/$2.sock fallback=plaintext
  # A running guest keeps the OneGate URL with which it has booted.
  if [[ $3 == 5030 ]]; then
    fallback=$2-gate
  fi
  printf 'frontend %s\n  bind 0.0.0.0:%s\n' "$2" "$2"
  if has_ipv6; then
    echo "  bind :::$2 v6only"
  fi
  cat <<PORT
  tcp-request inspect-delay 30s
  tcp-request content reject unless { req.len gt 0 }
  tcp-request content reject if { req.payload(0,1) -m bin 16 } !{ req.ssl_hello_type 1 }
  tcp-request content set-log-level silent
  use_backend $2-handshake if { req.payload(0,1) -m bin 16 }
  default_backend $fallback
backend $2-handshake
  server tls $socket send-proxy-v2
frontend $2-tls
  bind $socket accept-proxy ssl crt $1 alpn $4
  default_backend $2-gate
backend $2-gate
  server pod $GATE_ADDRESS:$3 send-proxy-v2
PORT
}

# print_tls_configuration CERTIFICATE SOCKET PORT=PORT[/PROTOCOL]...: maps listening ports to backend ports. PROTOCOL "h2" is advertised
# with ALPN. The handshake times out after 30 s, and then the gate's limits apply.
print_tls_configuration() {
  local certificate=$1 socket=$2 pair to protocol processors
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
    to=${pair#*=} protocol=http/1.1
    if [[ $to == */h2 ]]; then
      protocol=h2
    fi
    print_port "$certificate" "${pair%%=*}" "${to%%/*}" "$protocol"
  done
  print_plaintext_backends
}
