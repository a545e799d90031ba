# shellcheck shell=bash
# Copies the database of another pod while its oned runs, and the files that belong to it.

load database/connection database/live raft/member-database raft/members

# Runs in the other pod, in its home.
# shellcheck disable=SC2016
readonly SEND_DATABASE='set -euo pipefail
copy=.opennebula-kubernetes/copy-$$.db
trap "rm -f $copy" EXIT
umask 077
copy_database "$copy"
mapfile -t files < <(hypervisor_files)
tar -cf - --transform "s,^.*/copy-.*,one.db," "$copy" .one "${files[@]}"'

# hypervisor_files: files about hypervisors, which aren't in the database
hypervisor_files() {
  find .ssh/known_hosts .ssh/hypervisors.* .opennebula-kubernetes -maxdepth 1 -type f ! -name '*.new' \
    ! -name lock ! -name database ! -name 'raft*' ! -name 'copy-*' ! -name 'restoring*' ! -name upgrading ! -name given 2>/dev/null || true
}

# copy_from ORDINAL: fails if the other pod can't send its database
copy_from() {
  local answer
  say "copying the database of $(member_name "$1")"
  rm -rf "$JOINING"
  (umask 077 && mkdir -p "$JOINING")
  if ! run_in "$1" bash -s <<<"$(declare -f "${ASKING[@]}" dump_live copy_database hypervisor_files)"$'\n'"$SEND_DATABASE" |
    tar -xf - -C "$JOINING"; then
    say "failed to receive the database from $(member_name "$1"), for the reason above; retrying"
    return 1
  fi
  answer=$(damage_of_copy)
  if [[ -n $answer ]]; then
    say "the copy of $(member_name "$1")'s database is corrupt ($answer); retrying"
    return 1
  fi
  sync "$JOINING/one.db"
}

# set_aside: keeps the volume's former database in backups/set-aside, in place of the last one there
set_aside() {
  local aside=$HOME/backups/set-aside tables
  tables=$(tables_of_server) || exit
  [[ -n $tables || -s $HOME/one.db ]] || return 0
  say "saved this volume's previous database in $aside"
  rm -rf "$aside"
  (umask 077 && mkdir -p "$aside")
  [[ -z $tables ]] || (umask 077 && copy_database "$aside/database.sql") || stop "failed to save the existing database, for the reason above."
  # With a database on a server, this file is from before the change to it.
  [[ ! -e $HOME/one.db ]] || mv -f "$HOME"/one.db* "$aside/"
}

# use_copy EPOCH: puts the copy in the place of this volume's database
use_copy() {
  refuse_foreign
  # An incomplete copy isn't worth keeping.
  [[ $(marker) == copying* ]] || set_aside
  write_marker copying - || return
  rsync -a --exclude /one.db --exclude /.one/one_endpoint --exclude /.one/fireedge_key "$JOINING/" "$HOME/" ||
    stop "failed to install the database copy, for the reason above."
  put_copy
  # A new password of serveradmin is in the copy, or will be changed in all databases. An upgrade or a move was that of the former one.
  rm -rf "$JOINING" "$HOME/.opennebula-kubernetes"/{serveradmin.next,upgrading,moved,given} "$IN_USE"
  sync "$HOME"
  write_marker joined "$1"
}
