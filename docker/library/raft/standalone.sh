# shellcheck shell=bash
# Handles a failed scale-down to one replica. The first pod continues standalone, but the ConfigMap and the other volumes still have the old
# epoch. After a scale-up, the stale replicas would form a quorum, so they stay on standby until the first pod creates a new epoch.

load database/outdated raft/member-database raft/members raft/status

# The epoch that the first pod is known to have left.
readonly BEHIND=$HOME/.opennebula-kubernetes/raft-behind
# The epoch that the first pod may have left, according to the ConfigMap.
readonly MAY_BE_BEHIND=$RAFT_RUN/alone

# get_first_pod_state: prints its volume's marker, or "alone" for a database without one. Fails if the pod is unreachable.
get_first_pod_state() {
  run_in_replica 0 'cd .opennebula-kubernetes || exit
    if [ -s raft ]; then cat raft; elif [ -s ../one.db ] || [ -s database ]; then echo alone; else echo none; fi' </dev/null 2>/dev/null
}

# has_first_pod_left EPOCH: uses the last known state if that pod is unreachable
has_first_pod_left() {
  local epoch=$1 state left_epochs
  state=$(get_first_pod_state) || state=unreachable
  case $state in
  alone) return 0 ;;
  unreachable)
    left_epochs=$(cat "$BEHIND" "$MAY_BE_BEHIND" 2>/dev/null) || true
    grep -qxF "$epoch" <<<"$left_epochs"
    ;;
  "seed "*)
    # The first pod may be creating the next epoch.
    [[ $state != "seed $epoch" ]]
    ;;
  none)
    # The first pod may have lost its volume after the zone was handed over to it.
    [[ $(cat "$MARKER-handed" 2>/dev/null) == "$epoch" ]]
    ;;
  *) return 1 ;;
  esac
}

# The epoch in which this replica was found not to be behind.
checked_epoch=

# is_behind EPOCH: true if the first pod has left this epoch, and no other replica leads it
is_behind() {
  local epoch=$1
  if is_first_pod || [[ $checked_epoch == "$epoch" ]]; then
    return 1
  fi
  if has_first_pod_left "$epoch" && ! has_leader; then
    write_secret "$BEHIND" <<<"$epoch"
    return
  fi
  rm -f "$BEHIND"
  checked_epoch=$epoch
  return 1
}

# are_peers_behind EPOCH: true if no other replica can start in this epoch
are_peers_behind() {
  local replica found
  for replica in $(list_peers); do
    found=$(run_in_replica "$replica" 'cd .opennebula-kubernetes || exit
      if [ -s raft-behind ]; then cat raft-behind; elif [ -s raft ]; then cat raft; else echo none; fi' </dev/null 2>/dev/null) || return
    if [[ $found == *" $1" ]]; then
      return 1
    fi
  done
}

# read_peer_ids ORDINAL: prints the highest object IDs that the replica has recorded, or nothing if it belongs to another cloud
read_peer_ids() {
  run_in_replica "$1" 'if cmp -s - .one/one_key; then cat .opennebula-kubernetes/given 2>/dev/null || true; fi' <"$HOME/.one/one_key"
}

# reject_outdated_seed: runs in the first pod before its database replaces the others, because its volume may come from an old snapshot.
# Fails if a replica is unreachable.
reject_outdated_seed() {
  local replica local_ids
  [[ -s $HOME/.one/one_key ]] || return 0
  local_ids=$(list_last_ids) || stop "failed to query the database for its object IDs, for the reason above."
  for replica in $(list_peers); do
    read_peer_ids "$replica" >"$TMPDIR/given" || return
    if [[ -n $(list_higher_ids "$local_ids" "$TMPDIR/given") ]]; then
      stop "$(get_replica_name "$replica") has a newer database than this pod, whose volume may have been restored from a snapshot. To copy the newer database, give this pod an empty volume. To keep this pod's database, delete .opennebula-kubernetes/given on the volumes of the other pods."
    fi
  done
}
