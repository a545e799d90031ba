# shellcheck shell=bash
# Loads a dump into staging tables, then swaps them in atomically. Adapts collations that differ between MySQL and MariaDB, and removes
# statements that require administrator privileges.

load database/charset database/connection database/live database/tables

# Matches DDL lines. Data lines start with "(" or INSERT.
readonly DEFINITION='^(\)|  `|CREATE |ALTER |/[*]!)'

list_collations() {
  { LC_ALL=C grep -aE "$DEFINITION" "$1" || true; } | LC_ALL=C sed -nE 's/.*COLLATE[ =]+([a-z0-9_]+).*/\1/p' | sort -u
}

is_unknown_collation() {
  local response
  if response=$(query_database <<<"SELECT '' COLLATE $1" 2>&1); then
    return 1
  fi
  [[ $response == *"ERROR 1273 "* ]]
}

# get_fallback_collation COLLATION: prints an equivalent that both MySQL and MariaDB support
get_fallback_collation() {
  local set=${1%%_*}
  if [[ $set != utf8* && $set != latin* ]]; then
    set=utf8mb4
  fi
  case $1 in
  *_bin | *_cs | *_as_ci) echo "${set}_bin" ;;
  # general_ci treats "ß" as "s", and all emoji as equal, so names that were unique would collide.
  utf8*_ai_ci) echo "${set}_unicode_520_ci" ;;
  *) echo "${set}_general_ci" ;;
  esac
}

adapt_dump() {
  local collation other used edits=()
  used=$(list_collations "$1") || return
  for collation in $used; do
    is_unknown_collation "$collation" || continue
    other=$(get_fallback_collation "$collation")
    say "the server doesn't support the dump's collation $collation: using $other instead"
    edits+=(-e "\\~$DEFINITION~s/(COLLATE[ =]+)$collation\\b/\\1$other/g")
  done
  # Older servers omit their default collation, and newer servers have another default.
  edits+=(-e '/^\) ENGINE=/{/ COLLATE=/!s/ CHARSET=(utf8(mb[34])?)\b/& COLLATE=\1_general_ci/}')
  # In MySQL, the live table already has a constraint of this name.
  edits+=(-e 's/^  CONSTRAINT [^ ]+_chk_[0-9]+. CHECK /  CHECK /')
  LC_ALL=C sed -E "${edits[@]}" -e '/^SET @@SESSION[.]SQL_LOG_BIN/d' \
    -e '/^SET @@GLOBAL[.]GTID_PURGED/{:more' -e '/;$/!{N;b more' -e '};d}' "$1"
}

is_dump_complete() {
  [[ -s $1 ]] && tail -n 1 "$1" | grep -a '^-- Dump completed' >/dev/null
}

readonly STAGING_PREFIX=opennebula_new_ REPLACED_PREFIX=opennebula_old_

# query_database: runs SQL from stdin in this pod's database
query_database() {
  local options=(mysql -N -B -r --max-allowed-packet=1G)
  if [[ -s $TMPDIR/client.cnf ]]; then
    client "${options[@]}" "$DB_NAME"
  else
    live_client "${options[@]}"
  fi
}

# tables_where CONDITION: lists the matching tables
tables_where() {
  query_database <<<"SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND $1"
}

print_prefix_condition() {
  echo "table_name LIKE '${1//_/\\_}%'"
}

# drop_tables CONDITION
drop_tables() {
  local found
  found=$(tables_where "$1") || return
  if [[ -n $found ]]; then
    query_database <<<"SET FOREIGN_KEY_CHECKS = 0; DROP TABLE \`${found//$'\n'/\`, \`}\`"
  fi
}

# is_opennebulas TABLES: fails if the tables only share names with OpenNebula's
is_opennebulas() {
  local found
  found=$(grep -vE '^(opennebula_.*)?$' <<<"$1") || return 0
  if ! grep -xE '(old_)?(user_pool|pool_control|db_versioning)' <<<"$found" >/dev/null; then
    say "the database has tables of another application with the same names as OpenNebula's: $(paste -sd ' ' <<<"$found")"
    return 1
  fi
}

# load_dump DUMP [CALLBACK]: replaces OpenNebula's tables atomically. CALLBACK receives the staging prefix and the table names, and prints
# SQL to run before the swap.
load_dump() {
  local dump=$1 callback=${2:-} others previous loaded statements
  if ! is_dump_complete "$dump"; then
    say "the dump $dump is missing or truncated"
    return 1
  fi
  previous=$(tables_where "$(is_own)") || return
  is_opennebulas "$previous" || return
  drop_tables "$(print_prefix_condition "$STAGING_PREFIX")" || return
  others=$(tables_where "NOT ($(is_own))") || return
  mapfile -t others <<<"$others"
  adapt_dump "$dump" | ruby --disable=gems "$LIBRARY/database/staging.rb" "$STAGING_PREFIX" "${others[@]}" | query_database || return
  if [[ -n $callback ]]; then
    loaded=$(list_staged_tables) || return
    statements=$("$callback" "$STAGING_PREFIX" "$loaded") || return
    query_database <<<"$statements" || return
  fi
  swap_staged_tables || return
  # Callers take a failure to mean that the live tables are unchanged.
  match_character_set query_database || say "failed to set the database's character set, for the reason above: retrying before oned starts"
}

# list_staged_tables: omits the prefix
list_staged_tables() {
  tables_where "$(print_prefix_condition "$STAGING_PREFIX")" | sed "s/^$STAGING_PREFIX//"
}

swap_staged_tables() {
  local previous new moves
  new=$(list_staged_tables) || return
  if [[ -z $new ]]; then
    say "the dump has no tables"
    return 1
  fi
  drop_tables "$(print_prefix_condition "$REPLACED_PREFIX")" || return
  previous=$(tables_where "NOT $(print_prefix_condition "$STAGING_PREFIX") AND $(is_own)") || return
  moves=$(
    if [[ -n $previous ]]; then
      print_rename_clauses "" "$REPLACED_PREFIX" <<<"$previous" || exit
    fi
    print_rename_clauses "$STAGING_PREFIX" "" <<<"$new"
  )
  query_database <<<"RENAME TABLE $(paste -sd , <<<"$moves")" || return
  drop_tables "$(print_prefix_condition "$REPLACED_PREFIX")" || say "failed to drop the replaced tables $REPLACED_PREFIX..., for the reason above"
}

# print_rename_clauses OLD_PREFIX NEW_PREFIX: reads table names from stdin
print_rename_clauses() {
  sed "s/.*/\`$1&\` TO \`$2&\`/"
}
