# shellcheck shell=bash
# Applies changes that affect all replicas' databases: a schema upgrade, a password change, scaling or a restore. The first pod modifies the
# newest database while the others are on standby, and they copy the result under a new epoch. The ConfigMap records the rebuild, so that it
# resumes after an interruption.

load backup/restored-files database/live identity/credentials identity/serveradmin raft/copy-database raft/log \
  raft/member-database raft/members raft/new-zone raft/status raft/zone-servers runtime/replicas

# Contains the epoch that is being replaced.
readonly REBUILDING=$HOME/.opennebula-kubernetes/raft-anew
readonly REBUILD_WANTED=$RAFT_RUN/anew-wanted RESTORE_WANTED=/run/restore-wanted

is_rebuilding() {
  [[ -s $REBUILDING && $(<"$REBUILDING") == "$1" ]]
}

is_restore_requested() {
  [[ -s $RESTORE_WANTED ]] && ! is_marked "$RESTORED_MARKER" "$(<"$RESTORE_WANTED")"
}

# has_other_servers: true if the zone's stored servers don't match the replicas, or can't be read
has_other_servers() {
  local zone
  zone=$(read_stored_zone 2>/dev/null) || return 0
  [[ -n $(plan_server_changes <<<"$zone") ]]
}

# Set by check_database: "yes" if oned can start without a rebuild, otherwise "no". Empty if the database must be checked again.
usable=

check_database() {
  local code=0
  stage_serveradmin_password "$HOME"
  usable=no
  if is_restore_requested || has_other_servers; then
    return
  fi
  # Discard the download if another pod performed the restore. A restore that started here is rolled back by the next rebuild.
  if [[ ! -s $ROLLBACK_MARKER ]]; then
    clear_restore_state
  fi
  /usr/local/bin/entrypoint database || code=$?
  case $code in
  0) usable=yes ;;
  "$REBUILD_EXIT_CODE") ;;
  *) exit "$code" ;;
  esac
}

# is_zone_running: true if the zone still runs in the previous epoch
is_zone_running() {
  local replica
  if ! is_first_pod; then
    is_oned_responding 0
    return
  fi
  for replica in $(list_peers); do
    if is_oned_responding "$replica"; then
      return 0
    fi
  done
  return 1
}

# needs_rebuild EPOCH EPOCH_TO_REBUILD
needs_rebuild() {
  local epoch=$1 epoch_to_rebuild=$2
  if [[ $usable != yes ]] || is_rebuilding "$epoch"; then
    return 0
  fi
  # Another replica's request counts only once the zone has stopped.
  [[ $epoch_to_rebuild == "$epoch" ]] && ! is_zone_running
}

# try_keep_database EPOCH EPOCH_TO_REBUILD: true if no rebuild is needed. Otherwise performs the rebuild or waits for it.
try_keep_database() {
  local epoch=$1 epoch_to_rebuild=$2
  if [[ -z $usable ]]; then
    check_database
  fi
  if ! needs_rebuild "$epoch" "$epoch_to_rebuild"; then
    rm -f "$STANDBY" "$REBUILD_WANTED"
    return
  fi
  if [[ $usable != yes ]]; then
    write_secret "$REBUILD_WANTED" <<<"$epoch"
  fi
  if is_first_pod; then
    rebuild_zone "$epoch"
  else
    : >"$STANDBY"
    say_once "standing by: $(get_replica_name 0) will update the database of all replicas when it restarts"
    sleep 1
  fi
  return 1
}

# get_log_position: prints the epoch, and the last record's term and index. Fails if the database has diverged.
get_log_position() {
  # This function also runs over SSH, where $MARKER isn't set.
  local marker=$HOME/.opennebula-kubernetes/raft role epoch record
  [[ -s $marker ]] || return 1
  read -r role epoch <"$marker" || return
  if [[ $role == diverged ]] || has_skipped_record; then
    return 1
  fi
  record=$(get_last_record) || return
  echo "$epoch $record"
}

