# shellcheck shell=bash
# The gate: HAProxy in front of a daemon that listens on 127.0.0.1, so that clients without a login can't hold the daemon's
# connections or threads. The pod's own clients bypass it. README.md explains the lanes.

load edge/capacity edge/haproxy runtime/network runtime/waiting

# The roles whose clients must use TLS. Written by the prepare role.
readonly HIDDEN_ROLES=/run/one/hidden-roles
# The key and certificate by which hosts know OneGate: see onegate/identity.rb.
readonly ONEGATE_IDENTITY=/etc/one/onegate.pem
# Concurrency limits for requests with an unknown credential, and for those that are also too large to buffer.
readonly UNKNOWN_REQUESTS=48 LARGE_REQUESTS=4
# The queues of those lanes. The rest of GATE_CONNECTIONS stays free for known credentials.
readonly UNKNOWN_QUEUE=4096 LARGE_QUEUE=1024

# list_ipv4_addresses: `hostname -I` would omit those of the loopback interface, where load balancers put a virtual IP
list_ipv4_addresses() {
  awk '$1 == "|--" { address = $2 } $1 == "/32" && $3 == "LOCAL" { print address }' /proc/net/fib_trie
}

# list_gate_addresses PROTOCOL: IPv4's wildcard address would collide with the daemon's. OpenNebula serves IPv6 where the cluster's
# own API does, and gRPC always.
list_gate_addresses() {
  if grep -qsw "$ROLE" "$HIDDEN_ROLES"; then
    return 0
  fi
  # With hostNetwork, the name of a Debian or Ubuntu node resolves to 127.0.1.1.
  { echo 127.0.1.1 && list_ipv4_addresses; } | grep -vxF -e 127.0.0.1 -e "$GATE_ADDRESS" | sort -u
  if [[ $1 == grpc || ${KUBERNETES_SERVICE_HOST:-} == *:* ]] && has_ipv6; then
    echo ::
  fi
}

# print_loopback PORT: "localhost" may resolve to ::1, and the pod's own clients must not wait in a lane
print_loopback() {
  printf 'listen %s-loopback\n' "$1"
  printf '  %s\n' 'mode tcp' 'tcp-request content set-log-level silent' "bind ::1:$1" "server pod 127.0.0.1:$1"
}

# print_relay PORT LANE REQUESTS: oned exits if a connection is reset just after it was accepted, and HAProxy resets the connection of
# an aborted request. A Unix socket has no resets, so behind one it closes gracefully. The limit includes calls whose clients have left.
print_relay() {
  cat <<RELAY
listen $1-$2-relay
  mode tcp
  bind $TMPDIR/$2.sock
  tcp-request content set-log-level silent
  tcp-request inspect-delay 10s
  tcp-request content reject unless { req.len gt 0 }
  server pod 127.0.0.1:$1 maxconn $3
RELAY
}

# print_lane PORT PROTOCOL LANE REQUESTS [QUEUE]
print_lane() {
  echo "backend $1-$3"
  if [[ -n ${5:-} ]]; then
    echo "  http-request deny deny_status 503 if { queue ge $5 }"
  fi
  case $2 in
  xml-rpc) echo "  server pod $TMPDIR/$3.sock maxconn $4" && print_relay "$1" "$3" "$4" ;;
  grpc) echo "  server pod 127.0.0.1:$1 maxconn $4 proto h2" ;;
  *) echo "  server pod 127.0.0.1:$1 maxconn $4" ;;
  esac
}

