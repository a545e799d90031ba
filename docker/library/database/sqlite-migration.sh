# shellcheck shell=bash
# Migrates the SQLite database to a server (OPENNEBULA_DB_MIGRATE_FROM). The file stays in place until all rows are verified, so the next
# start can retry after a failure.

load database/connection database/sqlite database/rows database/schema database/server database/upgrade \
  identity/credentials

readonly SQLITE_FILE=$HOME/one.db
# Records the target server from the end of the copy until the file is archived.
readonly MIGRATED_MARKER=$HOME/.opennebula-kubernetes/moved

count_sqlite_users() {
  if [[ ! -s $SQLITE_FILE ]]; then
    echo 0
  elif [[ $(sqlite3 -bail "$SQLITE_FILE" "SELECT COUNT(*) FROM sqlite_master WHERE name = 'user_pool'") == 0 ]]; then
    echo 0
  else
    sqlite3 -bail "$SQLITE_FILE" "SELECT COUNT(*) FROM user_pool" ||
      stop "failed to count the users in $SQLITE_FILE, for the reason above. Restore an intact file, or move the file away to continue without it."
  fi
}

migrate_from_sqlite() {
  local users
  if ! uses_mysql; then
    # Continuing on SQLite makes the server's copy stale.
    rm -f "$MIGRATED_MARKER"
    return
  fi
  if [[ ${OPENNEBULA_DB_MIGRATE_FROM:-} != sqlite ]] && ! is_migrated; then
    reject_partial_migration
    return
  fi
  users=$(count_sqlite_users)
  if ((users == 0)); then
    rm -f "$MIGRATED_MARKER"
    say "skipping migrateFrom: there is no SQLite database on the data volume"
    return
  fi
  if ! is_migrated; then
    reject_populated_server
    upgrade_source
    migrate_tables
    write_secret "$MIGRATED_MARKER" <<<"$(get_database_address)"
    sync "$MIGRATED_MARKER"
    query_server <<<"DROP TABLE \`$DB_NAME\`.opennebula_kubernetes"
  fi
  archive_sqlite_file
}

is_migrated() {
  [[ -s $MIGRATED_MARKER && $(<"$MIGRATED_MARKER") == "$(get_database_address)" ]] && ! is_incomplete
}

# is_incomplete: the marker table exists while rows are being copied
is_incomplete() {
  has_table opennebula_kubernetes
}

was_sqlite_used_last() {
  [[ -s $DATABASE_MARKER && $(<"$DATABASE_MARKER") == SQLite ]]
}

# reject_partial_migration: with rows missing, oned would reuse the IDs of running VMs. The server also lacks rows if SQLite was used again
# after a migration.
reject_partial_migration() {
  local users
  if was_sqlite_used_last && has_table user_pool; then
    users=$(count_sqlite_users)
    if ((users > 0)); then
      reject_populated_server
    fi
  fi
  is_incomplete || return 0
  users=$(count_sqlite_users)
  if ((users > 0)); then
    stop "database $(get_database_address) contains only part of $SQLITE_FILE because the migration was interrupted. Set database.migrateFrom to \"sqlite\" to migrate everything, or remove the database setting to keep using SQLite."
  fi
}

# reject_populated_server: only a database without users may be overwritten
reject_populated_server() {
  local found
  if is_incomplete; then
    return 0
  fi
  found=$(list_tables "$DB_NAME")
  [[ -n $found ]] || return 0
  if grep -qx user_pool <<<"$found"; then
    if [[ $(query_server <<<"SELECT COUNT(*) FROM \`$DB_NAME\`.user_pool") == 0 ]]; then
      return 0
    fi
    stop "database.migrateFrom: both database $(get_database_address) and $SQLITE_FILE already have users. To migrate the file, empty the database (DROP DATABASE $DB_NAME; CREATE DATABASE $DB_NAME CHARACTER SET utf8mb4;). To keep the database, move the file away."
  fi
  stop "database.migrateFrom: database $(get_database_address) has tables that don't belong to OpenNebula ($(head -n 3 <<<"$found" | paste -sd ' ')). Set database.name to another database, or empty this database."
}

# The server's tables will have this image's schema.
upgrade_source() (
  export OPENNEBULA_DB_BACKEND=
  case $(schema --sqlite "$SQLITE_FILE") in
  current) ;;
  old) upgrade ;;
  *) stop "database.migrateFrom: $SQLITE_FILE can't be migrated in its current state: $(cause "$TMPDIR/onedb.log")" ;;
  esac
)

migrate_tables() {
  local corruption names table
  say "migrating the database from $SQLITE_FILE to $(get_database_address)"
  corruption=$(find_corruption "$SQLITE_FILE")
  if [[ -n $corruption ]]; then
    abort_migration "SQLite reports that $SQLITE_FILE is corrupt: $corruption"
  fi
  (umask 077 && mkdir -p "$SCRATCH")
  names=$(list_sqlite_tables 2>"$TMPDIR/move.log") || abort_migration "failed to list the tables of $SQLITE_FILE: $(cause "$TMPDIR/move.log")"
  create_tables
  while read -r table; do
    create_missing_table "$table"
    copy_rows "$table"
    compare_rows "$table"
  done <<<"$names"
  rm -rf "$SCRATCH"
  [[ $(schema) == current ]] || abort_migration "onedb version reports for the new database: $(cause "$TMPDIR/onedb.log")"
}

# create_tables: first drops the tables of an earlier attempt
create_tables() {
  {
    echo "CREATE TABLE IF NOT EXISTS opennebula_kubernetes (made BOOLEAN PRIMARY KEY); SET FOREIGN_KEY_CHECKS = 0;"
    list_opennebula_tables | sed "s/.*/DROP TABLE \`&\`;/"
  } | client mysql "$DB_NAME" 2>"$TMPDIR/move.log" || abort_migration "failed to empty the target database: $(cause "$TMPDIR/move.log")"
  /usr/local/bin/oned -i >"$TMPDIR/move.log" 2>&1 </dev/null || abort_migration "oned -i failed to create the tables: $(cause "$TMPDIR/move.log")"
}

abort_migration() {
  stop "failed to migrate the database from $SQLITE_FILE to $(get_database_address): ${1%.}. The file is unchanged. Fix the cause and let the pod restart, or remove the database setting to keep using SQLite."
}

# archive_sqlite_file: the archived file is never deleted automatically
archive_sqlite_file() {
  local archive
  archive=$HOME/backups/before-move-$(date -u +%Y%m%dT%H%M%SZ).db
  mkdir -p "$HOME/backups"
  mv -f "$SQLITE_FILE" "$archive"
  # SQLite would apply a leftover journal to a new file of this name.
  rm -f "$SQLITE_FILE"-{journal,wal,shm}
  sync "$HOME" "$HOME/backups"
  rm -f "$MIGRATED_MARKER"
  say "migrated the database to $(get_database_address); the previous file is $archive"
}
