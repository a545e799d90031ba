# shellcheck shell=bash
# Works on the volumes of a front-end. Only an init container that waits may change them.

load database/connection database/live database/sqlite-copy identity/credentials migration/hold storage/datastore-volumes storage/datastores

is_waiting() {
  # The flag outlasts a reboot of the node, after which the restore container runs again.
  [[ -e $WAITING && $(print_restore_request) != "${OPENNEBULA_RESTORE_REQUEST:-none}" ]]
}

require_waiting() {
  is_waiting || stop "the front-end isn't waiting for a migration. Run the command again."
}

find_datastore() {
  [[ $1 =~ ^[0-9]+$ ]] || stop "'$1' isn't the ID of a datastore."
  if [[ -d $DATASTORE_VOLUMES/$1 ]]; then
    echo "$DATASTORE_VOLUMES/$1"
  else
    echo "$(find_datastores_directory "$VOLUME/home")/$1"
  fi
}

readonly RSYNC_OPTIONS=(-rlptHS --partial-dir=.partial --exclude=/lost+found --info=progress2 --no-inc-recursive)
# rsync's exit code for files that vanish during the copy, as they do on a running source.
readonly FILES_VANISHED=24
# The copy of a command that was killed may still run, and must not overwrite a later one.
readonly COPY_LOCK=/tmp/migration-copy

# copy_datastore FROM TO [OPTION...]: the other end is an rsync daemon on stdin and stdout
copy_datastore() {
  exec 3<&0 4>&1 >&2 </dev/null
  flock --shared "$COPY_LOCK" rsync "${RSYNC_OPTIONS[@]}" -e "ruby --disable=gems $LIBRARY/migration/channel.rb" "${@:3}" "$1/" "$2/"
}

# has_copy_succeeded EXIT_CODE running|stopped
has_copy_succeeded() {
  local code=$1 source_state=$2
  if ((code == FILES_VANISHED)); then
    [[ $source_state == running ]]
  else
    ((code == 0))
  fi
}

# seed_datastores: copies what it can straight from the source, whose addresses, keys and directories are one line of JSON on stdin
seed_datastores() {
  local access=$TMPDIR/access ssh addresses address found='' offered id directory path code
  head -n 1 | write_secret "$access"
  jq -r .key "$access" | write_secret "$TMPDIR/key"
  jq -r '.hostKeys[] | select(test("\\A[\\w@.-]+ [\\w+/=]+\\z")) | "source " + .' "$access" >"$TMPDIR/known_hosts"
  [[ -s $TMPDIR/known_hosts ]] || stop "the source has no SSH server."
  ssh=(ssh -F /dev/null -i "$TMPDIR/key" -l oneadmin -o BatchMode=yes -o ConnectTimeout=3 -o ServerAliveInterval=15 -o HostKeyAlias=source
    -o StrictHostKeyChecking=yes -o "UserKnownHostsFile=$TMPDIR/known_hosts" -c ^aes128-gcm@openssh.com)
  addresses=$(jq -r '.addresses[:8][] | select(test("\\A[0-9.]+\\z"))' "$access")
  for address in $addresses; do
    if "${ssh[@]}" -n "$address" true; then
      found=$address
      break
    fi
  done
  [[ -n $found ]] || stop "oneadmin can't log in to port 22 of the source."
  offered=$(jq -r '.paths | keys[] | select(test("\\A[0-9]+\\z"))' "$access")
  for id in $offered; do
    if [[ -d $DATASTORE_VOLUMES/$id ]]; then
      continue
    fi
    directory=$(find_datastore "$id")
    path=$(jq -r --arg id "$id" '.paths[$id]' "$access")
    mkdir -p "$directory"
    code=0
    flock "$COPY_LOCK" rsync "${RSYNC_OPTIONS[@]}" --protect-args -e "${ssh[*]}" "$found:/${path#/}/" "$directory/" >&2 </dev/null || code=$?
    has_copy_succeeded "$code" running || stop "failed to copy datastore $id, for the reason above."
  done
}

# has_precise_times DIRECTORY
has_precise_times() {
  local time
  touch -d @1.000000001 "$1/.migration-time" || return
  time=$(stat -c %.9Y "$1/.migration-time") || return
  rm "$1/.migration-time" || return
  [[ $time == *01 ]]
}

# pull_datastore ID running|stopped [prune]
pull_datastore() {
  local directory code=0 options=()
  directory=$(find_datastore "$1")
  if [[ $directory == "$DATASTORE_VOLUMES"/* ]]; then
    stop "datastore $1 has its own volume, which is the source's directory. Run \`migrate inspect\` again."
  fi
  mkdir -p "$directory"
  if [[ ${3:-} == prune ]]; then
    options+=(--delete)
  fi
  # By default, rsync misses a change within the second of the previous one.
  if has_precise_times "$directory"; then
    options+=(--modify-window=-1)
  fi
  copy_datastore source::datastore "$directory" "${options[@]}" || code=$?
  has_copy_succeeded "$code" "${2:-}" || stop "failed to copy datastore $1, for the reason above."
  # After each pass, so that the downtime includes only the last one.
  sync -f "$directory"
}

# push_datastore ID: copies the files that the comparison has selected. Deletes nothing, because the server may also be a host.
push_datastore() {
  local directory
  directory=$(find_datastore "$1")
  copy_datastore "$directory" source::datastore --omit-dir-times --no-recursive --ignore-times --from0 "--files-from=$VOLUME/home/.migration/push-$1" ||
    stop "failed to copy datastore $1, for the reason above."
}

# claim_marker ID NAME: the source has just created that file in its own directory
claim_marker() {
  local directory
  directory=$(find_datastore "$1")
  # Listing a directory renews what an NFS client has cached about it.
  ls -A "$directory" >/dev/null
  rm "$directory/.${2##*/}" || stop "the volume of datastore $1 isn't the directory that the source and the hosts use. Correct its PersistentVolume."
}

# export_backup: prints a tar archive with the database and the keys. Its last file shows that it is complete. Also works beside a running oned.
export_backup() {
  local home=$HOME directory name names=() database=database.sqlite
  umask 077
  if [[ -d $VOLUME/home ]]; then
    home=$VOLUME/home
    mkdir -p /run/one
    write_live_login
  fi
  directory=$home/backups/export
  rm -rf "$directory"
  mkdir -p "$directory"
  # shellcheck disable=SC2064 # The variable is local.
  trap "rm -rf '$directory'" EXIT
  if on_server; then
    database=database.sql name=$(</run/one/database.cnf.name)
    live_client mysqldump --single-transaction --quick --no-tablespaces --hex-blob "--ignore-table=$name.opennebula_kubernetes_cloud" >"$directory/$database"
  else
    [[ -s $home/one.db ]] && HOME=$home copy_sqlite "$directory/$database"
  fi || stop "failed to copy the front-end's database. Check the database, and the free space on the data volume."
  : >"$directory/complete"
  for name in .one .ssh vms oneform oneks; do
    [[ -d $VOLUME/home/$name ]] || continue
    names+=(-C "$VOLUME" "home/$name")
  done
  tar -cf - "${names[@]}" -C "$directory" "$database" complete
}
