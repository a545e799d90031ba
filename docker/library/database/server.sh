# shellcheck shell=bash
# The upgrade of a database on MySQL or MariaDB. If the user may create databases, a copy is upgraded, whose tables then replace
# the live ones in one statement. If not, the live one is upgraded, and its dump is restored if that fails.

load database/connection database/dump database/tables database/upgrade

readonly SECOND=${DB_NAME}_upgrade FORMER=${DB_NAME}_before
# Exists while the live database is being changed, and names its dump and its former tables.
readonly CHANGING=$HOME/.opennebula-kubernetes/upgrading
# The live database has this table as long. Without it, somebody has put back another database since, or this volume.
readonly CHANGED=opennebula_kubernetes_changing

# tables DATABASE
tables() {
  ask <<<"SELECT table_name FROM information_schema.tables WHERE table_schema = '$1' AND table_name <> 'opennebula_kubernetes'"
}

# own_tables: those of the live database that are OpenNebula's
own_tables() {
  ask <<<"SELECT table_name FROM information_schema.tables WHERE $(is_own "'$DB_NAME'")
    AND table_name NOT IN ('opennebula_kubernetes', '$CHANGED')"
}

# drop_copies: of an earlier upgrade. A database is only dropped if it is empty or has our table.
drop_copies() {
  local name ours=$'^(0\t|[0-9]+\t1$)'
  for name in "$SECOND" "$FORMER"; do
    [[ -n $(ask <<<"SHOW DATABASES LIKE '${name//_/\\_}'") ]] || continue
    [[ ! $(ask <<<"SELECT COUNT(*), COALESCE(SUM(table_name = 'opennebula_kubernetes'), 0) FROM information_schema.tables
      WHERE table_schema = '$name'") =~ $ours ]] || ask <<<"DROP DATABASE \`$name\`"
  done
}

# make_database NAME: with the live one's character set; fails if the user may not, or if it exists
make_database() {
  local set
  set=$(ask <<<"SELECT CONCAT('CHARACTER SET ', default_character_set_name, ' COLLATE ', default_collation_name)
    FROM information_schema.schemata WHERE schema_name = '$DB_NAME'") &&
    ask <<<"CREATE DATABASE \`$1\` $set; CREATE TABLE \`$1\`.opennebula_kubernetes (made BOOLEAN PRIMARY KEY)"
}

# dump_server FILE: without the time, so that two dumps of the same database are equal
dump_server() {
  client mysqldump --single-transaction --quick --no-tablespaces --hex-blob --skip-dump-date "$DB_NAME" \
    >"$1" 2>"$TMPDIR/upgrade.log" || abandon "failed to dump the database: $(cause "$TMPDIR/upgrade.log")"
  has_end "$1" || abandon "the database dump is truncated"
}

upgrade_server() {
  (umask 077 && dump_server "$SCRATCH/live.sql")
  keep "$SCRATCH/live.sql"
  rm -f "$SCRATCH/live.sql"
  drop_copies
  if make_database "$SECOND" 2>"$TMPDIR/upgrade.log" && make_database "$FORMER" 2>"$TMPDIR/upgrade.log"; then
    client mysql "$SECOND" <"$DUMP" 2>"$TMPDIR/upgrade.log" ||
      abandon "failed to load the dump into database $SECOND: $(cause "$TMPDIR/upgrade.log")"
    migrate_database "$SECOND"
    begin_change
    exchange 2>"$TMPDIR/upgrade.log" || abandon "failed to replace the live tables with the upgraded tables: $(cause "$TMPDIR/upgrade.log")"
  else
    say "failed to create a staging database ($(cause "$TMPDIR/upgrade.log")): upgrading the live database in place, with a rollback to its dump on failure"
    begin_change
    migrate_database "$DB_NAME"
  fi
  end_change
  drop_copies
}

# exchange: replaces OpenNebula's live tables by the upgraded ones, in one statement: newer servers complete it even if they are killed
# meanwhile
exchange() {
  local old new others moves
  old=$(own_tables) && others=$(tables "$DB_NAME") && new=$(tables "$SECOND") || return
  others=$(grep -vxF "$old" <<<"$others") || true
  new=$(grep -vxF "$others" <<<"$new") && [[ -n $old ]] || return
  moves=$(moved "$DB_NAME" "$FORMER" <<<"$old" && moved "$SECOND" "$DB_NAME" <<<"$new")
  ask <<<"RENAME TABLE $(paste -sd , <<<"$moves")"
}

# moved FROM TO: the part of the statement that moves the tables on stdin from one database to another
moved() {
  sed "s/.*/\`$1\`.\`&\` TO \`$2\`.\`&\`/"
}

begin_change() {
  changed "" | in_database || abandon "failed to mark the live database"
  { printf '%s\n' "$(place)" "$DUMP" && tables "$DB_NAME"; } | write_secret "$CHANGING"
  sync "$CHANGING"
}

# changed PREFIX: makes that table, with this before its name
changed() {
  echo "CREATE TABLE IF NOT EXISTS $1$CHANGED (made BOOLEAN PRIMARY KEY);"
}

end_change() {
  in_database <<<"DROP TABLE IF EXISTS $CHANGED"
  rm -f "$CHANGING"
}

# migrate_database NAME: with the password in the environment, because other processes can read the arguments of this one
migrate_database() (
  user=$(database_secret username)
  ONE_DB_PASSWORD=$(database_secret password)
  export ONE_DB_PASSWORD
  migrate --type mysql --server "$OPENNEBULA_DB_HOST" --port "$DB_PORT" --username "$user" --dbname "$1"
)

# restore_dump: if the live database was being changed. It stays as it is until the whole dump is there.
restore_dump() {
  local place kept before
  # Killed before it had noted the change, an upgrade has only made the mark, which the next dump would have too.
  if [[ ! -s $CHANGING ]]; then
    end_change
    return
  fi
  { read -r place && read -r kept && mapfile -t before; } <"$CHANGING"
  [[ $place == "$(place)" ]] || return 0
  # Earlier releases made no such table.
  if [[ " ${before[*]} " == *" $CHANGED "* ]] && ! has_table "$CHANGED"; then
    say "the database upgrade was interrupted, but another database has been restored since: leaving it unchanged"
    rm -f "$CHANGING"
    return
  fi
  say "the database upgrade was interrupted: restoring $kept"
  { load_dump "$kept" changed && drop_made "${before[@]}"; } ||
    stop "the database upgrade was interrupted, and restoring the dump failed, for the reason above. The tables are partially upgraded. Load $kept manually, or restore a backup with restore.force: true."
  end_change
}

# drop_made TABLE...: OpenNebula's tables that the upgrade has made, if it has noted which there were before it. Another program may have made
# some since.
drop_made() {
  local former
  (($# > 0)) || return 0
  former=$(printf "'%s', " "$@")
  drop_tables "$(is_own) AND table_name NOT IN (${former}'opennebula_kubernetes')"
}
