# shellcheck shell=bash
# Detects the database's schema version.

load database/connection

# can_query_database: a query would create a missing SQLite file
can_query_database() {
  uses_mysql || [[ -s $HOME/one.db ]]
}

# is_current: true if the shared and local schemas are up to date. Avoids onedb, which needs a second of CPU time.
is_current() {
  local needed found table query=
  can_query_database || return
  for table in db_versioning local_db_versioning; do
    query+="SELECT version FROM $table WHERE oid = (SELECT MAX(oid) FROM $table);"
  done
  needed=$(sed -En "s/^ *LATEST_(LOCAL_)?DB_VERSION = '([0-9.]+)'\$/\2/p" /usr/lib/one/ruby/onedb/database_schema.rb 2>/dev/null) || return
  found=$(run_sql "$query" 2>/dev/null) || return
  [[ $found == *$'\n'* && $found == "$needed" ]]
}

# has_oneadmin: exits if the query fails
has_oneadmin() {
  local found
  can_query_database || return
  has_table user_pool || return
  found=$(run_sql "SELECT COUNT(*) FROM user_pool WHERE oid = 0") || exit
  ((found > 0))
}

# run_onedb ARGUMENT...: onedb connects with the database's character set, but older mysql2 gems don't know the name utf8mb3
run_onedb() {
  if uses_mysql && [[ $(query_server "$DB_NAME" <<<"SELECT @@character_set_database" 2>/dev/null) == utf8mb3 ]]; then
    set -- "$@" --encoding utf8mb4
  fi
  onedb "$@"
}

# schema [OPTION...]: prints current, empty, old, newer or unknown. Passes the options to onedb, and logs to $TMPDIR/onedb.log.
schema() {
  local code=0
  if (($# == 0)) && is_current; then
    echo current
    return
  fi
  run_onedb version -v "$@" >"$TMPDIR/onedb.log" 2>&1 </dev/null || code=$?
  case $code in
  0) echo current ;;
  # onedb also exits with 1 if a query fails, such as during a server shutdown.
  1) if (($# == 0)) && has_oneadmin; then echo unknown; else echo empty; fi ;;
  2) echo old ;;
  3) echo newer ;;
  *) echo unknown ;;
  esac
}

# get_upgrade_versions: prints the current and required version of the first outdated schema, shared or local
get_upgrade_versions() {
  awk -F ': +' '/^(Shared|Local) tables version:/ { found = $2 }
    /^Required version:/ { needed = $2; if (found != needed && from == "") { from = found; to = needed } }
    END { print from, to }' "$TMPDIR/onedb.log"
}

# get_bootstrap_state: prints "complete", or "incomplete" if oned was interrupted before creating users 0 and 1
get_bootstrap_state() {
  local users last
  users=$(run_sql "SELECT COUNT(*) FROM user_pool WHERE oid IN (0, 1)")
  last=$(run_sql "SELECT COALESCE(MAX(last_oid), -1) FROM pool_control WHERE tablename = 'user_pool'")
  if ((users == 2 || last > 1)); then
    echo complete
  else
    echo incomplete
  fi
}

# delete_initial_users: if either initial user exists, oned doesn't create the other
delete_initial_users() {
  say "the first start was interrupted before it created the initial users: initializing again"
  run_sql "DELETE FROM user_pool; DELETE FROM user_quotas; DELETE FROM pool_control WHERE tablename = 'user_pool'"
}
