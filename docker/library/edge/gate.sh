# shellcheck shell=bash
# The gate: HAProxy in front of a daemon that listens on 127.0.0.1, so that clients without a login can't hold the daemon's
# connections or threads. The pod's own clients bypass it. README.md explains the lanes.

load edge/haproxy runtime/waiting

# The roles whose clients must use TLS, as the role prepare has written them.
readonly HIDDEN_ROLES=/run/one/hidden-roles
# Requests in progress at a daemon: with an unknown credential, and with a body that HAProxy can't buffer as well.
readonly UNKNOWN_REQUESTS=48 LARGE_REQUESTS=4

# list_gate_addresses PROTOCOL: a wildcard address would collide with the daemon's. OpenNebula serves IPv6 where the cluster's own
# API does, and gRPC always.
list_gate_addresses() {
  local address addresses
  echo "$GATE_ADDRESS"
  ! grep -qsw "$ROLE" "$HIDDEN_ROLES" || return 0
  addresses=$(hostname -I)
  for address in $addresses; do
    [[ $address == *:* && $1 != grpc && ${KUBERNETES_SERVICE_HOST:-} != *:* ]] || echo "$address"
  done | sort -u
}

# print_relay PORT REQUESTS: oned exits if a connection is reset just after it was accepted, and HAProxy resets the connection of an
# aborted request. A Unix socket has no resets, so behind one it closes gracefully. The limit includes calls whose clients have left.
print_relay() {
  cat <<RELAY
listen $1-relay
  mode tcp
  bind $TMPDIR/relay.sock
  tcp-request content set-log-level silent
  tcp-request inspect-delay 10s
  tcp-request content reject unless { req.len gt 0 }
  server pod 127.0.0.1:$1 maxconn $2
RELAY
}

# print_credential_rules CREDENTIAL SUCCESS [BODY_BYTES]: a credential is known once the daemon has accepted it from the same
# address. The table has only a hash.
print_credential_rules() {
  cat <<RULES
  stick-table type binary len 32 size 20k expire 24h store gpt0
  http-request set-var(txn.secret) "$1"
  http-request set-var-fmt(txn.address) %ci
  http-request set-var(txn.credential) var(txn.secret),concat(@,txn.address),sha2 if { var(txn.secret),length gt 0 }
  http-request set-var(txn.known) var(txn.credential),table_gpt0
  acl known var(txn.known) -m int eq 1
  acl success $2
  ${3:+http-response wait-for-body time 10s at-least $3 unless known}
  http-response track-sc0 var(txn.credential) if !known success
  http-response sc-set-gpt0(0) 1 if !known success
RULES
}

# print_login_log: oned sees only the gate's address, so the gate logs each credential that becomes known
print_login_log() {
  cat <<RULES
  log stdout format raw local0 notice
  no option dontlog-normal
  log-format "%fp %ts %ci logged in as %[var(txn.secret),field(1,:),bytes(0,128),json]"
  http-response set-log-level silent
  http-response set-log-level notice if !known success
RULES
}

