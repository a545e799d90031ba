# shellcheck shell=bash
# Loads dumps, beside the live tables, which a whole dump then replaces in one statement. MySQL and MariaDB write collations that the
# other one refuses, and statements that only an administrator may run.

load database/charset database/connection database/live database/tables

# Lines that define something. Rows begin with "(" or INSERT, and are one line each.
readonly DEFINITION='^(\)|  `|CREATE |ALTER |/[*]!)'

# collations DUMP: names of the collations in it
collations() {
  { LC_ALL=C grep -aE "$DEFINITION" "$1" || true; } | LC_ALL=C sed -nE 's/.*COLLATE[ =]+([a-z0-9_]+).*/\1/p' | sort -u
}

# is_unknown COLLATION: true if the server refuses it
is_unknown() {
  local answer
  ! answer=$(in_database <<<"SELECT '' COLLATE $1" 2>&1) && [[ $answer == *"ERROR 1273 "* ]]
}

# known_instead COLLATION: the same character set in an order that both know
known_instead() {
  local set=${1%%_*}
  [[ $set == utf8* || $set == latin* ]] || set=utf8mb4
  case $1 in
  *_bin | *_cs | *_as_ci) echo "${set}_bin" ;;
  # general_ci treats "ß" as "s", and all emoji as equal, so names that were unique would collide.
  utf8*_ai_ci) echo "${set}_unicode_520_ci" ;;
  *) echo "${set}_general_ci" ;;
  esac
}

# fitted_dump DUMP: prints it as this server takes it
fitted_dump() {
  local each other used edits=()
  used=$(collations "$1") || return
  for each in $used; do
    is_unknown "$each" || continue
    other=$(known_instead "$each")
    say "the server doesn't support the dump's collation $each: using $other instead"
    edits+=(-e "\\~$DEFINITION~s/(COLLATE[ =]+)$each\\b/\\1$other/g")
  done
  # Older servers omit their default collation, and newer servers have another default.
  edits+=(-e '/^\) ENGINE=/{/ COLLATE=/!s/ CHARSET=(utf8(mb[34])?)\b/& COLLATE=\1_general_ci/}')
  # In MySQL, the live table already has a constraint of this name.
  edits+=(-e 's/^  CONSTRAINT [^ ]+_chk_[0-9]+. CHECK /  CHECK /')
  LC_ALL=C sed -E "${edits[@]}" -e '/^SET @@SESSION[.]SQL_LOG_BIN/d' \
    -e '/^SET @@GLOBAL[.]GTID_PURGED/{:more' -e '/;$/!{N;b more' -e '};d}' "$1"
}

# has_end DUMP: false if the dump is missing, or was interrupted
has_end() {
  [[ -s $1 ]] && tail -n 1 "$1" | grep -a '^-- Dump completed' >/dev/null
}

# Beginnings of names: of tables that are being loaded, and of those that they have replaced.
readonly LOADED_AS=opennebula_new_ REPLACED_AS=opennebula_old_

# in_database: statements on stdin, for this pod's database
in_database() {
  local options=(mysql -N -B -r --max-allowed-packet=1G)
  if [[ -s $TMPDIR/client.cnf ]]; then client "${options[@]}" "$DB_NAME"; else live_client "${options[@]}"; fi
}

# tables_where CONDITION
tables_where() {
  in_database <<<"SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND $1"
}

# beginning_with NAME: the condition for tables whose names begin so
beginning_with() {
  echo "table_name LIKE '${1//_/\\_}%'"
}

# drop_tables CONDITION
drop_tables() {
  local found
  found=$(tables_where "$1") || return
  [[ -z $found ]] || in_database <<<"SET FOREIGN_KEY_CHECKS = 0; DROP TABLE \`${found//$'\n'/\`, \`}\`"
}

# is_opennebulas TABLES: fails if they only have names as OpenNebula's have
is_opennebulas() {
  local found
  found=$(grep -vE '^(opennebula_.*)?$' <<<"$1") || return 0
  grep -xE '(old_)?(user_pool|pool_control|db_versioning)' <<<"$found" >/dev/null ||
    { say "the database has tables of another application with the same names as OpenNebula's: $(paste -sd ' ' <<<"$found")" && return 1; }
}

# load_dump DUMP [CHANGES]: replaces OpenNebula's tables by those of the dump, in one statement, once all of them are there. Until
# then, and after a failure, the live ones are as they were. CHANGES is a function that prints statements for the new ones: it gets the
# beginning of their names, and the rest of them.
load_dump() {
  local others former loaded moves
  has_end "$1" || { say "the dump $1 is missing or truncated" && return 1; }
  former=$(tables_where "$(is_own)") && is_opennebulas "$former" && drop_tables "$(beginning_with "$LOADED_AS")" || return
  others=$(tables_where "NOT ($(is_own))") || return
  mapfile -t others <<<"$others"
  fitted_dump "$1" | ruby --disable=gems "$LIBRARY/database/staging.rb" "$LOADED_AS" "${others[@]}" | in_database || return
  if [[ -n ${2:-} ]]; then
    loaded=$(loaded_tables) && moves=$("$2" "$LOADED_AS" "$loaded") && in_database <<<"$moves" || return
  fi
  exchange_tables || return
  # Callers take a failure to mean that the live tables are unchanged.
  match_character_set in_database || say "failed to set the database's character set, for the reason above: retrying before oned starts"
}

# loaded_tables: names that they will have
loaded_tables() {
  tables_where "$(beginning_with "$LOADED_AS")" | sed "s/^$LOADED_AS//"
}

exchange_tables() {
  local former new moves
  new=$(loaded_tables) || return
  [[ -n $new ]] || { say "the dump has no tables" && return 1; }
  drop_tables "$(beginning_with "$REPLACED_AS")" || return
  former=$(tables_where "NOT $(beginning_with "$LOADED_AS") AND $(is_own)") || return
  moves=$([[ -z $former ]] || renamed "" "$REPLACED_AS" <<<"$former" && renamed "$LOADED_AS" "" <<<"$new")
  in_database <<<"RENAME TABLE $(paste -sd , <<<"$moves")" || return
  drop_tables "$(beginning_with "$REPLACED_AS")" || say "failed to drop the replaced tables $REPLACED_AS..., for the reason above"
}

# renamed BEGINNING OTHER: the part of the statement that gives the tables on stdin another beginning
renamed() {
  sed "s/.*/\`$1&\` TO \`$2&\`/"
}
