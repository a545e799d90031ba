# shellcheck shell=bash
# Handles a restore of the replicas' shared database server. Each oned's cached state then blocks all writes, so each restarts, and the next
# leader repairs the databases before it receives traffic. running.sh defines RESTART_REQUEST.

load database/outdated raft/log raft/members raft/status runtime/ports runtime/waiting

# Exists while this pod's database is older than its volume. leader_label.rb reads it.
readonly OUTDATED_MARKER=$RAFT_RUN/older
# Minimum time between restarts, and the leader's time limit for the repair.
readonly RESTART_INTERVAL_SECONDS=3600 REPAIR_SECONDS=60

# request_oned_restart: fails if a restart can't help
last_restart=-$RESTART_INTERVAL_SECONDS
request_oned_restart() {
  [[ -e /run/one/members ]] || return 1
  if [[ -e $OUTDATED_MARKER ]]; then
    # oned has already restarted, and the repair is pending.
    return 1
  fi
  ((SECONDS - last_restart >= RESTART_INTERVAL_SECONDS)) || return 1
  last_restart=$SECONDS
  say "the database has become older than this volume, which records newer objects: restarting oned"
  echo older >"$RESTART_REQUEST"
}

# detect_outdated_replica: runs before oned starts
repair_pid=
detect_outdated_replica() {
  local last_ids higher_ids
  if [[ -n $repair_pid ]]; then
    kill "$repair_pid" 2>/dev/null || true
  fi
  repair_pid=
  rm -f "$OUTDATED_MARKER"
  last_ids=$(list_last_ids || true)
  [[ -n $last_ids ]] || return 0
  higher_ids=$(list_higher_ids "$last_ids")
  [[ -n $higher_ids ]] || return 0
  : >"$OUTDATED_MARKER"
  { repair_outdated_replica || true; } &
  repair_pid=$!
}

# repair_outdated_replica: a leader that has applied its whole log repairs the database for all replicas
repair_outdated_replica() {
  local last_ids higher_ids state leading_since=
  while pause 1 && ((SECONDS - ${leading_since:-$SECONDS} < REPAIR_SECONDS)); do
    last_ids=$(list_last_ids 2>/dev/null) || continue
    higher_ids=$(list_higher_ids "$last_ids")
    [[ -n $higher_ids ]] || break
    read -r state _ < <(get_raft_status "127.0.0.1:$ONED_PORT") || continue
    ((state == LEADER)) || continue
    leading_since=${leading_since:-$SECONDS}
    [[ $(count_unapplied) == 0 ]] || continue
    if repair_through_oned "$higher_ids"; then
      pause 3
    fi
  done
  rm -f "$OUTDATED_MARKER"
}
