# shellcheck shell=bash
# Validates the TLS certificate, and reloads it into HAProxy after a renewal.

readonly CERTIFICATE=/etc/opennebula/tls/tls.crt KEY=/etc/opennebula/tls/tls.key
readonly SOCKET=$TMPDIR/haproxy.sock
readonly PERIOD=${OPENNEBULA_CERTIFICATE_SECONDS:-10}

# find_certificate_problem: prints nothing if the certificate and key are usable
find_certificate_problem() {
  local file public
  for file in "$CERTIFICATE" "$KEY"; do
    if [[ ! -r $file ]]; then
      echo "$file isn't readable. Mount the Secret at that path, readable by user or group 9869."
      return
    fi
  done
  if ! public=$(openssl x509 -in "$CERTIFICATE" -noout -pubkey 2>/dev/null); then
    echo "$CERTIFICATE contains no PEM certificate. Put a certificate in tls.crt of the Secret."
    return
  fi
  if [[ $public != "$(openssl pkey -in "$KEY" -pubout 2>/dev/null </dev/null)" ]]; then
    echo "$KEY doesn't match $CERTIFICATE, or has a passphrase. Put a matching certificate and key in the Secret."
  fi
}

# hash_certificate: a file may be missing while the Secret is updated
hash_certificate() {
  { cat "$CERTIFICATE" "$KEY" 2>/dev/null || true; } | cksum
}

describe_certificate() {
  openssl x509 -in "$CERTIFICATE" -noout -serial -enddate | paste -sd ' '
}

call_haproxy() {
  nc -NU -w 5 "$SOCKET" <<<"$1"
}

# replace_certificate: applies to new connections. Strips blank lines, which would end the command.
replace_certificate() {
  local pem
  pem=$(cat "$CERTIFICATE" "$KEY" | grep -v '^[[:space:]]*$') &&
    call_haproxy "set ssl cert $CERTIFICATE <<"$'\n'"$pem"$'\n' >/dev/null &&
    call_haproxy "commit ssl cert $CERTIFICATE" | grep -q Success
}

# watch_certificate CHECKSUM: keeps the current certificate if the new one is invalid
watch_certificate() {
  local previous=$1 checksum problem
  while sleep "$PERIOD"; do
    checksum=$(hash_certificate)
    if [[ $checksum == "$previous" ]]; then
      continue
    fi
    previous=$checksum
    problem=$(find_certificate_problem)
    if [[ -n $problem ]]; then
      say "the new certificate can't be used: $problem"
    elif replace_certificate; then
      say "reloaded the certificate: $(describe_certificate)"
    else
      say "HAProxy rejected the new certificate; retrying in $PERIOD s"
      previous=
    fi
  done
}
