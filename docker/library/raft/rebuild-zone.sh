# shellcheck shell=bash
# Some changes concern the databases of all pods at once: another schema, another password of oneadmin or serveradmin,
# another number of replicas, a restored backup. The first pod makes them in the newest of the databases while the others
# stand by. The result gets a new epoch, and the others copy it. The ConfigMap says that this is being done, so that a start
# that was interrupted goes on with it.

load backup/restored-files database/live identity/credentials identity/serveradmin raft/copy-database raft/log \
  raft/member-database raft/members raft/new-zone raft/status raft/zone-servers runtime/replicas

# On the volume: the epoch that this pod is replacing.
readonly REBUILDING=$HOME/.opennebula-kubernetes/raft-anew
readonly REBUILD_WANTED=$RAFT_RUN/anew-wanted RESTORE_WANTED=/run/restore-wanted

is_rebuilding() {
  [[ -s $REBUILDING && $(<"$REBUILDING") == "$1" ]]
}

wants_restore() {
  [[ -s $RESTORE_WANTED ]] && ! is_marked "$MARK" "$(<"$RESTORE_WANTED")"
}

# has_other_servers: true if the zone in this database has other servers than these pods
has_other_servers() {
  local zone
  ! zone=$(stored_zone 2>/dev/null) || [[ -n $(server_steps <<<"$zone") ]]
}

# Result of check_database: yes if oned can start with this database as it is, else no; empty before the check.
usable=

check_database() {
  local code=0
  announce_serveradmin "$HOME"
  usable=no
  if wants_restore || has_other_servers; then return; fi
  # Fetched for a restore that another pod has made. One that has begun here is taken back with the next zone.
  [[ -s $BEFORE ]] || forget_begun
  /usr/local/bin/entrypoint database || code=$?
  case $code in
  0) usable=yes ;;
  "$CHANGES_ALL") ;;
  *) exit "$code" ;;
  esac
}

# is_zone_running: true if the zone runs with its former databases
is_zone_running() {
  local each
  if [[ $(ordinal) != 0 ]]; then
    raft_status "$(raft_address 0)" >/dev/null
    return
  fi
  for each in $(others); do
    ! raft_status "$(raft_address "$each")" >/dev/null || return 0
  done
  return 1
}

# keeps_database EPOCH REBUILT: true if this pod starts with its database. If not, it waits for a new one, or makes it.
keeps_database() {
  [[ -n $usable ]] || check_database
  if [[ $usable == yes ]] && ! is_rebuilding "$1" && { [[ $2 != "$1" ]] || is_zone_running; }; then
    rm -f "$STANDBY" "$REBUILD_WANTED"
    return
  fi
  [[ $usable == yes ]] || write_secret "$REBUILD_WANTED" <<<"$1"
  if [[ $(ordinal) == 0 ]]; then
    rebuild_zone "$1"
  else
    : >"$STANDBY"
    say_once "standing by: $(member_name 0) will update the database of all replicas when it restarts"
    sleep 1
  fi
  return 1
}

# state_at_rest: epoch of a volume, term and index of its newest log record, in the pod where it runs; fails if its database
# differs from the zone's
state_at_rest() {
  local role epoch record
  [[ -s $HOME/.opennebula-kubernetes/raft ]] && read -r role epoch <"$HOME/.opennebula-kubernetes/raft" && [[ $role != diverged ]] && ! has_skipped_record && record=$(last_record) &&
    echo "$epoch $record"
}

# state_of_standby ORDINAL: the same of another pod; fails unless it stands by
state_of_standby() {
  run_in "$1" bash -s 2>/dev/null <<<"$(declare -f "${ASKING[@]}" last_record has_skipped_record state_at_rest)
NEWEST_APPLIED=$(printf '%q' "$NEWEST_APPLIED")
[[ -e $STANDBY ]] && state_at_rest"
}

# newest EPOCH: ordinal of the pod with the newest log record. If more than half of the pods stand by, no acknowledged write
# is newer. After another number of replicas, all of them must.
newest() {
  local each own epoch term index found='' number=0 highest=-1 last=-1 needed=$((REPLICAS / 2 + 1))
  own=$(ordinal)
  if ! has_database; then
    needed=$((REPLICAS - 1))
  elif has_other_servers; then
    needed=$REPLICAS
  fi
  for each in "$own" $(others); do
    read -r epoch term index < <(if [[ $each == "$own" ]]; then state_at_rest; else state_of_standby "$each"; fi) || continue
    [[ $epoch == "$1" && -n $index ]] || continue
    ((++number))
    if ((term > highest || (term == highest && index > last))); then found=$each highest=$term last=$index; fi
  done
  ((number >= needed)) && echo "$found"
}

# make_next_zone EPOCH: in the place of this one. If the pod is lost before the ConfigMap names the new zone, the next one goes on with it.
make_next_zone() {
  must_write "$REBUILDING" <<<"$1"
  make_zone "$1"
  rm -f "$REBUILDING"
}

# others_stand_by: true if no other pod runs, or can start with a database of its own
others_stand_by() {
  local each
  for each in $(others); do run_in "$each" "[ -e $STANDBY ]" </dev/null 2>/dev/null || return; done
}

# do_without_leader EPOCH REBUILT: only in the first pod, which has no database of this zone while nobody leads
do_without_leader() {
  local found
  if [[ $2 == "$1" ]] || wants_restore; then
    rebuild_zone "$1"
  elif found=$(markers_of_others) && ! grep -qv '^none$' <<<"$found"; then
    stop "the volumes of all pods are new, but this front-end had a database. Restore a backup, or run \`destroy\` and \`up\` to start a new cloud."
  else
    refuse_handed "$1" || true
  fi
}

# rebuild_zone EPOCH: only in the first pod. A backup can also take the place of databases that most pods have lost.
rebuild_zone() {
  local from=
  is_rebuilding "$1" || from=$(newest "$1") || { wants_restore && others_stand_by && from=$(ordinal); } ||
    { say_once "waiting until enough pods are on standby for the new database" && return; }
  if ! is_rebuilding "$1" && [[ $from != "$(ordinal)" ]]; then
    ! copy_from "$from" || use_copy "$1"
    usable=
    return
  fi
  say "updating the database of all replicas"
  must_write "$REBUILDING" <<<"$1"
  { wants_restore && ! unapplied &>/dev/null; } || apply_log
  make_next_zone "$1"
  usable=
}
