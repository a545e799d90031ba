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

# has_other_servers: true if the zone's stored servers don't match the replicas
has_other_servers() {
  local zone
  ! zone=$(read_stored_zone 2>/dev/null) || [[ -n $(plan_server_changes <<<"$zone") ]]
}

# Set by check_database: "yes" if oned can start without a rebuild, otherwise "no".
usable=

check_database() {
  local code=0
  stage_serveradmin_password "$HOME"
  usable=no
  if is_restore_requested || has_other_servers; then return; fi
  # Discard the download if another pod performed the restore. A restore that started here is rolled back by the next rebuild.
  [[ -s $ROLLBACK_MARKER ]] || clear_restore_state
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
  if [[ $(get_ordinal) != 0 ]]; then
    get_raft_status "$(get_raft_address 0)" >/dev/null
    return
  fi
  for replica in $(list_peers); do
    ! get_raft_status "$(get_raft_address "$replica")" >/dev/null || return 0
  done
  return 1
}

# try_keep_database EPOCH REBUILT: true if no rebuild is needed. Otherwise performs the rebuild or waits for it.
try_keep_database() {
  [[ -n $usable ]] || check_database
  if [[ $usable == yes ]] && ! is_rebuilding "$1" && { [[ $2 != "$1" ]] || is_zone_running; }; then
    rm -f "$STANDBY" "$REBUILD_WANTED"
    return
  fi
  [[ $usable == yes ]] || write_secret "$REBUILD_WANTED" <<<"$1"
  if [[ $(get_ordinal) == 0 ]]; then
    rebuild_zone "$1"
  else
    : >"$STANDBY"
    say_once "standing by: $(get_replica_name 0) will update the database of all replicas when it restarts"
    sleep 1
  fi
  return 1
}

# get_log_position: prints the epoch, and the last record's term and index. Fails if the database has diverged.
get_log_position() {
  local role epoch record
  [[ -s $HOME/.opennebula-kubernetes/raft ]] && read -r role epoch <"$HOME/.opennebula-kubernetes/raft" && [[ $role != diverged ]] && ! has_skipped_record && record=$(get_last_record) &&
    echo "$epoch $record"
}

# get_standby_position ORDINAL: fails unless that replica is on standby
get_standby_position() {
  run_in_replica "$1" bash -s 2>/dev/null <<<"$(declare -f "${QUERY_FUNCTIONS[@]}" get_last_record has_skipped_record get_log_position)
NEWEST_APPLIED=$(printf '%q' "$NEWEST_APPLIED")
[[ -e $STANDBY ]] && get_log_position"
}

# find_newest_replica EPOCH: prints the ordinal with the newest log record. A quorum on standby guarantees that no acknowledged write is
# newer. Scaling requires all replicas.
find_newest_replica() {
  local replica local_ordinal epoch term index found='' number=0 highest=-1 last=-1 needed=$((REPLICAS / 2 + 1))
  local_ordinal=$(get_ordinal)
  if ! has_database; then
    needed=$((REPLICAS - 1))
  elif has_other_servers; then
    needed=$REPLICAS
  fi
  for replica in "$local_ordinal" $(list_peers); do
    read -r epoch term index < <(if [[ $replica == "$local_ordinal" ]]; then get_log_position; else get_standby_position "$replica"; fi) || continue
    [[ $epoch == "$1" && -n $index ]] || continue
    ((++number))
    if ((term > highest || (term == highest && index > last))); then found=$replica highest=$term last=$index; fi
  done
  ((number >= needed)) && echo "$found"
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

# recover_without_leader EPOCH REBUILT: runs in the first pod if it has no database of this epoch
recover_without_leader() {
  local found
  if [[ $2 == "$1" ]] || is_restore_requested; then
    rebuild_zone "$1"
  elif found=$(list_peer_markers) && ! grep -qv '^none$' <<<"$found"; then
    stop "the volumes of all pods are new, but this front-end had a database. Restore a backup, or run \`destroy\` and \`up\` to start a new cloud."
  else
    reject_stale_replicas "$1" || true
  fi
}

# rebuild_zone EPOCH: runs in the first pod. A restore proceeds even if most replicas have lost their databases.
rebuild_zone() {
  local from=
  is_rebuilding "$1" || from=$(find_newest_replica "$1") || { is_restore_requested && are_peers_on_standby && from=$(get_ordinal); } ||
    { say_once "waiting until enough pods are on standby for the new database" && return; }
  if ! is_rebuilding "$1" && [[ $from != "$(get_ordinal)" ]]; then
    ! download_database "$from" || install_copy "$1"
    usable=
    return
  fi
  say "updating the database of all replicas"
  must_write "$REBUILDING" <<<"$1"
  { is_restore_requested && ! count_unapplied &>/dev/null; } || apply_log
  create_next_epoch "$1"
  usable=
}
