# shellcheck shell=bash
# Has this zone join a federation, while no oned runs. Users, groups, permissions and marketplaces are the master's then; hosts,
# images, networks and virtual machines stay the zone's own.

load database/live federation/zone identity/credentials identity/serveradmin raft/members raft/solo

# list_place: address of this zone for the master and other zones, and its servers, if there are several pods
list_place() {
  local each
  echo "$OPENNEBULA_ZONE_ENDPOINT"
  has_members || return 0
  for ((each = 0; each < REPLICAS; each++)); do
    echo "$(member_name "$each")=$(endpoint "$each")"
  done
}

# count WHAT FROM: "WHAT (NUMBER)", or nothing for 0
count() {
  local number
  number=$(ask_live "SELECT COUNT(*) FROM $2") || stop "failed to query the database contents, for the reason above."
  ((number == 0)) || echo "$1 ($number)"
}

# refuse_losses: users of this front-end would be lost, and another one of the federation would get what they own
refuse_losses() {
  local found others="(uid > 1 OR gid > 1)"
  found=$(
    count "virtual machines" "vm_pool WHERE state <> 6 AND $others"
    count images "image_pool WHERE $others"
    count networks "network_pool WHERE $others"
    count templates "template_pool WHERE $others"
    count services "document_pool WHERE name NOT LIKE 'sunstone-login-%' AND $others"
  )
  [[ -z $found ]] ||
    stop "federation: users of this front-end own $(paste -sd , <<<"$found" | sed 's/,/, /g'), which would pass to the master's users with the same IDs. Transfer all of them to oneadmin first, for example with \`onevm chown ID oneadmin oneadmin\`."
  [[ ${OPENNEBULA_JOIN_FORCE:-} != yes ]] || return 0
  found=$(count users "user_pool WHERE oid > 1" && count groups "group_pool WHERE oid > 1")
  [[ -z $found ]] ||
    stop "federation: this front-end has local $(paste -sd , <<<"$found" | sed 's/,/, /g'), which those of the master would replace. Create them on the master, then set federation.force to true."
}

# keep_tables: the database as it was before it got the master's
keep_tables() {
  local kept
  kept=$HOME/backups/before-federation-$(date -u +%Y%m%dT%H%M%SZ)
  if on_server; then kept+=.sql; else kept+=.db; fi
  mkdir -p "$HOME/backups"
  (umask 077 && if on_server; then dump_live >"$kept"; else cp "$HOME/one.db" "$kept"; fi) ||
    stop "failed to save the existing database, for the reason above."
  say "saved the previous database in $kept"
}

# make_first_tables: oned makes them, and the objects that each zone has, as a front-end of its own
make_first_tables() {
  say "creating the initial tables of the zone"
  # A federation takes only a database that has them.
  without_mode=MASTER while_solo true
}

# has_tables: true if the zone got the master's tables already, in a start that was interrupted
has_tables() {
  [[ $(ask_live "SELECT COUNT(*) FROM zone_pool WHERE name = '$OPENNEBULA_ZONE' AND oid <> 0") == 1 ]]
}

# join_federation [new]: "new" if this front-end has nothing of its own yet
join_federation() {
  local id next=$HOME/.opennebula-kubernetes/serveradmin.next name place
  if [[ ${1:-} != new ]] && ! has_tables; then
    refuse_losses
    keep_tables
  fi
  say "joining the federation of $OPENNEBULA_MASTER_ONED as zone $OPENNEBULA_ZONE"
  mapfile -t place < <(list_place)
  fetch_tables join "$OPENNEBULA_ZONE" "${place[@]}" <"$next"
  put_tables
  read -r _ id <"$TMPDIR/shared.sql"
  for name in "${SERVICE_AUTHS[@]}"; do write_secret "$HOME/.one/$name" <"$next"; done
  record_zone "$id"
  say "this front-end is now zone $id and has the master's users"
}

# ask_master COMMAND...: fails with 1 if the master refuses, and with 75 if it may do so later
ask_master() {
  ruby "$LIBRARY/federation/master.rb" "$@"
}

# fetch_tables COMMAND...: gets the tables that the master shares
fetch_tables() {
  local code=0 kind schema
  kind=$(kind_of_database)
  schema=$(own_schema) || stop_for_now "failed to query the database schema version, for the reason above."
  ask_master "$1" "$kind" "$schema" "${@:2}" >"$TMPDIR/shared.sql" || code=$?
  case $code in
  0) ;;
  75) stop_for_now "the federation master $OPENNEBULA_MASTER_ONED didn't send its users, for the reason above." ;;
  *) stop "the federation master $OPENNEBULA_MASTER_ONED rejected this zone, for the reason above." ;;
  esac
}

# put_tables: into the database
put_tables() {
  run_transaction <"$TMPDIR/shared.sql" || stop "failed to load the master's tables into the database, for the reason above."
}

kind_of_database() {
  if on_server; then echo mysql; else echo sqlite; fi
}

own_schema() {
  ask_live "SELECT version FROM db_versioning ORDER BY oid DESC LIMIT 1"
}

# record_zone ID [ROLE]: stores them on the volume, with the version of the shared tables
record_zone() {
  local schema
  schema=$(own_schema) && write_secret "$HOME/$ZONE_FILE" <<<"$1 $schema${2:+ $2}"
}
