# shellcheck shell=bash
# Joins a federation while oned is stopped. Users, groups, ACLs and marketplaces then come from the master. Hosts, images, networks and VMs
# stay local.

load database/live federation/zone identity/credentials identity/serveradmin raft/members raft/solo

# list_zone_endpoints: prints the zone's endpoint, then each replica's
list_zone_endpoints() {
  local replica
  echo "$OPENNEBULA_ZONE_ENDPOINT"
  has_replicas || return 0
  for ((replica = 0; replica < REPLICAS; replica++)); do
    echo "$(get_replica_name "$replica")=$(get_raft_endpoint "$replica")"
  done
}

# describe_count LABEL FROM_CLAUSE: prints "LABEL (COUNT)", or nothing for 0
describe_count() {
  local number
  number=$(ask_live "SELECT COUNT(*) FROM $2") || stop "failed to query the database contents, for the reason above."
  if ((number != 0)); then
    echo "$1 ($number)"
  fi
}

# reject_data_loss: joining deletes local users, and gives their resources to federated users with the same IDs
reject_data_loss() {
  local found others="(uid > 1 OR gid > 1)"
  found=$(
    describe_count "virtual machines" "vm_pool WHERE state <> 6 AND $others"
    describe_count images "image_pool WHERE $others"
    describe_count networks "network_pool WHERE $others"
    describe_count templates "template_pool WHERE $others"
    describe_count services "document_pool WHERE name NOT LIKE 'sunstone-login-%' AND $others"
  )
  if [[ -n $found ]]; then
    stop "federation: users of this front-end own $(paste -sd , <<<"$found" | sed 's/,/, /g'), which would pass to the master's users with the same IDs. Transfer all of them to oneadmin first, for example with \`onevm chown ID oneadmin oneadmin\`."
  fi
  if [[ ${OPENNEBULA_JOIN_FORCE:-} == yes ]]; then
    return 0
  fi
  found=$(describe_count users "user_pool WHERE oid > 1" && describe_count groups "group_pool WHERE oid > 1")
  if [[ -n $found ]]; then
    stop "federation: this front-end has local $(paste -sd , <<<"$found" | sed 's/,/, /g'), which those of the master would replace. Create them on the master, then set federation.force to true."
  fi
}

save_database() {
  local archive
  archive=$HOME/backups/before-federation-$(date -u +%Y%m%dT%H%M%SZ)
  if on_server; then
    archive+=.sql
  else
    archive+=.db
  fi
  mkdir -p "$HOME/backups"
  (umask 077 && if on_server; then dump_live >"$archive"; else cp "$HOME/one.db" "$archive"; fi) ||
    stop "failed to save the existing database, for the reason above."
  say "saved the previous database in $archive"
}

# bootstrap_database: runs a standalone oned to create the tables and default objects
bootstrap_database() {
  say "creating the initial tables of the zone"
  # oned can't bootstrap in federated mode.
  without_mode=MASTER run_with_solo_oned true
}

# has_master_tables: true if an interrupted start already imported the master's tables
has_master_tables() {
  [[ $(ask_live "SELECT COUNT(*) FROM zone_pool WHERE name = '$OPENNEBULA_ZONE' AND oid <> 0") == 1 ]]
}

# join_federation [new]: "new" means that the database was just created
join_federation() {
  local id next=$HOME/.opennebula-kubernetes/serveradmin.next name endpoints
  if [[ ${1:-} != new ]] && ! has_master_tables; then
    reject_data_loss
    save_database
  fi
  say "joining the federation of $OPENNEBULA_MASTER_ONED as zone $OPENNEBULA_ZONE"
  mapfile -t endpoints < <(list_zone_endpoints)
  fetch_tables join "$OPENNEBULA_ZONE" "${endpoints[@]}" <"$next"
  import_tables
  read -r _ id <"$TMPDIR/shared.sql"
  for name in "${SERVICE_AUTHS[@]}"; do write_secret "$HOME/.one/$name" <"$next"; done
  record_zone "$id"
  say "this front-end is now zone $id and has the master's users"
}

# call_master COMMAND...: returns 1 for a rejection, and 75 for a temporary failure
call_master() {
  ruby "$LIBRARY/federation/master.rb" "$@"
}

# fetch_tables COMMAND...: downloads the federated tables
fetch_tables() {
  local code=0 kind schema
  kind=$(get_database_backend)
  schema=$(get_schema_version) || stop_for_now "failed to query the database schema version, for the reason above."
  call_master "$1" "$kind" "$schema" "${@:2}" >"$TMPDIR/shared.sql" || code=$?
  case $code in
  0) ;;
  75) stop_for_now "the federation master $OPENNEBULA_MASTER_ONED didn't send its users, for the reason above." ;;
  *) stop "the federation master $OPENNEBULA_MASTER_ONED rejected this zone, for the reason above." ;;
  esac
}

import_tables() {
  run_transaction <"$TMPDIR/shared.sql" || stop "failed to load the master's tables into the database, for the reason above."
}

get_database_backend() {
  if on_server; then
    echo mysql
  else
    echo sqlite
  fi
}

get_schema_version() {
  ask_live "SELECT version FROM db_versioning ORDER BY oid DESC LIMIT 1"
}

# record_zone ID [ROLE]: also records the shared schema version
record_zone() {
  local schema
  schema=$(get_schema_version) && write_secret "$HOME/$ZONE_FILE" <<<"$1 $schema${2:+ $2}"
}