# print_gate PORT PROTOCOL KNOWN_REQUESTS
print_gate() {
  local address addresses lane port=$1 protocol=$2 server=127.0.0.1:$1 wire=
  [[ $protocol != grpc ]] || wire="proto h2"
  addresses=$(list_gate_addresses "$protocol")
  printf 'frontend %s\n  maxconn %s\n' "$port" "$GATE_CONNECTIONS"
  for address in $addresses; do echo "  bind $address:$port $wire"; done
  # gRPC's own services, such as reflection, keep their streams open.
  echo '  acl stream path_beg /grpc.'
  echo '  http-request wait-for-body time 10s unless stream'
  # HAProxy has stopped waiting because the body is complete, or because its buffer of 16 KiB is full.
  printf '  http-request set-var(txn.head) %s\n' url,length 'req.hdrs,length,add(txn.head)'
  echo '  acl large req.body_len,add(txn.head) ge 13000'
  case $protocol in
  xml-rpc)
    server=$TMPDIR/relay.sock
    # The session is the first value.
    print_credential_rules "req.body,bytes(0,2048),regsub('(?s)^.*?<value>[[:space:]]*(<string>)?',''),field(1,<)" \
      'res.body,bytes(0,256) -m reg <params>\s*<param>\s*<value>\s*<array>\s*<data>\s*<value>\s*<boolean>1<' 256
    print_login_log
    # oned closes its connections after each call. Clients of the TLS proxy keep theirs, and so need only one handshake.
    echo '  option http-server-close'
    echo '  http-response set-header Keep-Alive timeout=25'
    echo "  http-response set-header Connection close if !{ dst $GATE_ADDRESS } || !known !success"
    ;;
  grpc)
    # The session is the first field after the message's header. A failure has its status among the headers.
    print_credential_rules 'req.body,bytes(5),protobuf(1)' 'res.hdr_cnt(grpc-status) eq 0'
    print_login_log
    ;;
  rest)
    echo '  option forwardfor if-none'
    echo '  http-request set-var-fmt(txn.headers) %[req.fhdr(authorization)]%[req.fhdr(x-onegate-token)]'
    print_credential_rules 'var(txn.headers)' 'status 200:299'
    ;;
  # Node.js needs no thread for a request, and fireedge/strangers.js limits the bodies. Only logins wait for oned.
  web) echo '  acl known path_reg -i ^(?!/fireedge/api/auth)' ;;
  esac
  printf '  use_backend %s\n' "$port-known if known" "$port-large if large || stream" "$port-unknown"
  for lane in "known $3" "unknown $UNKNOWN_REQUESTS" "large $LARGE_REQUESTS"; do
    printf 'backend %s\n  server pod %s maxconn %s %s\n' "$port-${lane% *}" "$server" "${lane#* }" "$wire"
  done
  [[ $protocol != xml-rpc ]] || print_relay "$port" $(($3 + UNKNOWN_REQUESTS + LARGE_REQUESTS))
}

# print_gate_configuration PORT/PROTOCOL/KNOWN_REQUESTS...: a call may take an hour
print_gate_configuration() {
  local each port protocol known
  print_common_configuration 1
  cat <<CONFIGURATION
  mode http
  timeout http-request 10s
  timeout http-keep-alive 30s
  timeout queue 20s
  timeout server 1h
  retries 0
  option tcp-smart-accept
  option tcp-smart-connect
CONFIGURATION
  for each; do
    IFS=/ read -r port protocol known <<<"$each"
    print_gate "$port" "$protocol" "$known"
  done
}

# keep_gate PORT/PROTOCOL/KNOWN_REQUESTS...: never returns. With hostNetwork, addresses come and go, such as a virtual IP.
keep_gate() {
  local addresses former='' proxy='' next file=$TMPDIR/gate.cfg
  while true; do
    addresses=$(hostname -I)
    [[ -z $proxy ]] || kill -0 "$proxy" 2>/dev/null || proxy=
    if [[ -z $proxy || $addresses != "$former" ]]; then
      print_gate_configuration "$@" >"$file"
      # The former process finishes its connections once the new one listens.
      /usr/sbin/haproxy -db -f "$file" ${proxy:+-sf "$proxy"} &
      next=$!
      pause 1
      if kill -0 "$next" 2>/dev/null; then
        proxy=$next former=$addresses
      else
        say "HAProxy failed to listen on port ${1%%/*}, for the reason above. Retrying"
      fi
    fi
    pause 2
  done
}

# keep_oned_gate: clients with a known credential get a quarter of oned's connections
keep_oned_gate() {
  local connections ports
  connections=$(sed -En 's/^\s*MAX_CONN\s*=\s*"?([0-9]+).*/\1/p' /etc/one/oned.conf)
  connections=$((${connections:-0} / 4 > 8 ? ${connections:-0} / 4 : 8))
  ports=("$ONED_PORT/xml-rpc/$connections")
  ! grep -q '^ *GRPC_PORT' /etc/one/oned.conf || ports+=("2634/grpc/$connections")
  keep_gate "${ports[@]}"
}

# is_gate_open PORT: reads the kernel's table, in which GATE_ADDRESS is reversed. A connection would wait behind those of strangers.
is_gate_open() {
  local port
  printf -v port %04X "$1"
  grep -q "^ *[0-9]*: 0200007F:$port 00000000:0000 0A " /proc/net/tcp
}
