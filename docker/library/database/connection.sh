# shellcheck shell=bash
# Connects to SQLite, or to the server in OPENNEBULA_DB_HOST, _PORT and _NAME with the credentials from its Secret.

load runtime/waiting identity/credentials database/tls

readonly DB_PORT=${OPENNEBULA_DB_PORT:-3306}
# Records the database last used with this volume.
# shellcheck disable=SC2034
readonly DATABASE_MARKER=$HOME/.opennebula-kubernetes/database

# get_database_name POD: appends the pod's ordinal, unless it is 0
get_database_name() {
  local name=${OPENNEBULA_DB_NAME:-opennebula}
  if [[ $1 =~ -([1-9][0-9]*)$ ]]; then
    name+=_${BASH_REMATCH[1]}
  fi
  echo "$name"
}

DB_NAME=$(get_database_name "${OPENNEBULA_POD:-}")

uses_mysql() {
  [[ ${OPENNEBULA_DB_BACKEND:-} == mysql ]]
}

# get_database_address: the output is also stored in state files
get_database_address() {
  if uses_mysql; then
    echo "$OPENNEBULA_DB_HOST:$DB_PORT/$DB_NAME"
  else
    echo SQLite
  fi
}

check_connection() {
  [[ ${OPENNEBULA_DB_BACKEND:-} =~ ^(mysql)?$ ]] ||
    stop "OPENNEBULA_DB_BACKEND is '$OPENNEBULA_DB_BACKEND'. Set it to mysql, or leave it empty for SQLite."
  ! uses_mysql || [[ -n ${OPENNEBULA_DB_HOST:-} ]] ||
    stop "OPENNEBULA_DB_HOST is empty. Set it to the address of the database server."
}

wait_for_database() {
  uses_mysql || return 0
  wait_for "the database at $OPENNEBULA_DB_HOST:$DB_PORT" port_open "$OPENNEBULA_DB_HOST" "$DB_PORT"
}

# write_client_config [CA]: uses a file, because arguments would expose the password
# shellcheck disable=SC2120
write_client_config() {
  uses_mysql || return 0
  local user password
  user=$(database_secret username)
  password=$(database_secret password)
  {
    printf '[client]\nhost=%s\nport=%s\ndefault-character-set=utf8mb4\n' "$OPENNEBULA_DB_HOST" "$DB_PORT"
    print_tls_options "${1:-$DATABASE_CA}"
    printf 'user="%s"\npassword="%s"\n' "$user" "$password"
  } | write_secret "$TMPDIR/client.cnf"
}

# write_live_login: writes the credentials for database/live.sh
write_live_login() {
  rm -f /run/one/database.cnf /run/one/database.cnf.name
  share_database_ca
  uses_mysql || return 0
  write_client_config "$SHARED_TLS/ca.crt"
  write_secret /run/one/database.cnf.name <<<"$DB_NAME"
  mv -f "$TMPDIR/client.cnf" /run/one/database.cnf
}

# client COMMAND [OPTION...]: runs mysql or mysqldump with the configured credentials
client() {
  "$1" --defaults-file="$TMPDIR/client.cnf" "${@:2}"
}

# query_server: reads SQL from stdin
query_server() {
  client mysql -N -B -r "$@"
}

# has_table TABLE: exits if the query fails
has_table() {
  local catalog="sqlite_master WHERE name" found
  if uses_mysql; then
    catalog="information_schema.tables WHERE table_schema = '$DB_NAME' AND table_name"
  fi
  found=$(run_sql "SELECT COUNT(*) FROM $catalog = '$1'") || exit
  ((found == 1))
}

# run_sql STATEMENTS: supports both backends. Avoid it in conditions, where a failure would look like a result.
run_sql() {
  if uses_mysql; then query_server "$DB_NAME"; else sqlite3 -bail "$HOME/one.db"; fi <<<"$1" ||
    stop "failed to query the database for users, for the reason above."
}
