# shellcheck shell=bash
# Moves SQLite's database to a server, if OPENNEBULA_DB_MIGRATE_FROM says so. The file is only read until the server's tables
# have the same rows. After a failure the file is as it was, and the next start begins again.

load database/connection database/file database/rows database/schema database/server database/upgrade \
  identity/credentials

readonly FILE=$HOME/one.db
# The server that has all rows, until the file is moved away.
readonly MOVED=$HOME/.opennebula-kubernetes/moved

# file_users: number of users in the file
file_users() {
  local count="SELECT COUNT(*) FROM"
  [[ -s $FILE ]] || { echo 0 && return; }
  { [[ $(sqlite3 -bail "$FILE" "$count sqlite_master WHERE name = 'user_pool'") != 0 ]] || { echo 0 && return; }; } &&
    sqlite3 -bail "$FILE" "$count user_pool" && return
  stop "failed to count the users in $FILE, for the reason above. Restore an intact file, or move the file away to continue without it."
}

move_from_file() {
  local users
  # Where SQLite goes on, it soon has what the server lacks.
  uses_mysql || { rm -f "$MOVED" && return; }
  if [[ ${OPENNEBULA_DB_MIGRATE_FROM:-} != sqlite ]] && ! is_moved; then
    refuse_part
    return
  fi
  users=$(file_users)
  if ((users == 0)); then
    rm -f "$MOVED"
    say "skipping migrateFrom: there is no SQLite database on the data volume"
    return
  fi
  if ! is_moved; then
    refuse_filled_server
    upgrade_file_first
    move_rows
    write_secret "$MOVED" <<<"$(place)"
    sync "$MOVED"
    ask <<<"DROP TABLE \`$DB_NAME\`.opennebula_kubernetes"
  fi
  keep_file
}

is_moved() {
  [[ -s $MOVED && $(<"$MOVED") == "$(place)" ]] && ! is_incomplete
}

# is_incomplete: true if an earlier start has begun to fill the server's database; its table says so
is_incomplete() {
  has_table opennebula_kubernetes
}

# refuse_part: without the other rows, oned would give the numbers of running machines to new ones. If SQLite was used again after a move, the
# server only has what was there before.
refuse_part() {
  local users=0
  if [[ -s $IN_USE && $(<"$IN_USE") == SQLite ]] && has_table user_pool; then
    users=$(file_users)
    ((users == 0)) || refuse_filled_server
    users=0
  fi
  ! is_incomplete || users=$(file_users)
  ((users == 0)) ||
    stop "database $(place) contains only part of $FILE because the migration was interrupted. Set database.migrateFrom to \"sqlite\" to migrate everything, or remove the database setting to keep using SQLite."
}

# refuse_filled_server: only tables without a user may be replaced
refuse_filled_server() {
  local found
  ! is_incomplete || return 0
  found=$(tables "$DB_NAME")
  [[ -n $found ]] || return 0
  if grep -qx user_pool <<<"$found"; then
    [[ $(ask <<<"SELECT COUNT(*) FROM \`$DB_NAME\`.user_pool") != 0 ]] || return 0
    stop "database.migrateFrom: both database $(place) and $FILE already have users. To migrate the file, empty the database (DROP DATABASE $DB_NAME; CREATE DATABASE $DB_NAME CHARACTER SET utf8mb4;). To keep the database, move the file away."
  fi
  stop "database.migrateFrom: database $(place) has tables that don't belong to OpenNebula ($(head -n 3 <<<"$found" | paste -sd ' ')). Set database.name to another database, or empty this database."
}

# The server gets the tables of this image's version.
upgrade_file_first() (
  export OPENNEBULA_DB_BACKEND=
  case $(schema --sqlite "$FILE") in
  current) ;;
  old) upgrade ;;
  *) stop "database.migrateFrom: $FILE can't be migrated in its current state: $(cause "$TMPDIR/onedb.log")" ;;
  esac
)

move_rows() {
  local damage names table
  say "migrating the database from $FILE to $(place)"
  damage=$(damage_of "$FILE")
  [[ -z $damage ]] || abandon_move "SQLite reports that $FILE is corrupt: $damage"
  (umask 077 && mkdir -p "$SCRATCH")
  names=$(file_tables 2>"$TMPDIR/move.log") || abandon_move "failed to list the tables of $FILE: $(cause "$TMPDIR/move.log")"
  make_tables
  while read -r table; do
    make_missing_table "$table"
    copy_rows "$table"
    compare_rows "$table"
  done <<<"$names"
  rm -rf "$SCRATCH"
  [[ $(schema) == current ]] || abandon_move "onedb version reports for the new database: $(cause "$TMPDIR/onedb.log")"
}

# make_tables: oned makes them, after those of an earlier start are deleted
make_tables() {
  {
    echo "CREATE TABLE IF NOT EXISTS opennebula_kubernetes (made BOOLEAN PRIMARY KEY); SET FOREIGN_KEY_CHECKS = 0;"
    own_tables | sed "s/.*/DROP TABLE \`&\`;/"
  } | client mysql "$DB_NAME" 2>"$TMPDIR/move.log" || abandon_move "failed to empty the target database: $(cause "$TMPDIR/move.log")"
  /usr/local/bin/oned -i >"$TMPDIR/move.log" 2>&1 </dev/null || abandon_move "oned -i failed to create the tables: $(cause "$TMPDIR/move.log")"
}

abandon_move() {
  stop "failed to migrate the database from $FILE to $(place): ${1%.}. The file is unchanged. Fix the cause and let the pod restart, or remove the database setting to keep using SQLite."
}

# keep_file: in the backups, where nothing deletes it
keep_file() {
  local kept
  kept=$HOME/backups/before-move-$(date -u +%Y%m%dT%H%M%SZ).db
  mkdir -p "$HOME/backups"
  mv -f "$FILE" "$kept"
  # SQLite would apply a journal to another file of this name.
  rm -f "$FILE"-{journal,wal,shm}
  sync "$HOME" "$HOME/backups"
  rm -f "$MOVED"
  say "migrated the database to $(place); the previous file is $kept"
}
