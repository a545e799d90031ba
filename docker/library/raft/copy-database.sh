# shellcheck shell=bash
# Copies the database and related files from a running replica.

load database/connection database/live database/sqlite-copy raft/member-database raft/members

# Runs in the source pod's home directory.
# shellcheck disable=SC2016
readonly SEND_DATABASE='set -euo pipefail
copy=.opennebula-kubernetes/copy-$$.db
trap "rm -f $copy" EXIT
umask 077
copy_database "$copy"
mapfile -t files < <(list_host_files)
tar -cf - --transform "s,^.*/copy-.*,one.db," "$copy" .one "${files[@]}"'

# list_host_files: lists host state that is stored outside the database
list_host_files() {
  find .ssh/known_hosts .ssh/hypervisors.* .opennebula-kubernetes -maxdepth 1 -type f ! -name '*.new' \
    ! -name lock ! -name database ! -name 'raft*' ! -name 'copy-*' ! -name 'restoring*' ! -name upgrading ! -name given 2>/dev/null || true
}

# download_database ORDINAL
download_database() {
  local corruption
  say "copying the database of $(get_replica_name "$1")"
  rm -rf "$INCOMING_DIR"
  (umask 077 && mkdir -p "$INCOMING_DIR")
  if ! run_in_replica "$1" bash -s <<<"$(declare -f "${QUERY_FUNCTIONS[@]}" "${SQLITE_COPY_FUNCTIONS[@]}" dump_live copy_database list_host_files)"$'\n'"$SEND_DATABASE" |
    tar -xf - -C "$INCOMING_DIR"; then
    say "failed to receive the database from $(get_replica_name "$1"), for the reason above; retrying"
    return 1
  fi
  corruption=$(find_copy_corruption)
  if [[ -n $corruption ]]; then
    say "the copy of $(get_replica_name "$1")'s database is corrupt ($corruption); retrying"
    return 1
  fi
  sync "$INCOMING_DIR/one.db"
}

# archive_database: overwrites backups/set-aside with the current database
archive_database() {
  local aside=$HOME/backups/set-aside tables
  tables=$(list_server_tables) || exit
  [[ -n $tables || -s $HOME/one.db ]] || return 0
  say "saved this volume's previous database in $aside"
  rm -rf "$aside"
  (umask 077 && mkdir -p "$aside")
  if [[ -n $tables ]]; then
    (umask 077 && copy_database "$aside/database.sql") || stop "failed to save the existing database, for the reason above."
  fi
  # With a database server, this file predates the migration.
  if [[ -e $HOME/one.db ]]; then
    mv -f "$HOME"/one.db* "$aside/"
  fi
}

# install_copy EPOCH: replaces the local database and files
install_copy() {
  reject_foreign_database
  # An incomplete copy isn't worth keeping.
  if [[ $(read_marker) != copying* ]]; then
    archive_database
  fi
  write_marker copying - || return
  rsync -a --exclude /one.db --exclude /.one/one_endpoint --exclude /.one/fireedge_key "$INCOMING_DIR/" "$HOME/" ||
    stop "failed to install the database copy, for the reason above."
  load_copy
  # These files describe the replaced database. A pending serveradmin rotation is in the copy, or will be applied to all replicas.
  rm -rf "$INCOMING_DIR" "$HOME/.opennebula-kubernetes"/{serveradmin.next,upgrading,moved,given} "$DATABASE_MARKER"
  sync "$HOME"
  write_marker joined "$1"
}
