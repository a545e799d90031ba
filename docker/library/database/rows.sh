# shellcheck shell=bash
# Copies the rows of a table from SQLite's file to the server, and compares them. SQLite and servers print values in ways of their
# own, so each is asked for the same form: NULL, a number in digits, or the bytes of a text as X'6F6E65', which needs no quotes.

load database/connection database/move database/server

# "None" in OpenNebula's columns. SQLite only has a rounded form of this number.
readonly LARGEST=18446744073709551615

file_tables() {
  sqlite3 -bail "$FILE" "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%' ORDER BY name"
}

# make_missing_table TABLE: a table that oned -i doesn't make
make_missing_table() {
  local definition
  ! tables "$DB_NAME" | grep -x "$1" >/dev/null || return 0
  if ! { definition=$(sqlite3 -bail "$FILE" "SELECT sql FROM sqlite_master WHERE type = 'table' AND name = '$1'") &&
    client mysql "$DB_NAME" <<<"$definition"; } 2>"$TMPDIR/move.log"; then
    abandon_move "failed to create table $1: $(cause "$TMPDIR/move.log")"
  fi
}

# columns TABLE: name and kind of each, in the server's order
columns() {
  ask <<<"SELECT column_name, CASE WHEN data_type LIKE '%int' THEN 'number' WHEN data_type = 'json' THEN 'json' ELSE 'text' END
    FROM information_schema.columns WHERE table_schema = '$DB_NAME' AND table_name = '$1' ORDER BY ordinal_position"
}

# value_in_file COLUMN KIND: the expression for it in SQLite. What is no number stays as it is, and the server refuses it.
value_in_file() {
  if [[ $2 == number ]]; then
    echo "CASE typeof(\`$1\`) WHEN 'integer' THEN CAST(\`$1\` AS TEXT)
      WHEN 'real' THEN CASE WHEN \`$1\` >= 1.8e19 THEN '$LARGEST' ELSE printf('%.17g', \`$1\`) END ELSE quote(\`$1\`) END"
  else
    echo "quote(CAST(CAST(\`$1\` AS TEXT) AS BLOB))"
  fi
}

# value_on_server COLUMN KIND: the same for the server
value_on_server() {
  if [[ $2 == number ]]; then
    echo "COALESCE(CAST(\`$1\` AS CHAR), 'NULL')"
  else
    echo "COALESCE(CONCAT('X''', HEX(CONVERT(\`$1\` USING utf8mb4)), ''''), 'NULL')"
  fi
}

# joined GLUE TEXT...
joined() {
  local glue=$1 first=$2
  shift 2
  printf %s "$first" "${@/#/"$glue"}"
}

# copy_rows TABLE
copy_rows() {
  local found name kind value values=()
  found=$(columns "$1")
  while read -r name kind; do
    value=$(value_in_file "$name" "$kind")
    [[ $kind == number ]] || value="'CONVERT(' || $value || ' USING utf8mb4)'"
    values+=("$value")
  done <<<"$found"
  {
    echo "SET SESSION sql_mode = 'STRICT_ALL_TABLES'; SET autocommit = 0; DELETE FROM \`$1\`;"
    # The server refuses these words, and so the whole table.
    sqlite3 -bail "$FILE" "SELECT 'INSERT INTO \`$1\` VALUES (' || $(joined " || ', ' || " "${values[@]}") || ');' FROM \`$1\`" ||
      echo "SQLite has stopped;"
    echo "COMMIT;"
  } | client mysql --max-allowed-packet=1G "$DB_NAME" >"$TMPDIR/move.log" 2>&1 ||
    abandon_move "failed to insert the rows into table $1: $(cause "$TMPDIR/move.log")"
}

# compare_rows TABLE
compare_rows() {
  local found name kind here=() there=() own theirs number
  found=$(columns "$1")
  while read -r name kind; do
    # Servers write JSON in a form of their own.
    [[ $kind != json ]] || continue
    here+=("$(value_in_file "$name" "$kind")")
    there+=("$(value_on_server "$name" "$kind")")
  done <<<"$found"
  if ! own=$(sqlite3 -bail "$FILE" "SELECT $(joined " || ',' || " "${here[@]}") FROM \`$1\`" | summary) ||
    ! theirs=$(ask --quick "$DB_NAME" <<<"SELECT CONCAT_WS(',', $(joined ', ' "${there[@]}")) FROM \`$1\`" | summary); then
    abandon_move "failed to compare the rows of $1, for the reason above"
  fi
  number=${own%% *}
  [[ $number == "${theirs%% *}" ]] || abandon_move "the server has ${theirs%% *} of the $number rows of $1"
  [[ $own == "$theirs" ]] || abandon_move "rows of $1 differ on the server, possibly because the database's character set can't store them"
  say "$1: verified $number identical rows"
}

# summary: number and checksum of lines in any order, since servers sort text in their own way
summary() {
  local count checksum
  LC_ALL=C sort -T "$SCRATCH" >"$SCRATCH/rows" && count=$(wc -l <"$SCRATCH/rows") && checksum=$(sha256sum <"$SCRATCH/rows") &&
    echo "$count $checksum"
}
