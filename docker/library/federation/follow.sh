# shellcheck shell=bash
# Start of a zone in a federation, while no oned runs: the zone follows its master, or it leads.

load database/live federation/join federation/zone identity/credentials runtime/replicas

# follow_master [new]: a zone that has joined goes on without its master
follow_master() {
  local id code=0
  id=$(own_zone)
  [[ $id == 0 || ! $(<"$HOME/$ZONE_FILE") == *master ]] ||
    stop "this front-end is zone $id of a federation that it has left. To join a federation, deploy a new front-end. Otherwise set federation.mode to \"master\"."
  if [[ $id == 0 ]]; then
    ! is_member || leave_to_all "the zone is joining a federation"
    join_federation "$@"
    return
  fi
  is_in_step "$id" || code=$?
  case $code in
  0) [[ ${OPENNEBULA_SOLO:-} != yes ]] || renew_tables "$id" ;;
  3)
    ! is_member || leave_to_all "the master's log doesn't continue from this database"
    renew_tables "$id" yes
    ;;
  *) say "failed to sync with the federation master, for the reason above. This zone continues with its current users" ;;
  esac
}

# is_in_step ID: true if the master can go on from the last shared record of this zone. It can't after it was restored
# from a backup, or if an upgrade has changed its tables; the code is 3 then.
is_in_step() {
  local record schema place=()
  # Other pods of the zone may still run with the former settings.
  is_member || mapfile -t place < <(list_place)
  record=$(ask_live "SELECT fed_index, sqlcmd FROM logdb WHERE fed_index <> 18446744073709551615 ORDER BY fed_index DESC LIMIT 1")
  ask_master follow "$(kind_of_database)" "$OPENNEBULA_ZONE" "$1" "${record%% *}" "${place[@]}" <<<"${record#* }" || return
  read -r _ schema <"$HOME/$ZONE_FILE"
  [[ $schema == "$(own_schema)" ]] || return 3
}

# renew_tables ID [MAY BE OLDER]: the master may have been restored. Then only this zone still knows its later users.
renew_tables() {
  local users="SELECT name FROM user_pool" before='' after lost
  fetch_tables tables
  if [[ -n ${2:-} ]]; then
    before=$(ask_live "$users")
    keep_tables
  fi
  put_tables
  record_zone "$1"
  say "copied the users from the master again"
  after=$(ask_live "$users")
  lost=$(grep -vxFf <(echo "$after") <<<"$before" | paste -sd ' ') || true
  [[ -z $lost ]] || say "the master is missing users that this zone had: $lost. Recreate them on the master, or restore a later backup of the master"
}

# go_alone: a master that runs without `federation` doesn't log for other zones what is shared, so its log can't go on where it ended
go_alone() {
  local role=
  read -r _ _ role < <(cat "$HOME/$ZONE_FILE" 2>/dev/null) || true
  [[ $role != alone && $(ask_live "SELECT COUNT(*) > 1 FROM zone_pool" 2>/dev/null) == 1 ]] || return 0
  record_zone 0 alone
}

# lead: a master that was alone, or a zone that leaves its master. Its part of the log begins anew, so that others copy its tables when they
# follow it. oned sends the last record first, and only if there is one before it. To a zone that still follows the former master it must send
# nothing, so it gets no address of others until they say theirs.
lead() {
  local id schema role='' leaves=''
  read -r id schema role < <(cat "$HOME/$ZONE_FILE" 2>/dev/null) || true
  [[ -n $id && $role != master ]] || return 0
  ! is_member || leave_to_all "the zone is becoming the federation master"
  [[ $role == alone ]] ||
    leaves="UPDATE zone_pool SET body = REPLACE(REPLACE(body, 'https://', 'http://'), 'http://', 'http://localhost:1/left/') WHERE oid <> $id;"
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