# get_standby_position ORDINAL: fails unless that replica is on standby
get_standby_position() {
  run_in_replica "$1" bash -s 2>/dev/null <<<"$(declare -f "${QUERY_FUNCTIONS[@]}" get_last_record has_skipped_record get_log_position)
NEWEST_APPLIED=$(printf '%q' "$NEWEST_APPLIED")
[[ -e $STANDBY ]] && get_log_position"
}

# get_replica_position ORDINAL
get_replica_position() {
  if [[ $1 == "$(get_ordinal)" ]]; then
    get_log_position
  else
    get_standby_position "$1"
  fi
}

# find_newest_replica EPOCH: prints the ordinal with the newest log record. A quorum on standby guarantees that no acknowledged write is
# newer. Scaling requires all replicas.
find_newest_replica() {
  local epoch=$1 replica replica_epoch term index
  local newest='' newest_term=-1 newest_index=-1 compared=0 needed=$((REPLICAS / 2 + 1))
  if ! has_database; then
    needed=$((REPLICAS - 1))
  elif has_other_servers; then
    needed=$REPLICAS
  fi
  for replica in "$(get_ordinal)" $(list_peers); do
    read -r replica_epoch term index < <(get_replica_position "$replica") || continue
    [[ $replica_epoch == "$epoch" && -n $index ]] || continue
    ((++compared))
    if ((term > newest_term || (term == newest_term && index > newest_index))); then
      newest=$replica newest_term=$term newest_index=$index
    fi
  done
  ((compared >= needed)) || return 1
  echo "$newest"
}

# create_next_epoch EPOCH: the marker lets a replacement pod resume until the ConfigMap has the new epoch
create_next_epoch() {
  must_write "$REBUILDING" <<<"$1"
  create_zone "$1"
  rm -f "$REBUILDING"
}

are_peers_on_standby() {
  local replica
  for replica in $(list_peers); do run_in_replica "$replica" "[ -e $STANDBY ]" </dev/null 2>/dev/null || return; done
}

# recover_without_leader EPOCH EPOCH_TO_REBUILD: runs in the first pod if it has no database of this epoch
recover_without_leader() {
  local epoch=$1 epoch_to_rebuild=$2 peer_markers
  if [[ $epoch_to_rebuild == "$epoch" ]] || is_restore_requested; then
    rebuild_zone "$epoch"
  elif peer_markers=$(list_peer_markers) && are_all_unmarked "$peer_markers"; then
    stop "the volumes of all pods are new, but this front-end had a database. Restore a backup, or run \`destroy\` and \`up\` to start a new cloud."
  else
    reject_stale_replicas "$epoch" || true
  fi
}

# is_restoring_without_log: true if a restore replaces a database that is missing or unreadable
is_restoring_without_log() {
  is_restore_requested && ! count_unapplied &>/dev/null
}

# rebuild_from_local_database EPOCH
rebuild_from_local_database() {
  local epoch=$1
  say "updating the database of all replicas"
  must_write "$REBUILDING" <<<"$epoch"
  if ! is_restoring_without_log; then
    apply_log
  fi
  create_next_epoch "$epoch"
}

# rebuild_zone EPOCH: performs the next step of a rebuild, in the first pod
rebuild_zone() {
  local epoch=$1 newest
  if is_rebuilding "$epoch"; then
    # An interrupted rebuild has already chosen this database.
    rebuild_from_local_database "$epoch"
  elif newest=$(find_newest_replica "$epoch"); then
    if [[ $newest == "$(get_ordinal)" ]]; then
      rebuild_from_local_database "$epoch"
    elif download_database "$newest"; then
      install_copy "$epoch"
    fi
  elif is_restore_requested && are_peers_on_standby; then
    # A restore proceeds even if most replicas have lost their databases.
    rebuild_from_local_database "$epoch"
  else
    say_once "waiting until enough pods are on standby for the new database"
    return
  fi
  usable=
}
