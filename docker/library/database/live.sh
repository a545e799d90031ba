# shellcheck shell=bash
# Queries this pod's database while oned runs. Also works in SSH sessions, which lack the container's environment and Secrets.

# Sent to another replica to run a query there.
# shellcheck disable=SC2034
readonly QUERY_FUNCTIONS=(on_server live_client ask_live)

# on_server: true for MySQL or MariaDB
on_server() {
  [[ -s /run/one/database.cnf ]]
}

# live_client COMMAND [OPTION...]: runs mysql or mysqldump on this pod's database
live_client() {
  "$1" --defaults-file=/run/one/database.cnf "${@:2}" "$(</run/one/database.cnf.name)"
}

# ask_live QUERY: prints rows with space-separated columns
ask_live() {
  local response
  if on_server; then
    response=$(live_client mysql --connect-timeout=10 -N -B -r <<<"$1") || return
    response=${response//$'\t'/ }
  else
    response=$(sqlite3 -bail -separator ' ' -cmd ".timeout 60000" "$HOME/one.db" "$1") || return
  fi
  if [[ -n $response ]]; then
    echo "$response"
  fi
}

# get_restore_marker: the marker is set until a restored database has been checked against all hosts (runtime/reality.rb)
get_restore_marker() {
  ask_live "SELECT body FROM cluster_pool WHERE oid = 0" | sed -nE 's/.*<RESTORED_BACKUP>(<!\[CDATA\[)?([0-9]+).*/\2/p'
}

# dump_live [ARGUMENT...]: takes options and tables, and is consistent under concurrent writes. Dumping tablespaces would require another
# privilege.
# shellcheck disable=SC2120
dump_live() {
  mysqldump --defaults-file=/run/one/database.cnf --single-transaction --quick --skip-lock-tables --no-tablespaces --hex-blob \
    "$(</run/one/database.cnf.name)" "$@"
}

# run_transaction: runs SQL from stdin, and rolls back on error
run_transaction() {
  if on_server; then
    live_client mysql --binary-mode
  else
    sqlite3 -bail -cmd ".timeout 60000" "$HOME/one.db"
  fi
}

# run_statements: runs SQL from stdin, and continues after errors
run_statements() {
  if on_server; then
    live_client mysql --force --binary-mode
  else
    sqlite3 "$HOME/one.db"
  fi
}
