# shellcheck shell=bash
# Keeps new replicas on standby during a scale-up, while the first pod still runs standalone.

load raft/members raft/status raft/zone-servers runtime/ports

# get_first_pod_status: queries over SSH, because with TLS that oned is reachable only inside its pod. Fails while the pod joins the zone.
get_first_pod_status() {
  run_in_replica 0 "[ ! -e $JOINING_MARKER ] && ruby - 2 127.0.0.1:$ONED_PORT one.zone.raftstatus" \
    <"$LIBRARY/runtime/oned.rb" 2>/dev/null | parse_raft_status
}

is_first_solo() {
  local state
  read -r state _ < <(get_first_pod_status) || return
  ((state == SOLO))
}

has_first_started() {
  run_in_replica 0 true </dev/null 2>/dev/null
}

# stand_by: adds the servers to the first pod's zone, then reports ready, so that Kubernetes replaces the first pod
stand_by() {
  if is_first_solo; then
    # Only one pod adds the servers, so that none is added twice.
    if [[ $(get_ordinal) == 1 ]] && ! has_servers run_in_replica 0; then
      set_servers run_in_replica 0 || return 0
    fi
    has_servers run_in_replica 0 || return 0
    say_once "standing by until $(get_replica_name 0) is replaced"
    : >"$STANDBY"
    sleep 2
  elif ! has_first_started; then
    # The first pod may need a new image or setting to start, and Kubernetes replaces it only while the others are ready.
    say_once "standing by until $(get_replica_name 0) has started"
    : >"$STANDBY"
    sleep 2
  else
    rm -f "$STANDBY"
    say_once "waiting for $(get_replica_name 0) to create the zone"
  fi
}
