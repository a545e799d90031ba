# shellcheck shell=bash
# Lets a Job run commands over SSH in the front-end's pod, at OPENNEBULA_FRONT_END.

load identity/credentials

readonly FRONT_END_HOST_KEY=/etc/opennebula/hostkey/ssh_host_key.pub
# Jobs start after the front-end, so a short timeout is enough.
readonly WAIT_SECONDS=${OPENNEBULA_WAIT_SECONDS:-240}
# Attempts that outlast a rolling update, in which each replica may lead when it stops.
# shellcheck disable=SC2034
readonly ROLLOUT_ATTEMPTS=6

# write_identity: ssh requires key files, and a final newline in private keys
write_identity() {
  local host_key file
  [[ -n ${OPENNEBULA_FRONT_END:-} ]] || stop "OPENNEBULA_FRONT_END is empty. Set it to the front-end's hostname."
  { read_secret "$CREDENTIALS/ssh-private-key" && echo; } | write_secret "$TMPDIR/key"
  host_key=$(read_secret "$FRONT_END_HOST_KEY")
  write_secret "$TMPDIR/known_hosts" <<<"front-end $host_key"
  # An update that failed may have left the front-end with one of the next keys.
  for file in "$CREDENTIALS"/next-ssh-private-key-*; do
    if [[ -s $file ]]; then
      { read_secret "$file" && echo; } | write_secret "$TMPDIR/${file##*/}"
    fi
  done
  if [[ -s $CREDENTIALS/next-host-keys ]]; then
    sed 's/^/front-end /' "$CREDENTIALS/next-host-keys" >>"$TMPDIR/known_hosts"
  fi
}

run_in_front_end() {
  local file identities=(-i "$TMPDIR/key")
  for file in "$TMPDIR"/next-ssh-private-key-*; do [[ ! -s $file ]] || identities+=(-i "$file"); done
  # Most CPUs accelerate AES, which matters for a large database.
  ssh -F /dev/null "${identities[@]}" -o Ciphers=^aes128-gcm@openssh.com -o IdentitiesOnly=yes -o BatchMode=yes -o ConnectTimeout="${CONNECT_SECONDS:-10}" \
    -o ServerAliveInterval="${ALIVE_SECONDS:-15}" -o HostKeyAlias=front-end -o StrictHostKeyChecking=yes \
    -o GlobalKnownHostsFile=/dev/null -o UserKnownHostsFile="$TMPDIR/known_hosts" \
    "oneadmin@$OPENNEBULA_FRONT_END" "$@"
}

wait_for_front_end() {
  local start=$SECONDS
  write_identity
  until run_in_front_end true </dev/null 2>"$TMPDIR/ssh.log"; do
    if ((SECONDS - start >= WAIT_SECONDS)); then
      getent ahosts "$OPENNEBULA_FRONT_END" >/dev/null ||
        stop "$OPENNEBULA_FRONT_END doesn't resolve. Set clusterDomain to the cluster's DNS domain, and check that the front-end's pod exists."
      stop "oneadmin can't log in to $OPENNEBULA_FRONT_END over SSH: $(cause "$TMPDIR/ssh.log") Check the log of the front-end's sshd container, and whether it has restarted since its Secrets changed."
    fi
    say "waiting until oneadmin can log in to $OPENNEBULA_FRONT_END over SSH"
    sleep 5
  done
}

# run_with_reconnect MAX_ATTEMPTS COMMAND...
run_with_reconnect() {
  local times=$1 attempt code
  shift
  for ((attempt = 1; ; attempt++)); do
    wait_for_front_end
    code=0
    "$@" || code=$?
    # ssh exits with 255 if the connection is lost.
    ((code == 255 && attempt < times)) || return "$code"
    say "lost the connection to the front-end; retrying"
    sleep 5
  done
}
