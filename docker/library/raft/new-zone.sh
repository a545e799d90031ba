# shellcheck shell=bash
# Makes a zone in the first pod, where the ConfigMap names no database yet.

load backup/restored-files database/check identity/credentials raft/alone raft/member-database raft/members raft/rebuild-zone raft/solo \
  raft/zone-servers runtime/ports runtime/replicas

# record_epoch EPOCH [FORMER]: in the ConfigMap, through the role raft, which has the service account
record_epoch() {
  local found=
  write_secret "$RAFT_RUN/record" <<<"$1 ${2:-}"
  until [[ $found == "$1" ]]; do
    sleep 0.2
    read -r found _ <"$RAFT_RUN/epoch"
  done
}

# markers_of_others: fails unless all pods answer
markers_of_others() {
  local each
  for each in $(others); do marker_of "$each" || return 1; done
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

# make_zone [FORMER EPOCH]: makes a zone of the database on this volume, or of a new one; only in the first pod
# shellcheck disable=SC2120
make_zone() {
  local epoch kept=$HOME/.opennebula-kubernetes
  epoch=$(random_hex 8)
  if wants_restore; then
    refuse_second
    restore_zone
  fi
  OPENNEBULA_SOLO=yes /usr/local/bin/entrypoint database || exit
  if ! has_database || [[ $(stored_zone 2>/dev/null || true) == "" ]] || [[ -n $(stored_zone | server_steps) ]]; then
    say "creating a zone with $REPLICAS servers"
    while_solo prepare_zone
  fi
  # A new database has the password of serveradmin that is asked for.
  [[ -z ${OPENNEBULA_SERVERADMIN_GENERATION:-} || -s $kept/serveradmin ]] ||
    write_secret "$kept/serveradmin" <<<"$OPENNEBULA_SERVERADMIN_GENERATION"
  write_marker seed "$epoch" || stop "failed to write $MARKER, for the reason above."
  record_epoch "$epoch" "${1:-}"
}

# refuse_handed EPOCH: while the first pod was the only one, it alone had the cloud, and then it has lost its volume
refuse_handed() {
  local each found
  for each in $(others); do
    found=$(run_in "$each" 'cat .opennebula-kubernetes/raft-handed 2>/dev/null || true' </dev/null) || return 1
    [[ $found != "$1" ]] ||
      stop "the first pod has no database, and the databases of the other pods predate the scale-down of \`replicas\` to 1. Restore a backup, or delete $MARKER-handed in each pod to continue with those databases."
  done
}

# begin: the ConfigMap has no epoch: the zone is new, or an earlier deployment with its volumes was destroyed
begin() {
  local role epoch found number
  read -r role epoch < <(marker)
  found=$(markers_of_others) || { say_once "waiting for the other pods to report the state of their volumes" && return 1; }
  if [[ $role == seed ]]; then
    # A start that made the zone was interrupted before it recorded the epoch.
    record_epoch "$epoch"
  elif [[ $role != none && $role != copying ]]; then
    (($(grep -c " $epoch\$" <<<"$found") >= REPLICAS / 2)) ||
      { say_once "waiting: too few of the other pods' volumes belong to this pod's zone" && return 1; }
    record_epoch "$epoch"
  elif { [[ $role == none ]] && has_database; } || ! grep -qv '^none$' <<<"$found"; then
    # If a copy was being put in the place of this database, one of the two is there, and nobody else has any.
    ! has_database || refuse_older || { say_once "waiting for the other pods to report the age of their databases" && return 1; }
    # shellcheck disable=SC2119
    make_zone
  else
    found=$(sort <<<"$found" | uniq -c | awk '{ print $1, $3 }')
    read -r number epoch < <(sort -rn <<<"$found")
    ((number > REPLICAS / 2)) || { say_once "waiting: no zone has more than half of the volumes" && return 1; }
    wants_restore || refuse_handed "$epoch" || return 1
    record_epoch "$epoch"
  fi
}
