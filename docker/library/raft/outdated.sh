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
  [[ -e /run/one/members && ! -e $OUTDATED_MARKER ]] && ((SECONDS - last_restart >= RESTART_INTERVAL_SECONDS)) || return
  last_restart=$SECONDS
  say "the database has become older than this volume, which records newer objects: restarting oned"
  echo older >"$RESTART_REQUEST"
}

# detect_outdated_replica: runs before oned starts
repair_pid=
detect_outdated_replica() {
  local found
  [[ -z $repair_pid ]] || kill "$repair_pid" 2>/dev/null || true
  repair_pid=
  rm -f "$OUTDATED_MARKER"
  found=$(list_last_ids || true)
  [[ -z $found ]] || found=$(list_higher_ids "$found")
  [[ -n $found ]] || return 0
  : >"$OUTDATED_MARKER"
  { repair_outdated_replica || true; } &
  repair_pid=$!
}

# repair_outdated_replica: a leader that has applied its whole log repairs the database for all replicas
repair_outdated_replica() {
  local found state since=
  while pause 1 && ((SECONDS - ${since:-$SECONDS} < REPAIR_SECONDS)); do
    found=$(list_last_ids 2>/dev/null) || continue
    found=$(list_higher_ids "$found")
    [[ -n $found ]] || break
    read -r state _ < <(get_raft_status "127.0.0.1:$ONED_PORT") || continue
    ((state == LEADER)) || continue
    since=${since:-$SECONDS}
    [[ $(count_unapplied) != 0 ]] || { repair_through_oned "$found" && pause 3; }
  done
  rm -f "$OUTDATED_MARKER"
}
