# shellcheck shell=bash
# Copies a table from SQLite to the server, and verifies it. The backends format values differently, so both print a canonical form: NULL,
# decimal digits, or hex literals such as X'6F6E65'.

load database/connection database/sqlite-migration database/server

# OpenNebula's value for "none". SQLite stores it rounded.
readonly UINT64_MAX=18446744073709551615

list_sqlite_tables() {
  sqlite3 -bail "$SQLITE_FILE" "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%' ORDER BY name"
}

# create_missing_table TABLE: for tables that `oned -i` doesn't create
create_missing_table() {
  local definition
  if list_tables "$DB_NAME" | grep -x "$1" >/dev/null; then
    return 0
  fi
  if ! { definition=$(sqlite3 -bail "$SQLITE_FILE" "SELECT sql FROM sqlite_master WHERE type = 'table' AND name = '$1'") &&
    client mysql "$DB_NAME" <<<"$definition"; } 2>"$TMPDIR/move.log"; then
    abort_migration "failed to create table $1: $(cause "$TMPDIR/move.log")"
  fi
}

# list_columns TABLE: prints each column's name and kind, in the server's order
list_columns() {
  query_server <<<"SELECT column_name, CASE WHEN data_type LIKE '%int' THEN 'number' WHEN data_type = 'json' THEN 'json' ELSE 'text' END
    FROM information_schema.columns WHERE table_schema = '$DB_NAME' AND table_name = '$1' ORDER BY ordinal_position"
}

# print_sqlite_expression COLUMN KIND: passes invalid numbers through, for the server to reject
print_sqlite_expression() {
  if [[ $2 == number ]]; then
    echo "CASE typeof(\`$1\`) WHEN 'integer' THEN CAST(\`$1\` AS TEXT)
      WHEN 'real' THEN CASE WHEN \`$1\` >= 1.8e19 THEN '$UINT64_MAX' ELSE printf('%.17g', \`$1\`) END ELSE quote(\`$1\`) END"
  else
    echo "quote(CAST(CAST(\`$1\` AS TEXT) AS BLOB))"
  fi
}

# print_server_expression COLUMN KIND
print_server_expression() {
  if [[ $2 == number ]]; then
    echo "COALESCE(CAST(\`$1\` AS CHAR), 'NULL')"
  else
    echo "COALESCE(CONCAT('X''', HEX(CONVERT(\`$1\` USING utf8mb4)), ''''), 'NULL')"
  fi
}

# join_by SEPARATOR TEXT...
join_by() {
  local separator=$1 first=$2
  shift 2
  printf %s "$first" "${@/#/"$separator"}"
}

# copy_rows TABLE
copy_rows() {
  local found name kind value values=()
  found=$(list_columns "$1")
  while read -r name kind; do
    value=$(print_sqlite_expression "$name" "$kind")
    if [[ $kind != number ]]; then
      value="'CONVERT(' || $value || ' USING utf8mb4)'"
    fi
    values+=("$value")
  done <<<"$found"
  {
    echo "SET SESSION sql_mode = 'STRICT_ALL_TABLES'; SET autocommit = 0; DELETE FROM \`$1\`;"
    # If SQLite fails, deliberately invalid SQL aborts the transaction.
    sqlite3 -bail "$SQLITE_FILE" "SELECT 'INSERT INTO \`$1\` VALUES (' || $(join_by " || ', ' || " "${values[@]}") || ');' FROM \`$1\`" ||
      echo "SQLite has stopped;"
    echo "COMMIT;"
  } | client mysql --max-allowed-packet=1G "$DB_NAME" >"$TMPDIR/move.log" 2>&1 ||
    abort_migration "failed to insert the rows into table $1: $(cause "$TMPDIR/move.log")"
}

# compare_rows TABLE
compare_rows() {
  local found name kind source_columns=() target_columns=() source_summary target_summary number
  found=$(list_columns "$1")
  while read -r name kind; do
    # Servers normalize JSON.
    if [[ $kind == json ]]; then
      continue
    fi
    source_columns+=("$(print_sqlite_expression "$name" "$kind")")
    target_columns+=("$(print_server_expression "$name" "$kind")")
  done <<<"$found"
  if ! source_summary=$(sqlite3 -bail "$SQLITE_FILE" "SELECT $(join_by " || ',' || " "${source_columns[@]}") FROM \`$1\`" | summarize_rows) ||
    ! target_summary=$(query_server --quick "$DB_NAME" <<<"SELECT CONCAT_WS(',', $(join_by ', ' "${target_columns[@]}")) FROM \`$1\`" | summarize_rows); then
    abort_migration "failed to compare the rows of $1, for the reason above"
  fi
  number=${source_summary%% *}
  [[ $number == "${target_summary%% *}" ]] || abort_migration "the server has ${target_summary%% *} of the $number rows of $1"
  [[ $source_summary == "$target_summary" ]] || abort_migration "rows of $1 differ on the server, possibly because the database's character set can't store them"
  say "$1: verified $number identical rows"
}

# summarize_rows: prints the row count and a checksum. Sorts first, because collations differ.
summarize_rows() {
  local count checksum
  LC_ALL=C sort -T "$SCRATCH" >"$SCRATCH/rows" || return
  count=$(wc -l <"$SCRATCH/rows") || return
  checksum=$(sha256sum <"$SCRATCH/rows") || return
  echo "$count $checksum"
}
