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

# copy_sqlite FILE: is consistent under concurrent writes, which wait while the file is read once. `VACUUM INTO` would block them several
# times as long, and `.backup` starts over after each write. The journal mode stays as it is: WAL doesn't suit NFS, and before SQLite 3.51.3
# it can lose commits of two writers, such as oned and onemonitord (https://sqlite.org/wal.html#the_wal_reset_bug).
copy_sqlite() {
  # The lock is given up before oned stops waiting: DB/TIMEOUT in configuration/settings.sh.
  local mode output code=0 limit_seconds=100
  mode=$(ask_live "PRAGMA journal_mode") || return
  rm -f "$1" || return
  if [[ $mode == wal ]]; then
    # An administrator chose this mode. The file lacks the latest commits, and readers block no writer.
    ask_live "VACUUM INTO '$1'"
    return
  fi
  # This inconsistent copy fills the page cache. Overwriting it is several times faster than writing a new file.
  cat "$HOME/one.db" >"$1" || return
  # The transaction holds a shared lock. sqlite3 ignores the exit code of `.shell`.
  # shellcheck disable=SC2016
  output=$(COPY=$1 timeout "$limit_seconds" sqlite3 -bail -cmd ".timeout 60000" "$HOME/one.db" "BEGIN; SELECT COUNT(*) FROM sqlite_master" \
    '.shell dd if="$HOME/one.db" of="$COPY" bs=1M conv=notrunc status=none && echo copied') || code=$?
  if ((code == 124)); then
    echo "copying the SQLite database took over $limit_seconds seconds, during which oned can't write. Check the data volume, or migrate to MariaDB." >&2
  fi
  ((code == 0)) && [[ $output == *copied* ]]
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
