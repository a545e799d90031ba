# shellcheck shell=bash
# Works on the volumes of a front-end that waits in an init container.

load database/connection identity/credentials migration/hold storage/datastore-volumes storage/datastores

require_waiting() {
  [[ -e $WAITING ]] || stop "the front-end isn't waiting for a migration. Run the command again."
}

find_datastore() {
  [[ $1 =~ ^[0-9]+$ ]] || stop "'$1' isn't the ID of a datastore."
  if [[ -d $DATASTORE_VOLUMES/$1 ]]; then echo "$DATASTORE_VOLUMES/$1"; else echo "$(find_datastores_directory "$VOLUME/home")/$1"; fi
}

readonly RSYNC_OPTIONS=(-rlptHS --partial-dir=.partial --exclude=/lost+found --info=progress2 --no-inc-recursive)
# The copy of a command that was killed may still run, and must not overwrite a later one.
readonly COPY_LOCK=/tmp/migration-copy

# copy_datastore FROM TO [OPTION...]: the other end is an rsync daemon on stdin and stdout
copy_datastore() {
  exec 3<&0 4>&1 >&2 </dev/null
  flock --shared "$COPY_LOCK" rsync "${RSYNC_OPTIONS[@]}" -e "ruby --disable=gems $LIBRARY/migration/channel.rb" "${@:3}" "$1/" "$2/"
}

# seed_datastores: copies what it can straight from the source, whose addresses, keys and directories are one line of JSON on stdin
seed_datastores() {
  local access=$TMPDIR/access ssh addresses address found='' offered id directory path
  head -n 1 | write_secret "$access"
  jq -r .key "$access" | write_secret "$TMPDIR/key"
  jq -r '.hostKeys[] | select(test("\\A[\\w@.-]+ [\\w+/=]+\\z")) | "source " + .' "$access" >"$TMPDIR/known_hosts"
  [[ -s $TMPDIR/known_hosts ]] || stop "the source has no SSH server."
  ssh=(ssh -F /dev/null -i "$TMPDIR/key" -l oneadmin -o BatchMode=yes -o ConnectTimeout=3 -o ServerAliveInterval=15 -o HostKeyAlias=source
    -o StrictHostKeyChecking=yes -o "UserKnownHostsFile=$TMPDIR/known_hosts" -c ^aes128-gcm@openssh.com)
  addresses=$(jq -r '.addresses[:8][] | select(test("\\A[0-9.]+\\z"))' "$access")
  for address in $addresses; do
    ! "${ssh[@]}" -n "$address" true || { found=$address && break; }
  done
  [[ -n $found ]] || stop "oneadmin can't log in to port 22 of the source."
  offered=$(jq -r '.paths | keys[] | select(test("\\A[0-9]+\\z"))' "$access")
  for id in $offered; do
    [[ ! -d $DATASTORE_VOLUMES/$id ]] || continue
    directory=$(find_datastore "$id")
    path=$(jq -r --arg id "$id" '.paths[$id]' "$access")
    mkdir -p "$directory"
    # 24 is for files that the running source has deleted meanwhile.
    flock "$COPY_LOCK" rsync "${RSYNC_OPTIONS[@]}" --protect-args -e "${ssh[*]}" "$found:/${path#/}/" "$directory/" >&2 </dev/null || (($? == 24)) ||
      stop "failed to copy datastore $id, for the reason above."
  done
}

pull_datastore() {
  local directory code=0
  directory=$(find_datastore "$1")
  [[ $directory != "$DATASTORE_VOLUMES"/* ]] || stop "datastore $1 has its own volume, which is the source's directory. Run \`migrate inspect\` again."
  mkdir -p "$directory"
  copy_datastore source::datastore "$directory" --delete || code=$?
  # A running source deletes files meanwhile.
  [[ $code == 0 || ($code == 24 && $2 == running) ]] || stop "failed to copy datastore $1, for the reason above."
  # After each pass, so that the downtime includes only the last one.
  sync -f "$directory"
}

# push_datastore ID: deletes nothing, because the old server may be a host with disks in that directory
push_datastore() {
  local directory
  directory=$(find_datastore "$1")
  copy_datastore "$directory" source::datastore --omit-dir-times || stop "failed to copy datastore $1, for the reason above."
}

# claim_marker ID NAME: the source has just created that file in its own directory
claim_marker() {
  local directory
  directory=$(find_datastore "$1")
  # Listing a directory renews what an NFS client has cached about it.
  ls -A "$directory" >/dev/null
  rm "$directory/.${2##*/}" || stop "the volume of datastore $1 isn't the directory that the source and the hosts use. Correct its PersistentVolume."
}

# describe_volumes: prints the datastores that the hosts don't share, as JSON
describe_volumes() {
  local directory ids=()
  for directory in "$(find_datastores_directory "$VOLUME/home")"/*/; do
    directory=$(basename "$directory")
    [[ ! $directory =~ ^[0-9]+$ || -d $DATASTORE_VOLUMES/$directory || -d $DATASTORE_VOLUMES/$directory.ro ]] || ids+=("$directory")
  done
  jq -nc '{datastores: $ARGS.positional}' --args "${ids[@]}"
}

# export_backup: prints a tar archive with the database and the keys. Its last file shows that it is complete.
export_backup() {
  local directory=$VOLUME/home/backups/export name names=()
  umask 077
  rm -rf "$directory"
  mkdir -p "$directory"
  if uses_mysql; then
    write_client_config
    client mysqldump --single-transaction --quick --no-tablespaces --hex-blob "--ignore-table=$DB_NAME.opennebula_kubernetes_cloud" "$DB_NAME" >"$directory/database.sql"
  else
    sqlite3 -bail "$VOLUME/home/one.db" "VACUUM INTO '$directory/database.sqlite'"
  fi || stop "failed to copy the database, for the reason above."
  : >"$directory/complete"
  for name in .one .ssh vms oneform oneks; do [[ ! -d $VOLUME/home/$name ]] || names+=("home/$name"); done
  tar -cf - -C "$VOLUME" "${names[@]}" -C "$directory" "database.$(uses_mysql && echo sql || echo sqlite)" complete
  rm -rf "$directory"
}
