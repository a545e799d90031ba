# shellcheck shell=bash
# TLS to the database server. It is required, and the server's certificate is verified, whenever the pod has a CA for the server.

load identity/credentials

readonly DATABASE_CA=${OPENNEBULA_DB_CA:-/etc/opennebula/database-ca/ca.crt}
# A copy of the CA and the clients' options, for all containers of the pod. mysql/tls.h and the launcher read them.
readonly SHARED_TLS=/run/one/mysql

has_database_ca() {
  [[ -n ${OPENNEBULA_DB_CA:-} || -e $DATABASE_CA ]]
}

# print_tls_options CA: lines for the [client] section. Without a CA, the clients use TLS if the server has it, and verify no
# certificate; in Debian 13 they would insist on both.
print_tls_options() {
  if has_database_ca; then
    printf 'ssl-ca=%s\nssl-verify-server-cert\n' "$1"
  else
    echo loose-skip-ssl-verify-server-cert
  fi
}

share_database_ca() {
  rm -rf "$SHARED_TLS"
  has_database_ca || return 0
  mkdir -p "$SHARED_TLS"
  read_secret "$DATABASE_CA" >"$SHARED_TLS/ca.crt"
  { echo '[client]' && print_tls_options "$SHARED_TLS/ca.crt"; } >"$SHARED_TLS/my.cnf"
}

# reject_certificate HOST PORT: after a failed handshake, ends the role with the cause if that is the server's certificate. The client
# library reports a wrong name only as a failed validation.
reject_certificate() {
  local host=$1 address=$1:$2 expected=(-verify_hostname "$1") output code names
  if [[ $host == *:* ]]; then
    address="[$host]:$2"
  fi
  if [[ $host == *:* || $host =~ ^[0-9.]+$ ]]; then
    expected=(-verify_ip "$host")
  fi
  output=$(timeout 10 openssl s_client -starttls mysql -connect "$address" -CAfile "$DATABASE_CA" -no-CApath -no-CAstore \
    "${expected[@]}" </dev/null 2>/dev/null) || true
  openssl x509 -noout <<<"$output" 2>/dev/null ||
    stop_for_now "database: $address doesn't offer TLS, or closed the connection during the handshake. Enable TLS on the server, or set database.requireTls to false to connect unencrypted."
  code=$(sed -n 's/^ *Verify return code: //p' <<<"$output" | tail -n 1)
  # OpenSSL's X509_V_ERR numbers.
  case ${code%% *} in
  0) ;;
  62 | 64)
    names=$(openssl x509 -noout -ext subjectAltName <<<"$output" 2>/dev/null | sed -n '2s/^ *//p')
    stop "database: the certificate of $address isn't valid for $host, but for ${names:-$(openssl x509 -noout -subject <<<"$output")}. Set database.host to one of these names, or reissue the certificate."
    ;;
  9 | 10)
    stop "database: the certificate of $address or its CA is outside its validity period ($(openssl x509 -noout -dates <<<"$output" | paste -sd ' '), error $code). Renew the certificate, and check the clock of the node."
    ;;
  *)
    stop "database: the certificate of $address ($(openssl x509 -noout -issuer <<<"$output")) isn't signed by a trusted CA: error $code. Set database.caCertificate to the root CA of the server's certificate, and make the server send its intermediate CAs."
    ;;
  esac
}
