# shellcheck shell=bash
# Role of the other pods while the first one still runs as the only one, as before `replicas` was raised.

load raft/members raft/status raft/zone-servers runtime/ports

# is_first_solo: true if the first pod still runs as the only one. With TLS, its oned can only be reached inside of its
# pod.
is_first_solo() {
  local state
  read -r state _ < <(run_in 0 "[ ! -e $JOINS ] && ruby - 2 127.0.0.1:$ONED_PORT one.zone.raftstatus" \
    <"$LIBRARY/runtime/oned.rb" 2>/dev/null | raft_fields) && ((state == SOLO))
}

# has_first_started: true if the first pod has come so far that it answers by SSH
has_first_started() {
  run_in 0 true </dev/null 2>/dev/null
}

# stand_by: the front-end grows, and its first pod still runs as the only one. Its zone gets the servers now. Then this pod
# counts as ready, so that Kubernetes replaces the first one.
stand_by() {
  if is_first_solo; then
    [[ $(ordinal) != 1 ]] || has_servers run_in 0 || set_servers run_in 0 || return 0
    has_servers run_in 0 || return 0
    say_once "standing by until $(member_name 0) is replaced"
    : >"$STANDBY"
    sleep 2
  elif ! has_first_started; then
    # The first pod may need another image or setting to start. Kubernetes only replaces it while the other pods are
    # ready.
    say_once "standing by until $(member_name 0) has started"
    : >"$STANDBY"
    sleep 2
  else
    rm -f "$STANDBY"
    say_once "waiting for $(member_name 0) to create the zone"
  fi
}
