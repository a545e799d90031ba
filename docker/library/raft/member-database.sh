# shellcheck shell=bash
# Copies and replaces a replica's database: its SQLite file, or its own database on the shared server.

load identity/credentials database/connection database/dump database/live database/sqlite-copy database/tables

# Staging directory for the files from another replica.
readonly INCOMING_DIR=$HOME/joining

# list_server_tables: omits the ownership table
list_server_tables() {
  on_server || return 0
  ask_live "SELECT table_name FROM information_schema.tables
    WHERE table_schema = DATABASE() AND table_name <> 'opennebula_kubernetes_cloud'" ||
    stop_for_now "failed to list the tables of database $(get_database_address), for the reason above."
}

# has_database: also checks the volume, because a server's database outlives a lost volume
has_database() {
  local tables
  if ! on_server; then
    [[ -s $HOME/one.db ]]
    return
  fi
  [[ -s $HOME/.one/one_key ]] || return 1
  if [[ -s $DATABASE_MARKER && $(<"$DATABASE_MARKER") != "$(get_database_address)" ]]; then
    # The volume was last used with another database.
    return 1
  fi
  tables=$(list_server_tables) || exit
  grep -x user_pool <<<"$tables" >/dev/null
}

# copy_database FILE: safe while oned runs. Includes the database's character set, which oned requires to match the tables.
copy_database() {
  if on_server; then
    {
      ask_live "SELECT CONCAT('ALTER DATABASE CHARACTER SET ', default_character_set_name, ' COLLATE ', default_collation_name,
        ';') FROM information_schema.schemata WHERE schema_name = DATABASE()" && dump_live
    } >"$1"
  else
    copy_sqlite "$1"
  fi
}

# find_copy_corruption: prints nothing if the copy is intact
find_copy_corruption() {
  local response
  if on_server; then
    tail -n 1 "$INCOMING_DIR/one.db" | grep -a '^-- Dump completed' >/dev/null || echo "the dump is truncated"
  else
    response=$(sqlite3 -bail "$INCOMING_DIR/one.db" "PRAGMA integrity_check" 2>&1) || true
    if [[ $response != ok ]]; then
      echo "$response"
    fi
  fi
}

# reject_foreign_database: another front-end on the server may use the same database name
reject_foreign_database() {
  local tables owner_id
  tables=$(list_server_tables) || exit
  [[ -n $tables ]] || return 0
  owner_id=$(ask_live "SELECT cloud FROM opennebula_kubernetes_cloud") || owner_id=unknown
  if [[ -n $owner_id && $owner_id == "$(HOME=$INCOMING_DIR get_cloud_id)" ]]; then
    return 0
  fi
  # After restoring another cloud's backup, the database still has this volume's cloud ID.
  if [[ -s $HOME/.one/one_key && $owner_id == "$(get_cloud_id)" ]]; then
    return 0
  fi
  stop "database $(get_database_address), which is assigned to this pod, contains another front-end's data. Drop it if it isn't needed, or set database.name to another name."
}

# print_ownership_sql PREFIX
print_ownership_sql() {
  local id table=$1opennebula_kubernetes_cloud
  id=$(get_cloud_id) || return
  echo "CREATE TABLE IF NOT EXISTS $table (cloud CHAR(16) PRIMARY KEY); DELETE FROM $table; INSERT INTO $table VALUES ('$id');"
}

# load_copy_into_server: records ownership first, so that an interrupted load can be retried
load_copy_into_server() {
  print_ownership_sql "" | query_database || return
  load_dump "$INCOMING_DIR/one.db" print_ownership_sql
}

load_copy() {
  if on_server; then
    load_copy_into_server || stop_for_now "failed to load the copy into database $(get_database_address), for the reason above."
  else
    # SQLite would apply the previous database's journal to the new file.
    rm -f "$HOME"/one.db-{journal,wal,shm}
    mv -f "$INCOMING_DIR/one.db" "$HOME/one.db"
  fi
}

# close_stale_connections: before oned starts, closes the idle connections to this replica's database. A failed node leaves about
# 40 of them on the server for hours, so a few failures would exhaust max_connections for all replicas.
close_stale_connections() {
  on_server || return 0
  local statements
  local idle="information_schema.processlist WHERE user = SUBSTRING_INDEX(USER(), '@', 1) AND command = 'Sleep' AND time >= 10"
  local client="TRIM(TRAILING SUBSTRING_INDEX(host, ':', -1) FROM host)"
  # oned and onemonitord each have one more connection that selects no database. They use it only to escape strings, which needs no
  # server, so a running replica behind the same address doesn't miss it.
  statements=$(ask_live "SELECT CONCAT('KILL ', id, ';') FROM $idle
    AND (db = DATABASE() OR (db IS NULL AND $client IN (SELECT $client FROM $idle AND db = DATABASE())))") || return 0
  [[ -n $statements ]] || return 0
  say "closing $(wc -l <<<"$statements") stale connections to the database server"
  run_statements <<<"$statements" || true
}
