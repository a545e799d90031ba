# shellcheck shell=bash
# The database of this pod, where it is copied or replaced: SQLite's file on its volume, or one of its own on the server
# that all pods use.

load identity/credentials database/connection database/dump database/live database/tables

# The copy of another pod's home, until it is complete.
readonly JOINING=$HOME/joining

# tables_of_server: names of the tables on the server, except the table that names the database's owner
tables_of_server() {
  on_server || return 0
  ask_live "SELECT table_name FROM information_schema.tables
    WHERE table_schema = DATABASE() AND table_name <> 'opennebula_kubernetes_cloud'" ||
    stop_for_now "failed to list the tables of database $(place), for the reason above."
}

# has_database: true if this volume has a database. A database on a server is still there when the volume is lost.
has_database() {
  local tables
  if ! on_server; then
    [[ -s $HOME/one.db ]]
    return
  fi
  [[ -s $HOME/.one/one_key ]] && [[ ! -s $IN_USE || $(<"$IN_USE") == "$(place)" ]] || return
  tables=$(tables_of_server) || exit
  grep -x user_pool <<<"$tables" >/dev/null
}

# copy_database FILE: while oned runs. oned refuses a database with another character set than its tables.
copy_database() {
  if on_server; then
    {
      ask_live "SELECT CONCAT('ALTER DATABASE CHARACTER SET ', default_character_set_name, ' COLLATE ', default_collation_name,
        ';') FROM information_schema.schemata WHERE schema_name = DATABASE()" && dump_live
    } >"$1"
  else
    sqlite3 -bail -cmd ".timeout 60000" "$HOME/one.db" ".backup $1"
  fi
}

# damage_of_copy: problem of the copy, nothing if it is complete
damage_of_copy() {
  local answer
  if on_server; then
    tail -n 1 "$JOINING/one.db" | grep -a '^-- Dump completed' >/dev/null || echo "the dump is truncated"
  else
    answer=$(sqlite3 -bail "$JOINING/one.db" "PRAGMA integrity_check" 2>&1) || true
    [[ $answer == ok ]] || echo "$answer"
  fi
}

# refuse_foreign: another front-end on the same server may use the name of this pod's database
refuse_foreign() {
  local tables theirs
  tables=$(tables_of_server) || exit
  [[ -n $tables ]] || return 0
  theirs=$(ask_live "SELECT cloud FROM opennebula_kubernetes_cloud") || theirs=unknown
  [[ -n $theirs && $theirs == "$(HOME=$JOINING cloud)" ]] && return
  # After the restore of another cloud's backup, it is this front-end's former one.
  [[ -s $HOME/.one/one_key && $theirs == "$(cloud)" ]] ||
    stop "database $(place), which is assigned to this pod, contains another front-end's data. Drop it if it isn't needed, or set database.name to another name."
}

# owned PREFIX: statements that name the owner of tables with this before their names
owned() {
  local id table=$1opennebula_kubernetes_cloud
  id=$(cloud) || return
  echo "CREATE TABLE IF NOT EXISTS $table (cloud CHAR(16) PRIMARY KEY); DELETE FROM $table; INSERT INTO $table VALUES ('$id');"
}

# put_copy: replaces the database by the copy. After a kill in between, it still belongs to this front-end.
put_copy() {
  if on_server; then
    { owned "" | in_database && load_dump "$JOINING/one.db" owned; } ||
      stop_for_now "failed to load the copy into database $(place), for the reason above."
  else
    # SQLite would apply a journal of the former database to this one.
    rm -f "$HOME"/one.db-{journal,wal,shm}
    mv -f "$JOINING/one.db" "$HOME/one.db"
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
