# shellcheck shell=bash
# The certificate of the front-end, which may be renewed while HAProxy runs.

readonly CERTIFICATE=/etc/opennebula/tls/tls.crt KEY=/etc/opennebula/tls/tls.key
readonly SOCKET=$TMPDIR/haproxy.sock
readonly PERIOD=${OPENNEBULA_CERTIFICATE_SECONDS:-10}

# problem_of_certificate: reason why the two files can't be used, or nothing
problem_of_certificate() {
  local file public
  for file in "$CERTIFICATE" "$KEY"; do
    [[ -r $file ]] || { echo "$file isn't readable. Mount the Secret at that path, readable by user or group 9869." && return; }
  done
  public=$(openssl x509 -in "$CERTIFICATE" -noout -pubkey 2>/dev/null) ||
    { echo "$CERTIFICATE contains no PEM certificate. Put a certificate in tls.crt of the Secret." && return; }
  [[ $public == "$(openssl pkey -in "$KEY" -pubout 2>/dev/null </dev/null)" ]] ||
    echo "$KEY doesn't match $CERTIFICATE, or has a passphrase. Put a matching certificate and key in the Secret."
}

# checksum_of_certificate: changes with the files. One may be missing while somebody renews the Secret.
checksum_of_certificate() {
  { cat "$CERTIFICATE" "$KEY" 2>/dev/null || true; } | cksum
}

describe_certificate() {
  openssl x509 -in "$CERTIFICATE" -noout -serial -enddate | paste -sd ' '
}

# ask_haproxy COMMAND: prints the answer
ask_haproxy() {
  nc -NU -w 5 "$SOCKET" <<<"$1"
}

# replace_certificate: HAProxy uses the files' content for new connections. An empty line would end the command.
replace_certificate() {
  local pem
  pem=$(cat "$CERTIFICATE" "$KEY" | grep -v '^[[:space:]]*$') &&
    ask_haproxy "set ssl cert $CERTIFICATE <<"$'\n'"$pem"$'\n' >/dev/null &&
    ask_haproxy "commit ssl cert $CERTIFICATE" | grep -q Success
}

# follow_certificate CHECKSUM: if a new certificate can't be used, the former one stays
follow_certificate() {
  local former=$1 checksum problem
  while sleep "$PERIOD"; do
    checksum=$(checksum_of_certificate)
    [[ $checksum != "$former" ]] || continue
    former=$checksum
    problem=$(problem_of_certificate)
    if [[ -n $problem ]]; then
      say "the new certificate can't be used: $problem"
    elif replace_certificate; then
      say "reloaded the certificate: $(describe_certificate)"
    else
      say "HAProxy rejected the new certificate; retrying in $PERIOD s"
      former=
    fi
  done
}