# print_credential_rules CREDENTIAL SUCCESS: a credential is known once the daemon has accepted it from the same address. Until
# then, its first request goes ahead of the others. The tables have only hashes.
print_credential_rules() {
  cat <<RULES
  stick-table type binary len 32 size 20k expire 24h store gpt0
  http-request set-var(txn.secret) "$1"
  http-request set-var-fmt(txn.address) %ci
  http-request set-var(txn.credential) var(txn.secret),concat(@,txn.address),sha2 if { var(txn.secret),length gt 0 }
  http-request set-var(txn.known) var(txn.credential),table_gpt0
  acl known var(txn.known) -m int eq 1
  http-request set-var(txn.login) var(txn.secret),sha2,hex if !known { var(txn.secret),length gt 0 }
  http-request set-var(txn.repeated) bool(1) if { var(txn.login),table_conn_cur(logins) gt 0 }
  acl repeated var(txn.repeated) -m bool
  http-request track-sc1 var(txn.login) table logins unless repeated
  http-request lua.await_first_login logins if repeated
  http-request set-var(txn.known) var(txn.credential),table_gpt0 if repeated
  acl success $2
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

# print_caller_notes: likewise, the gate tells undo/callers.rb the address of each call that has changed or deleted an object
print_caller_notes() {
  cat <<'RULES'
  acl change req.body,bytes(0,256) -m reg <methodName>one\.(?!vm\.)[a-z]+\.(del|update|ch|rename|passwd|quota|add_ar|rm_ar)
  http-request set-var(txn.change) req.body,bytes(0,2048) if change
  http-response lua.note_caller if { var(txn.change) -m found } success
RULES
}

# print_instance_header: lets the path test tell this pod's OneGate from any other server
print_instance_header() {
  [[ $ROLE == onegate && -s /run/one/instance ]] || return 0
  echo '  http-request set-var(txn.path_test) bool(1) if { path /path-test }'
  # OneGate logs an error for an unknown path, except with a method for which it has no route.
  echo '  http-request set-method TRACE if { var(txn.path_test) -m bool }'
  echo "  http-response set-header X-Front-End-Instance $(</run/one/instance) if { var(txn.path_test) -m bool }"
}

# print_browser_rules: FireEdge doesn't know that a proxy has terminated TLS. Cookies ignore ports, so a browser would send one without
# `Secure` to any plain port. An Ingress or a Gateway may also route its plain listener to Sunstone.
print_browser_rules() {
  cat <<'RULES'
  acl encrypted fc_rcvd_proxy
  acl encrypted req.hdr(x-forwarded-proto) -i https
  acl encrypted req.hdr(origin) -m beg https://
  http-request set-var(txn.encrypted) bool(1) if encrypted
  http-response replace-header set-cookie (?i)^(?!.*;\s*secure\s*(?:;|$))(.*) "\1; Secure" if { var(txn.encrypted) -m bool }
RULES
  [[ ${OPENNEBULA_PUBLIC_SCHEME:-} == https ]] || return 0
  cat <<'RULES'
  acl unencrypted req.hdr(x-forwarded-proto) -i http ws
  http-request redirect scheme https if unencrypted METH_GET
  http-request return status 400 content-type text/plain string "Sunstone requires TLS. Use https:// instead of http://\n" if unencrypted
RULES
}

# print_onegate_port PORT ADDRESSES: hosts' relays use TLS, and guests that connect directly don't.
print_onegate_port() {
  local address
  printf 'listen %s-port\n' "$1"
  for address in $2; do echo "  bind $address:$1 v6only"; done
  cat <<PORT
  mode tcp
  maxconn $GATE_CONNECTIONS
  tcp-request inspect-delay 10s
  tcp-request content reject unless { req.len gt 0 }
  tcp-request content set-log-level silent
  use-server tls if { req.payload(0,1) -m bin 16 }
  server plain $TMPDIR/plain.sock send-proxy-v2
  server tls $TMPDIR/tls.sock send-proxy-v2 weight 0
PORT
}

# print_gate PORT PROTOCOL KNOWN_REQUESTS
print_gate() {
  local address addresses port=$1 protocol=$2 wire=
  if [[ $protocol == grpc ]]; then
    wire="proto h2"
  fi
  addresses=$(list_gate_addresses "$protocol")
  printf 'frontend %s\n  maxconn %s\n' "$port" "$GATE_CONNECTIONS"
  echo "  bind $GATE_ADDRESS:$port accept-proxy $wire"
  if [[ $ROLE == onegate ]]; then
    echo "  bind $TMPDIR/plain.sock accept-proxy"
    echo "  bind $TMPDIR/tls.sock accept-proxy ssl ssl-min-ver TLSv1.2 crt $ONEGATE_IDENTITY"
  else
    for address in $addresses; do echo "  bind $address:$port v6only $wire"; done
  fi
  # gRPC's own services, such as reflection, keep their streams open.
  echo '  acl stream path_beg /grpc.'
  echo '  http-request wait-for-body time 10s unless stream'
  # HAProxy has stopped waiting because the body is complete, or because its buffer of 16 KiB is full.
  printf '  http-request set-var(txn.head) %s\n' url,length 'req.hdrs,length,add(txn.head)'
  echo '  acl large req.body_len,add(txn.head) ge 13000'
  case $protocol in
  xml-rpc)
    echo '  http-response wait-for-body time 10s at-least 1024'
    echo '  acl rejected res.body,bytes(0,1024) -m reg <boolean>0</boolean></value>\s*<value><string>[^<]*</string></value>\s*<value><i4>256<'
    # The session is the first value.
    print_credential_rules "req.body,bytes(0,2048),regsub('(?s)^.*?<value>[[:space:]]*(<string>)?',''),field(1,<)" \
      'res.body,bytes(0,256) -m reg <params>\s*<param>\s*<value>\s*<array>\s*<data>\s*<value>\s*<boolean>1<'
    print_login_log
    print_caller_notes
    # oned closes its connections after each call. Clients of the TLS proxy keep theirs, and so need only one handshake.
    echo '  option http-server-close'
    echo '  http-response set-header Keep-Alive timeout=25'
    echo '  http-response set-header Connection close if !{ fc_rcvd_proxy } || !known !success'
    ;;
  grpc)
    # The session is the first field after the message's header. A failure has its status among the headers.
    print_credential_rules 'req.body,bytes(5),protobuf(1)' 'res.hdr_cnt(grpc-status) eq 0'
    echo '  acl rejected res.hdr_val(grpc-status) eq 16'
    print_login_log
    ;;
  rest)
    echo '  option forwardfor if-none'
    echo '  http-request set-var-fmt(txn.headers) %[req.fhdr(authorization)]%[req.fhdr(x-onegate-token)]'
    print_credential_rules 'var(txn.headers)' 'status 200:299'
    echo '  http-request set-var(txn.rejection) int(401) if { req.fhdr_cnt(authorization) gt 0 }'
    echo '  acl rejected status,sub(txn.rejection) eq 0'
    print_instance_header
    # Guests take any response for a success, and retry only if the connection closes without one.
    printf '  errorfile %s /dev/null\n' 408 500 502 503 504
    ;;
  # Node.js needs no thread for a request, and fireedge/strangers.js limits the bodies. Only logins wait for oned.
  web)
    print_browser_rules
    echo '  acl known path_reg -i ^(?!/fireedge/api/auth)'
    echo '  http-request set-var(txn.rejection) int(401) unless known'
    echo '  acl rejected status,sub(txn.rejection) eq 0'
    ;;
  esac
  echo '  http-response deny deny_status 503 if rejected { lua.is_login_overloaded -m bool }'
  printf '  use_backend %s\n' "$port-known if known" "$port-large if large || stream" "$port-unknown"
  print_lane "$port" "$protocol" known "$3"
  print_lane "$port" "$protocol" unknown "$UNKNOWN_REQUESTS" "$UNKNOWN_QUEUE"
  print_lane "$port" "$protocol" large "$LARGE_REQUESTS" "$LARGE_QUEUE"
  if [[ $ROLE == onegate ]]; then
    print_onegate_port "$port" "$addresses"
  fi
  if [[ $addresses == *:: ]]; then
    print_loopback "$port"
  fi
}

