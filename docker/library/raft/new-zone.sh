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

# are_all_unmarked MARKERS: true if none of these volumes belongs to a zone
are_all_unmarked() {
  ! grep -qv '^none$' <<<"$1"
}

# is_unmonitored DATASTORE: true if the local oned reports no capacity for the datastore with this ID
is_unmonitored() {
  [[ $(ruby --disable=gems "$LIBRARY/runtime/oned.rb" 10 "127.0.0.1:$ONED_PORT" one.datastore.info "$1" 2>&1) == *'<TOTAL_MB>0<'* ]]
}

has_unmonitored_datastore() {
  local images=1 files=2
  is_unmonitored "$images" || is_unmonitored "$files"
}

# prepare_zone: sets the zone's servers in a solo oned, and lets it monitor the default image and file datastores. oned does that
# 15 s after its start, when no replica leads yet, and then every 5 minutes. Until then, it rejects images for lack of space.
prepare_zone() {
  local deadline=$((SECONDS + 30))
  set_servers env || return
  while ((SECONDS < deadline)) && has_unmonitored_datastore; do sleep 1; done
}

# is_zone_prepared: true if the database has a zone whose servers are the replicas
is_zone_prepared() {
  has_database || return 1
  [[ -n $(read_stored_zone 2>/dev/null || true) ]] || return 1
  [[ -z $(read_stored_zone | plan_server_changes) ]]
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
  if ! is_zone_prepared; then
    say "creating a zone with $REPLICAS servers"
    run_with_solo_oned prepare_zone
  fi
  # A new database needs no serveradmin rotation.
  if [[ -n ${OPENNEBULA_SERVERADMIN_GENERATION:-} && ! -s $state_directory/serveradmin ]]; then
    write_secret "$state_directory/serveradmin" <<<"$OPENNEBULA_SERVERADMIN_GENERATION"
  fi
  write_marker seed "$epoch" || stop "failed to write $MARKER, for the reason above."
  record_epoch "$epoch" "${1:-}"
}

# reject_stale_replicas EPOCH: exits if the first pod lost its volume after a scale-down, when it had the only current data
reject_stale_replicas() {
  local replica found
  for replica in $(list_peers); do
    found=$(run_in_replica "$replica" 'cat .opennebula-kubernetes/raft-handed 2>/dev/null || true' </dev/null) || return 1
    if [[ $found == "$1" ]]; then
      stop "the first pod has no database, and the databases of the other pods predate the scale-down of \`replicas\` to 1. Restore a backup, or delete $MARKER-handed in each pod to continue with those databases."
    fi
  done
}

# resume_local_epoch EPOCH PEER_MARKERS: continues the zone of this pod's volume, if a quorum of the volumes belongs to it
resume_local_epoch() {
  local epoch=$1 peer_markers=$2
  if (($(grep -c " $epoch\$" <<<"$peer_markers") >= REPLICAS / 2)); then
    record_epoch "$epoch"
  else
    say_once "waiting: too few of the other pods' volumes belong to this pod's zone"
    return 1
  fi
}

# resume_peer_epoch PEER_MARKERS: continues the zone of the other pods, if they form a quorum without this pod
resume_peer_epoch() {
  local counts volumes epoch
  counts=$(sort <<<"$1" | uniq -c | awk '{ print $1, $3 }')
  read -r volumes epoch < <(sort -rn <<<"$counts")
  if ((volumes <= REPLICAS / 2)); then
    say_once "waiting: no zone has more than half of the volumes"
    return 1
  fi
  if ! is_restore_requested; then
    reject_stale_replicas "$epoch" || return 1
  fi
  record_epoch "$epoch"
}

create_first_epoch() {
  if has_database && ! reject_outdated_seed; then
    say_once "waiting for the other pods to report the age of their databases"
    return 1
  fi
  # shellcheck disable=SC2119
  create_zone
}

# initialize_epoch: the ConfigMap has no epoch, so the zone is new, or its volumes remain from a destroyed deployment
initialize_epoch() {
  local role epoch peer_markers
  read -r role epoch < <(read_marker)
  if ! peer_markers=$(list_peer_markers); then
    say_once "waiting for the other pods to report the state of their volumes"
    return 1
  fi
  if [[ $role == seed ]]; then
    # Zone creation was interrupted before it recorded the epoch.
    record_epoch "$epoch"
  elif [[ $role != none && $role != copying ]]; then
    resume_local_epoch "$epoch" "$peer_markers"
  elif [[ $role == none ]] && has_database; then
    # This pod has been running standalone.
    create_first_epoch
  elif are_all_unmarked "$peer_markers"; then
    # No other replica has a database, and even an interrupted copy leaves a complete one here: the old or the new.
    create_first_epoch
  else
    resume_peer_epoch "$peer_markers"
  fi
}
