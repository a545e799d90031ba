# shellcheck shell=bash
# Creates a zone in the first pod if the ConfigMap has no epoch yet.

load backup/restored-files database/check identity/credentials raft/standalone raft/member-database raft/members raft/rebuild-zone raft/solo \
  raft/zone-servers runtime/ports runtime/replicas

# record_epoch EPOCH [PREVIOUS]: updates the ConfigMap through the raft role, which has the ServiceAccount token
record_epoch() {
  local found=
  write_secret "$RAFT_RUN/record" <<<"$1 ${2:-}"
  until [[ $found == "$1" ]]; do
    sleep 0.2
    read -r found _ <"$RAFT_RUN/epoch"
  done
}

# list_peer_markers: fails unless all replicas respond
list_peer_markers() {
  local replica
  for replica in $(list_peers); do read_peer_marker "$replica" || return 1; done
}

# is_unmonitored DATASTORE: true if the local oned reports no capacity for the datastore with this ID
is_unmonitored() {
  [[ $(ruby --disable=gems "$LIBRARY/runtime/oned.rb" 10 "127.0.0.1:$ONED_PORT" one.datastore.info "$1" 2>&1) == *'<TOTAL_MB>0<'* ]]
}

# prepare_zone: sets the zone's servers in a solo oned, and lets it monitor the default image and file datastores. oned does that
# 15 s after its start, when no replica leads yet, and then every 5 minutes. Until then, it rejects images for lack of space.
prepare_zone() {
  local deadline=$((SECONDS + 30))
  set_servers env || return
  while ((SECONDS < deadline)) && { is_unmonitored 1 || is_unmonitored 2; }; do sleep 1; done
}

# create_zone [PREVIOUS_EPOCH]: seeds the zone from the first pod's database, or from a new one
# shellcheck disable=SC2120
create_zone() {
  local epoch state_directory=$HOME/.opennebula-kubernetes
  epoch=$(generate_hex 8)
  if is_restore_requested; then
    refuse_second
    restore_zone
  fi
  OPENNEBULA_SOLO=yes /usr/local/bin/entrypoint database || exit
  if ! has_database || [[ $(read_stored_zone 2>/dev/null || true) == "" ]] || [[ -n $(read_stored_zone | plan_server_changes) ]]; then
    say "creating a zone with $REPLICAS servers"
    run_with_solo_oned prepare_zone
  fi
  # A new database needs no serveradmin rotation.
  [[ -z ${OPENNEBULA_SERVERADMIN_GENERATION:-} || -s $state_directory/serveradmin ]] ||
    write_secret "$state_directory/serveradmin" <<<"$OPENNEBULA_SERVERADMIN_GENERATION"
  write_marker seed "$epoch" || stop "failed to write $MARKER, for the reason above."
  record_epoch "$epoch" "${1:-}"
}

# reject_stale_replicas EPOCH: exits if the first pod lost its volume after a scale-down, when it had the only current data
reject_stale_replicas() {
  local replica found
  for replica in $(list_peers); do
    found=$(run_in_replica "$replica" 'cat .opennebula-kubernetes/raft-handed 2>/dev/null || true' </dev/null) || return 1
    [[ $found != "$1" ]] ||
      stop "the first pod has no database, and the databases of the other pods predate the scale-down of \`replicas\` to 1. Restore a backup, or delete $MARKER-handed in each pod to continue with those databases."
  done
}

# initialize_epoch: the ConfigMap has no epoch, so the zone is new, or its volumes remain from a destroyed deployment
initialize_epoch() {
  local role epoch found number
  read -r role epoch < <(read_marker)
  found=$(list_peer_markers) || { say_once "waiting for the other pods to report the state of their volumes" && return 1; }
  if [[ $role == seed ]]; then
    # Zone creation was interrupted before it recorded the epoch.
    record_epoch "$epoch"
  elif [[ $role != none && $role != copying ]]; then
    (($(grep -c " $epoch\$" <<<"$found") >= REPLICAS / 2)) ||
      { say_once "waiting: too few of the other pods' volumes belong to this pod's zone" && return 1; }
    record_epoch "$epoch"
  elif { [[ $role == none ]] && has_database; } || ! grep -qv '^none$' <<<"$found"; then
    # An interrupted copy leaves either the old or the new database, and no other replica has one.
    ! has_database || reject_outdated_seed || { say_once "waiting for the other pods to report the age of their databases" && return 1; }
    # shellcheck disable=SC2119
    create_zone
  else
    found=$(sort <<<"$found" | uniq -c | awk '{ print $1, $3 }')
    read -r number epoch < <(sort -rn <<<"$found")
    ((number > REPLICAS / 2)) || { say_once "waiting: no zone has more than half of the volumes" && return 1; }
    is_restore_requested || reject_stale_replicas "$epoch" || return 1
    record_epoch "$epoch"
  fi
}
