# shellcheck shell=bash
# Validates the TLS certificate, renews a generated one, and reloads it into HAProxy.

readonly CERTIFICATE=/etc/opennebula/tls/tls.crt KEY=/etc/opennebula/tls/tls.key
# Mounted only for the generated certificate.
readonly CA=/etc/opennebula/tls-ca
# The certificate that HAProxy serves, which the exporter reads too.
readonly SERVED=${OPENNEBULA_CERTIFICATE:-$TMPDIR/tls.crt}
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
  openssl x509 -in "$SERVED" -noout -serial -enddate | paste -sd ' '
}

call_haproxy() {
  nc -NU -w 5 "$SOCKET" <<<"$1"
}

# read_renewal_window FILE: sets valid_from, and renew_at to the start of the last third of the validity
read_renewal_window() {
  local times valid_until
  times=$(openssl x509 -in "$1" -noout -startdate -enddate | cut -d = -f 2 | date -f - +%s) || return
  { read -r valid_from && read -r valid_until; } <<<"$times"
  renew_at=$((valid_until - (valid_until - valid_from) / 3))
}

# is_renewal_due: also after the clock has been set back
is_renewal_due() {
  [[ -e $CA/tls.key ]] && ((EPOCHSECONDS < valid_from || EPOCHSECONDS >= renew_at))
}

# stage_certificate: writes SERVED.new. If a renewal fails, that is the Secret's certificate, which is still due.
stage_certificate() {
  local renewed
  cp "$CERTIFICATE" "$SERVED.new" && chmod 0644 "$SERVED.new" || return
  read_renewal_window "$SERVED.new"
  is_renewal_due || return 0
  if renewed=$(ruby --disable=gems "$LIBRARY/edge/renewal.rb" "$CERTIFICATE" "$CA/tls.crt" "$CA/tls.key"); then
    echo "$renewed" >"$SERVED.new"
    read_renewal_window "$SERVED.new"
  else
    say "failed to renew the certificate, for the reason above"
  fi
}

# install_certificate: before HAProxy starts, which looks for the key beside the certificate
install_certificate() {
  ln -sf "$KEY" "${SERVED%.crt}.key" && stage_certificate && mv -f "$SERVED.new" "$SERVED"
}

# replace_certificate: applies to new connections. Strips blank lines, which would end the command.
replace_certificate() {
  local pem
  stage_certificate && pem=$(cat "$SERVED.new" "$KEY" | grep -v '^[[:space:]]*$') &&
    call_haproxy "set ssl cert $SERVED <<"$'\n'"$pem"$'\n' >/dev/null &&
    call_haproxy "commit ssl cert $SERVED" | grep -q Success && mv -f "$SERVED.new" "$SERVED"
}

# watch_certificate CHECKSUM: keeps the current certificate if the new one is invalid
watch_certificate() {
  local previous=$1 checksum problem
  while sleep "$PERIOD"; do
    checksum=$(hash_certificate)
    if [[ $checksum == "$previous" ]] && ! is_renewal_due; then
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
