# shellcheck shell=bash
# The version of the database's schema, as onedb sees it.

load database/connection

# is_current: true if oned's database has the newest versions of shared and local tables, which this file of onedb
# names. onedb itself needs a second of a processor for the same answer.
is_current() {
  local needed found table question=
  uses_mysql || [[ -s $HOME/one.db ]] || return
  for table in db_versioning local_db_versioning; do
    question+="SELECT version FROM $table WHERE oid = (SELECT MAX(oid) FROM $table);"
  done
  needed=$(sed -En "s/^ *LATEST_(LOCAL_)?DB_VERSION = '([0-9.]+)'\$/\2/p" /usr/lib/one/ruby/onedb/database_schema.rb 2>/dev/null) || return
  found=$(sql "$question" 2>/dev/null) && [[ $found == *$'\n'* && $found == "$needed" ]]
}

# has_oneadmin: ends the role if the database doesn't answer
has_oneadmin() {
  local found
  { uses_mysql || [[ -s $HOME/one.db ]]; } && has_table user_pool || return
  found=$(sql "SELECT COUNT(*) FROM user_pool WHERE oid = 0") || exit
  ((found > 0))
}

# run_onedb ARGUMENT...: onedb connects with the database's character set, but older mysql2 gems don't know the name utf8mb3
run_onedb() {
  if uses_mysql && [[ $(ask "$DB_NAME" <<<"SELECT @@character_set_database" 2>/dev/null) == utf8mb3 ]]; then set -- "$@" --encoding utf8mb4; fi
  onedb "$@"
}

# schema [OPTION...]: current, empty, old, newer or unknown, of oned's database or of the database in onedb's options;
# the output of onedb is in $TMPDIR/onedb.log
schema() {
  local code=0
  if (($# == 0)) && is_current; then
    echo current
    return
  fi
  run_onedb version -v "$@" >"$TMPDIR/onedb.log" 2>&1 </dev/null || code=$?
  case $code in
  0) echo current ;;
  # onedb also says so if a question fails, such as at a server that stops.
  1) if (($# == 0)) && has_oneadmin; then echo unknown; else echo empty; fi ;;
  2) echo old ;;
  3) echo newer ;;
  *) echo unknown ;;
  esac
}

# version_step: the versions that the database has and needs, from the output of onedb. The schema has two parts, and perhaps only
# one of them is old.
version_step() {
  awk -F ': +' '/^(Shared|Local) tables version:/ { found = $2 }
    /^Required version:/ { needed = $2; if (found != needed && from == "") { from = found; to = needed } }
    END { print from, to }' "$TMPDIR/onedb.log"
}

# first_boot: "done", or "cut" if oned was interrupted before it had made its first users, 0 and 1
first_boot() {
  local users last
  users=$(sql "SELECT COUNT(*) FROM user_pool WHERE oid IN (0, 1)")
  last=$(sql "SELECT COALESCE(MAX(last_oid), -1) FROM pool_control WHERE tablename = 'user_pool'")
  if ((users == 2 || last > 1)); then echo "done"; else echo "cut"; fi
}

# forget_half_made_users: if one of the two exists, oned doesn't make the other
forget_half_made_users() {
  say "the first start was interrupted before it created the initial users: initializing again"
  sql "DELETE FROM user_pool; DELETE FROM user_quotas; DELETE FROM pool_control WHERE tablename = 'user_pool'"
}
