# shellcheck shell=bash
# Runs a replica's oned, and rejoins the zone between restarts without releasing the volume lock.

load edge/gate raft/outdated raft/members runtime/supervisor runtime/waiting storage/datastores storage/reserve

# The raft role creates RESTART_REQUEST when oned must exit, and LEFT when this pod may stop.
# shellcheck disable=SC2034
readonly RESTART_REQUEST=$RAFT_RUN/unfit LEAVING=$RAFT_RUN/leaving LEFT=$RAFT_RUN/left
readonly IMAGES_MARK=$HOME/datastores/$DATASTORES_MARK
# An earlier exit counts as a failed start.
readonly MIN_UPTIME_SECONDS=10
readonly PRELOADS=("$LIBRARY"/{sqlite/changes,mysql/failures,undo/calls,raft/election_timer,raft/address_cache}.so)

watch_restart_requests() {
  while true; do
    if [[ -e $RESTART_REQUEST || -e $REPLACED ]]; then
      pkill -KILL -x oned || true
    fi
    pause 0.2
  done
}

join_zone() {
  local error
  wait_for_free_space "$HOME"
  error=$(get_write_error "$HOME")
  if [[ -n $error ]]; then
    stop "the data volume isn't writable: ${error##*: }"
  fi
  /bin/bash "$LIBRARY/raft/join-zone"
  rm -f "$RESTART_REQUEST"
  detect_outdated_replica
  # The first pod may have assigned the datastores volume its ID after this pod's prepare role ran.
  if [[ -e $IMAGES_MARK ]]; then
    pair_volume "$HOME/.opennebula-kubernetes/datastores" "$IMAGES_MARK"
  fi
}

# was_killed EXIT_CODE: 255 is no signal, but oned's code for a failed start
was_killed() {
  (($1 > 128 && $1 != 255))
}

# run_replica: restarts a killed oned inside the container, which avoids the kubelet's backoff. Exits if oned can't start.
run_replica() {
  local child code since tries stopping=
  # The drivers and the gate share oned's process group, and are killed with it.
  set -m
  while true; do
    trap 'stopping=yes; kill -TERM "$child" 2>/dev/null || true' TERM INT
    since=$SECONDS code=0
    : >"$RAFT_RUN/started"
    # Suppresses elections until oned can receive heartbeats. The raft container removes this file.
    : >"$RAFT_RUN/election-hold"
    {
      supervise_oned_gate &
      supervise_oned env LD_PRELOAD="${PRELOADS[*]}" /usr/bin/oned -f
    } &
    child=$!
    wait_for_child "$child" || code=$?
    kill -KILL -- "-$child" 2>/dev/null || true
    /bin/bash "$LIBRARY/operations/abort" --all
    exit_if_replaced
    # During termination, wait for SIGTERM, which follows the preStop hook. A container that exits earlier can stall the kubelet.
    for ((tries = 0; tries < 150; tries++)); do
      if [[ ! -e $LEFT || -n $stopping ]]; then
        break
      fi
      pause 0.2
    done
    if [[ -n $stopping || -e $LEFT ]]; then
      exit "$code"
    fi
    was_killed "$code" || exit "$code"
    ((SECONDS - since >= MIN_UPTIME_SECONDS)) || exit "$code"
    say "oned exited with code $code: rejoining the zone"
    [[ ! -w /dev/termination-log ]] || : >/dev/termination-log
    trap - TERM INT
    join_zone
  done
}