# print_gate_configuration PORT/PROTOCOL/KNOWN_REQUESTS...: a call may take an hour. Few clients retry, so the queue outlasts their timeouts.
print_gate_configuration() {
  local each port protocol known
  print_common_configuration 1 "lua-load $LIBRARY/edge/logins.lua" "lua-load $LIBRARY/edge/callers.lua"
  cat <<CONFIGURATION
  mode http
  timeout http-request 10s
  timeout http-keep-alive 30s
  timeout queue 10m
  timeout connect 1m
  timeout server 1h
  retries 0
  option tcp-smart-accept
  option tcp-smart-connect
backend logins
  stick-table type string len 64 size 20k expire 1s store conn_cur
CONFIGURATION
  for each; do
    IFS=/ read -r port protocol known <<<"$each"
    print_gate "$port" "$protocol" "$known"
  done
}

# supervise_gate PORT/PROTOCOL/KNOWN_REQUESTS...: never returns. With hostNetwork, addresses come and go, such as a virtual IP.
supervise_gate() {
  local addresses previous='' proxy='' next file=$TMPDIR/gate.cfg
  # Clients retry a refused connection, and scripts wait for an open port.
  until { : <>"/dev/tcp/127.0.0.1/${1%%/*}"; } 2>/dev/null; do pause 0.1; done
  while true; do
    addresses=$(list_ipv4_addresses)
    if [[ -n $proxy ]] && ! kill -0 "$proxy" 2>/dev/null; then
      proxy=
    fi
    if [[ -z $proxy || $addresses != "$previous" ]]; then
      print_gate_configuration "$@" >"$file"
      # The old process drains its connections once the new one listens.
      /usr/sbin/haproxy -db -f "$file" ${proxy:+-sf "$proxy"} &
      next=$!
      pause 1
      if kill -0 "$next" 2>/dev/null; then
        proxy=$next previous=$addresses
      else
        say "HAProxy failed to listen on port ${1%%/*}, for the reason above. Retrying"
      fi
    fi
    pause 2
  done
}

# supervise_oned_gate: MAX_CONN doesn't limit oned's gRPC server, so it can only raise the limit of that gate
supervise_oned_gate() {
  local calls ports
  calls=$(count_client_calls /etc/one/oned.conf)
  ports=("$ONED_PORT/xml-rpc/$calls")
  if grep -q '^ *GRPC_PORT' /etc/one/oned.conf; then
    ports+=("2634/grpc/$((calls > DEFAULT_CALLS ? calls : DEFAULT_CALLS))")
  fi
  supervise_gate "${ports[@]}"
}

# is_gate_open PORT: reads /proc, where GATE_ADDRESS is byte-reversed. A test connection would queue behind unauthenticated clients.
is_gate_open() {
  local port
  printf -v port %04X "$1"
  grep -q "^ *[0-9]*: 0200007F:$port 00000000:0000 0A " /proc/net/tcp
}
