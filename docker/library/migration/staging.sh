# shellcheck shell=bash
# The staging pod, which keeps the source's backups in a restic repository until the front-end has restored one.

load backup/set

readonly STAGING=/staging SET=/staging/set LOGIN=/etc/opennebula/staging
export RESTIC_REPOSITORY=$STAGING/repository RESTIC_PASSWORD_FILE=$LOGIN/password RESTIC_CACHE_DIR=$STAGING/cache

# serve_repository: one key pair identifies both ends, and the client can only read
serve_repository() {
  if [[ ! -e $RESTIC_REPOSITORY/config ]]; then
    restic --quiet init
  fi
  write_secret "$TMPDIR/key" <"$LOGIN/key"
  ssh-keygen -y -f "$TMPDIR/key" >"$TMPDIR/authorized_keys"
  exec /usr/sbin/sshd -D -e -f /dev/null -p 2222 -h "$TMPDIR/key" -o "AuthorizedKeysFile=$TMPDIR/authorized_keys" -o StrictModes=no \
    -o PidFile=none -o AuthenticationMethods=publickey -o DisableForwarding=yes -o 'Subsystem=sftp internal-sftp' -o 'ForceCommand=internal-sftp -R'
}

# receive_backup: from the source, so nothing in the archive may lead out of the directory
receive_backup() {
  umask 077
  rm -rf "$SET"
  mkdir "$SET"
  tar -C "$SET" --no-same-permissions -xf - || stop "failed to unpack the source's data, for the reason above."
  find "$SET" ! -type f ! -type d -delete
}

# store_backup HOST running|stopped: completes the received files to a front-end backup
store_backup() {
  local facts=$SET/home/.opennebula-kubernetes/migrated ssh=$SET/home/.ssh key own checksums id
  umask 077
  rm -rf "${facts%/*}" "$SET/host-key"
  mkdir "${facts%/*}" "$SET/host-key"
  mv "$SET/expectations.json" "$facts"
  key=$(jq -er '.key | select(test("^id_[a-z0-9]+$"))' "$facts") || stop "oneadmin has no SSH key without a passphrase on the source."
  if [[ $key != id_rsa ]]; then
    cp "$ssh/$key" "$ssh/id_rsa"
  fi
  ssh-keygen -y -f "$ssh/id_rsa" >"$ssh/id_rsa.pub"
  own=$(cut -d ' ' -f 2 "$ssh/id_rsa.pub")
  # The pod rewrites the first file at each start.
  if [[ -e $ssh/authorized_keys ]]; then
    awk -v own="$own" 'NR == 1 { print "" } !index($0, own)' "$ssh/authorized_keys" >>"$ssh/authorized_keys2"
  fi
  # The old server keeps its own identity.
  ssh-keygen -q -t ed25519 -N '' -C '' -f "$SET/host-key/ssh_host_key"
  jq -r 'select(.zone > 0) | "\(.zone) \(.schema)"' "$facts" >"${facts%/*}/zone"
  if [[ ! -s ${facts%/*}/zone ]]; then
    rm "${facts%/*}/zone"
  fi
  id=$(HOME=$SET/home get_cloud_id)
  checksums=$(print_checksums "$SET")
  jq --arg cloud "$id" --arg migration "$2" --slurpfile checksums <(echo "$checksums") \
    '{version, schema, cloud: $cloud, time: (now | todate), migration: $migration, checksums: $checksums[0]}' "$facts" >"$TMPDIR/manifest.json"
  mv "$TMPDIR/manifest.json" "$SET/"
  (cd "$SET" && restic --quiet backup --host "$1" --tag "front-end,cloud-$id" .) || stop "failed to store the source's backup, for the reason above."
  rm -rf "$SET"
}
