# shellcheck shell=bash
# Detects a database that is older than the data volume, and treats it as restored. Causes include a server restore, a failover to a lagging
# server, and a manual rollback to a copy in `backups`.

load database/connection database/live database/restore-sql runtime/replicas

# The last ID that oned allocated in each pool.
readonly LAST_IDS_FILE=$HOME/.opennebula-kubernetes/given

# list_last_ids: prints "POOL ID" for each zone-local pool
list_last_ids() {
  ask_live "SELECT tablename, last_oid FROM pool_control WHERE tablename IN ($(printf "'%s', " "${EMPTY_POOLS[@]}")'')
    AND tablename <> 'marketplaceapp_pool' AND tablename <> 'marketplace_pool' ORDER BY tablename"
}

# list_lower_ids IDS OTHER_IDS: prints the minimum for each pool in both lists
list_lower_ids() {
  awk 'NR == FNR { last[$1] = $2; next } $1 in last { print $1, ($2 < last[$1] ? $2 : last[$1]) }' <(echo "$1") <(echo "$2")
}

# list_higher_ids IDS [FILE]: prints the recorded IDs that exceed IDS
list_higher_ids() {
  local file=${2:-$LAST_IDS_FILE}
  if [[ -s $file ]]; then
    awk -v file="$file" 'FILENAME != file { now[$1] = $2; next } $2 > now[$1] + 0' - "$file" <<<"$1"
  fi
}

# record_last_ids: runs periodically. An ID counts only when seen twice, because oned reuses it after a failed insert. Recorded IDs never
# decrease: they are the only evidence of a rollback.
last_seen_ids=
record_last_ids() {
  local previous_ids=$last_seen_ids confirmed_ids lost_ids
  last_seen_ids=$(list_last_ids 2>/dev/null) || return
  confirmed_ids=$(list_lower_ids "$previous_ids" "$last_seen_ids") || return
  [[ -n $confirmed_ids ]] || return
  # The first oned may run for months. If its database is lost, the next start must not treat this volume as new.
  if [[ ! -s $DATABASE_MARKER ]]; then
    write_secret "$DATABASE_MARKER" <<<"$(get_database_address)"
  fi
  lost_ids=$(list_higher_ids "$confirmed_ids")
  if [[ -n $lost_ids ]]; then
    # Wait one round, because a manual restore may still be in progress.
    [[ -n $(list_higher_ids "$previous_ids") ]] || return 0
    if ! request_oned_restart; then
      repair_if_leader "$lost_ids" || return
      last_seen_ids=
    fi
  elif [[ ! -e $LAST_IDS_FILE || $(<"$LAST_IDS_FILE") != "$confirmed_ids" ]]; then
    write_secret "$LAST_IDS_FILE" <<<"$confirmed_ids"
  fi
}

# Overridden by raft/outdated.sh.
request_oned_restart() {
  return 1
}

repair_if_leader() {
  if is_leader; then
    repair_through_oned "$1"
  fi
}

# repair_through_oned IDS: oned replicates the change
repair_through_oned() {
  say "the database has become older than this volume, which records newer objects: treating the database as restored"
  print_repair_sql "$1" | ruby --disable=gems "$LIBRARY/database/through_oned.rb" || say "failed to update the outdated database, for the reason above; retrying"
}

# repair_outdated_database: raises the ID counters, and suspends automatic actions until a consistency check has covered all hosts
repair_outdated_database() {
  local last_ids lost_ids statements
  [[ -s $LAST_IDS_FILE ]] || return 0
  last_ids=$(list_last_ids) || stop "failed to query the database for its object IDs, for the reason above."
  lost_ids=$(list_higher_ids "$last_ids")
  [[ -n $lost_ids ]] || return 0
  say "the database is older than this volume, which records newer objects: treating the database as restored"
  statements=$(print_repair_sql "$lost_ids") || stop "failed to query the age of the database, for the reason above."
  run_transaction <<<"BEGIN; $statements COMMIT;" || stop "failed to update the outdated database, for the reason above."
}

# print_repair_sql IDS: raises the counters last, so that an interrupted repair is detected again
print_repair_sql() {
  local time tables names="name FROM sqlite_master"
  if on_server; then
    names="table_name FROM information_schema.tables WHERE table_schema = DATABASE()"
  fi
  # Dates the database by its latest VM history record, or else its creation time.
  time=$(ask_live "SELECT COALESCE(MAX(CASE WHEN etime > stime THEN etime ELSE stime END), (SELECT MAX(timestamp) FROM db_versioning)) FROM history") || return
  tables=$(ask_live "SELECT $names") || return
  print_restore_marker_sql "$time" "" "$tables" || return
  print_suspend_sql "" "$tables" || return
  print_logout_sql "" "$tables" || return
  print_skip_addresses_sql "" "$tables" ask_live || return
  sed -E "s/(.*) (.*)/REPLACE INTO pool_control (tablename, last_oid) VALUES ('\1', \2);/" <<<"$1"
  print_skip_ids_sql "" "$tables"
}
