# shellcheck shell=bash
# Prepares a federated zone as slave or master, before oned starts.

load database/live federation/join federation/zone identity/credentials runtime/replicas

# The exit code of is_in_sync, and of master.rb, if the master's log doesn't continue from this zone's.
readonly OUT_OF_SYNC=3

# follow_master [new]: a zone that has already joined starts even if the master is unavailable
follow_master() {
  local id code=0
  id=$(get_zone_id)
  if [[ $id != 0 && $(<"$HOME/$ZONE_FILE") == *master ]]; then
    stop "this front-end is zone $id of a federation that it has left. To join a federation, deploy a new front-end. Otherwise set federation.mode to \"master\"."
  fi
  if [[ $id == 0 ]]; then
    if is_replicated; then
      exit_for_rebuild "the zone is joining a federation"
    fi
    join_federation "$@"
    return
  fi
  is_in_sync "$id" || code=$?
  case $code in
  0)
    if [[ ${OPENNEBULA_SOLO:-} == yes ]]; then
      resync_tables "$id"
    fi
    ;;
  "$OUT_OF_SYNC")
    if is_replicated; then
      exit_for_rebuild "the master's log doesn't continue from this database"
    fi
    resync_tables "$id" yes
    ;;
  *) say "failed to sync with the federation master, for the reason above. This zone continues with its current users" ;;
  esac
}

# is_in_sync ID: true if the master can replicate from this zone's last federated record. Returns OUT_OF_SYNC if a restore or schema upgrade prevents
# that.
is_in_sync() {
  local record schema endpoints=()
  # Other replicas may still run with the previous settings.
  is_replicated || mapfile -t endpoints < <(list_zone_endpoints)
  record=$(ask_live "SELECT fed_index, sqlcmd FROM logdb WHERE fed_index <> 18446744073709551615 ORDER BY fed_index DESC LIMIT 1")
  call_master follow "$(get_database_backend)" "$OPENNEBULA_ZONE" "$1" "${record%% *}" "${endpoints[@]}" <<<"${record#* }" || return
  read -r _ schema <"$HOME/$ZONE_FILE"
  [[ $schema == "$(get_schema_version)" ]] || return "$OUT_OF_SYNC"
}

# resync_tables ID [SAVE]: SAVE first backs up the database, because a restored master may lack users that only this zone has
resync_tables() {
  local users="SELECT name FROM user_pool" before='' after lost
  fetch_tables tables
  if [[ -n ${2:-} ]]; then
    before=$(ask_live "$users")
    save_database
  fi
  import_tables
  record_zone "$1"
  say "copied the users from the master again"
  after=$(ask_live "$users")
  lost=$(grep -vxFf <(echo "$after") <<<"$before" | paste -sd ' ') || true
  if [[ -n $lost ]]; then
    say "the master is missing users that this zone had: $lost. Recreate them on the master, or restore a later backup of the master"
  fi
}

has_other_zones() {
  [[ $(ask_live "SELECT COUNT(*) > 1 FROM zone_pool" 2>/dev/null) == 1 ]]
}

# mark_standalone: a master that runs without `federation` logs no federated records, which leaves a gap in its log
mark_standalone() {
  local role=
  read -r _ _ role < <(cat "$HOME/$ZONE_FILE" 2>/dev/null) || true
  if [[ $role != alone ]] && has_other_zones; then
    record_zone 0 alone
  fi
}

# promote_to_master: restarts the federated log of a standalone master or a departing slave, so that followers copy its tables. Inserts two
# records, because oned sends the last one only if it has a predecessor. A departing slave invalidates the other zones' endpoints until they
# register, because they may still follow the previous master.
promote_to_master() {
  local id schema role='' leaves=''
  read -r id schema role < <(cat "$HOME/$ZONE_FILE" 2>/dev/null) || true
  if [[ -z $id || $role == master ]]; then
    return 0
  fi
  if is_replicated; then
    exit_for_rebuild "the zone is becoming the federation master"
  fi
  if [[ $role != alone ]]; then
    leaves="UPDATE zone_pool SET body = REPLACE(REPLACE(body, 'https://', 'http://'), 'http://', 'http://localhost:1/left/') WHERE oid <> $id;"
  fi
  local record="INSERT INTO logdb (log_index, term, sqlcmd, timestamp, fed_index, applied)
    SELECT log_index + 1, term, sqlcmd, timestamp, log_index + 1, '1' FROM logdb ORDER BY log_index DESC LIMIT 1;"
  run_transaction <<<"BEGIN; UPDATE logdb SET fed_index = 18446744073709551615 WHERE fed_index <> 18446744073709551615;
    $leaves $record $record COMMIT;" || stop "failed to promote the zone to master, for the reason above."
  write_secret "$HOME/$ZONE_FILE" <<<"$id $schema master"
  if [[ -n $leaves ]]; then
    say "zone $id has left its master and keeps its current users"
  else
    say "this master ran without \`federation\`. Restart the pods of the other zones so that they copy the changes"
  fi
}
