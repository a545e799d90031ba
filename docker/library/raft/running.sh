# shellcheck shell=bash
# Runs the oned of one of several pods. oned has the lock of the volume, and this file never gives it away: between two starts of
# oned the pod joins the zone again.

load edge/gate raft/age raft/members runtime/supervisor runtime/waiting storage/datastores storage/reserve

# The role raft writes UNFIT if oned has to end, and LEFT when this pod may stop.
# shellcheck disable=SC2034
readonly UNFIT=$RAFT_RUN/unfit LEAVING=$RAFT_RUN/leaving LEFT=$RAFT_RUN/left
readonly IMAGES_MARK=$HOME/datastores/$DATASTORES_MARK
# Seconds after which oned counts as started.
readonly STEADY=10
readonly PRELOADS=("$LIBRARY"/{sqlite/changes,mysql/failures,undo/calls,raft/election_timer,raft/address_cache}.so)

# end_unfit: ends oned whenever the role raft asks for it
end_unfit() {
  while true; do
    [[ ! -e $UNFIT && ! -e $REPLACED ]] || pkill -KILL -x oned || true
    pause 0.2
  done
}

# join_zone: gives this volume the zone's database
join_zone() {
  local error
  wait_for_room "$HOME"
  error=$(write_error "$HOME")
  [[ -z $error ]] || stop "the data volume isn't writable: ${error##*: }"
  /bin/bash "$LIBRARY/raft/join-zone"
  rm -f "$UNFIT"
  notice_age
  # The first pod may have given the volume of the images its ID after this one had prepared itself.
  [[ ! -e $IMAGES_MARK ]] || remember_volume "$HOME/.opennebula-kubernetes/datastores" "$IMAGES_MARK"
}

# run_member: runs oned, and has it join the zone again after it was killed. The kubelet would wait longer each time before it
# restarts the container; it only does so if oned can't start.
run_member() {
  local child code since tries asked=
  # Drivers and the gate are in the process group of oned, and end with it.
  set -m
  while true; do
    trap 'asked=yes && kill -TERM "$child" 2>/dev/null || true' TERM INT
    since=$SECONDS code=0
    : >"$RAFT_RUN/started"
    # No election before oned can hear a leader. The raft container removes this file.
    : >"$RAFT_RUN/election-hold"
    {
      keep_oned_gate &
      supervise_oned env LD_PRELOAD="${PRELOADS[*]}" /usr/bin/oned -f
    } &
    child=$!
    wait "$child" || code=$?
    while kill -0 "$child" 2>/dev/null; do code=0 && { wait "$child" || code=$?; }; done
    kill -KILL -- "-$child" 2>/dev/null || true
    /bin/bash "$LIBRARY/operations/abort" --all
    leave_if_replaced
    # If the pod is stopping, the preStop hook still runs, and the kubelet's signal comes after it. The kubelet may wait for a
    # container that ends in between.
    for ((tries = 0; tries < 150; tries++)); do
      [[ -e $LEFT && -z $asked ]] || break
      pause 0.2
    done
    # 255 is no signal: oned failed to start.
    [[ -z $asked && ! -e $LEFT ]] && ((code > 128 && code != 255 && SECONDS - since >= STEADY)) || exit "$code"
    say "oned exited with code $code: rejoining the zone"
    trap - TERM INT
    join_zone
  done
}
