# shellcheck shell=bash
# Tests oned's operations on a database server, and explains failures.

load database/charset database/connection database/tables runtime/replicas

# get_grant_target: prints the database name, or a pattern that covers the replica and upgrade databases
get_grant_target() {
  local declared=${OPENNEBULA_DB_NAME:-opennebula}
  if [[ $DB_NAME == "$declared" ]]; then
    echo "$DB_NAME"
  else
    echo "\`${declared//_/\\_}\\_%\`"
  fi
}

# explain_server_error LOG: prints the error with a hint
explain_server_error() {
  local error secret="the database Secret${OPENNEBULA_DB_SECRET:+, $OPENNEBULA_DB_SECRET}"
  error=$(cause "$1")
  case $error in
  *1045* | *1698*) echo "$error: check the username and password in $secret, and that the server allows this user to connect from the pods." ;;
  *1044* | *1142* | *1227*) echo "$error: run GRANT ALL PRIVILEGES ON $(get_grant_target).* TO this user on the database server." ;;
  *2002* | *2003* | *2005*) echo "$error: check database.host and database.port." ;;
  *1040* | *1203*) echo "$error: oned needs slightly more than 40 connections. Increase max_connections." ;;
  *) echo "$error" ;;
  esac
}

# run_check_sql [DATABASE]: runs SQL from stdin, and exits on failure
run_check_sql() {
  local advice
  query_server --connect-timeout=10 "$@" 2>"$TMPDIR/server.log" && return
  advice=$(explain_server_error "$TMPDIR/server.log")
  if [[ $advice == *"ERROR 2026"* ]] && has_database_ca; then
    reject_certificate "$OPENNEBULA_DB_HOST" "$DB_PORT"
  fi
  # Transient errors: the server is unreachable, starting, out of connections, or read-only during a failover.
  if [[ $advice =~ ERROR\ (1040|1053|1203|1290|1836|2002|2003|2005|2006|2013|2026) ]]; then
    stop_for_now "database: $(get_database_address): $advice"
  fi
  stop "database: $(get_database_address): $advice"
}

# is_oned_using_tls: always true with a CA. Otherwise MySQL's client library uses TLS if offered, and MariaDB's (Debian) doesn't.
is_oned_using_tls() {
  has_database_ca || ldd /usr/bin/oned 2>/dev/null | grep -F libmysqlclient.so >/dev/null
}

# try_login: logs in as oned does, because a server that requires TLS reports only "access denied"
try_login() {
  if is_oned_using_tls; then
    return 0
  fi
  if client mysql --skip-ssl --connect-timeout=10 <<<"SELECT 1" >"$TMPDIR/server.log" 2>&1; then
    return 0
  fi
  if client mysql --connect-timeout=10 <<<"SELECT 1" >/dev/null 2>&1; then
    stop "database: $(get_database_address) requires TLS for this user ($(cause "$TMPDIR/server.log")). Set database.caCertificate to the CA of the server's certificate."
  fi
}

# try_database: runs oned's first statement, then tests its privileges on a scratch table
try_database() {
  uses_mysql || return 0
  local response
  try_login
  response=$(run_check_sql <<<"CREATE DATABASE IF NOT EXISTS \`$DB_NAME\` CHARACTER SET utf8mb4;
    SELECT 'whole', default_character_set_name FROM information_schema.schemata WHERE schema_name = '$DB_NAME';
    SELECT 'table', SUBSTRING_INDEX(table_collation, '_', 1) FROM information_schema.tables
      WHERE table_schema = '$DB_NAME' AND table_name = 'system_attributes';
    SHOW GLOBAL VARIABLES WHERE variable_name IN ('max_connections', 'transaction_isolation', 'tx_isolation')")
  run_check_sql "$DB_NAME" <<<"DROP TABLE IF EXISTS opennebula_kubernetes_check;
    CREATE TABLE opennebula_kubernetes_check (a INTEGER PRIMARY KEY, b MEDIUMTEXT);
    CREATE INDEX text ON opennebula_kubernetes_check (b(8)); ALTER TABLE opennebula_kubernetes_check ADD COLUMN c INTEGER;
    INSERT INTO opennebula_kubernetes_check VALUES (1, '', 1); UPDATE opennebula_kubernetes_check SET c = 2;
    DELETE FROM opennebula_kubernetes_check; DROP TABLE opennebula_kubernetes_check;"
  repair_character_set "$(get_row_value whole "$response")" "$(get_row_value table "$response")"
  check_options "$(get_row_value max_connections "$response")" "$(get_row_value 'transaction_isolation|tx_isolation' "$response")"
}

# find_other_front_end: prints the address of another oned that uses this database. A live oned has 40 connections and queries constantly,
# whereas a failed node's connections are idle.
find_other_front_end() {
  local host="LEFT(host, CHAR_LENGTH(host) - CHAR_LENGTH(SUBSTRING_INDEX(host, ':', -1)) - 1)"
  query_server <<<"SELECT $host AS place FROM information_schema.processlist WHERE db = '$DB_NAME' GROUP BY place HAVING COUNT(*) >= 20 AND MIN(time) < 30
    AND place NOT IN (SELECT $host FROM information_schema.processlist WHERE id = CONNECTION_ID()) LIMIT 1"
}

# refuse_second: keeps a restore from replacing another front-end's live database, which no lock protects. Normal starts skip this check,
# because some proxies keep a deleted pod's connections open.
refuse_second() {
  local found since=$SECONDS
  uses_mysql || return 0
  while found=$(find_other_front_end) && [[ -n $found ]]; do
    ((SECONDS - since < 60)) ||
      stop_for_now "database $(get_database_address) is in use by another front-end at $found, and sharing it would corrupt it. Stop the other front-end first, or set database.name to another database."
    say_once "waiting for the client at $found to stop using database $(get_database_address)"
    pause 2
  done
}

# get_row_value NAME_PATTERN ROWS
get_row_value() {
  local pattern=$'\n'"($1)"$'\t([^\t\n]*)'
  if [[ $'\n'$2 =~ $pattern ]]; then
    echo "${BASH_REMATCH[2]}"
  fi
}

# repair_character_set DATABASE TABLE: takes their character sets. An interrupted or discarded load leaves the database with the wrong one.
repair_character_set() {
  local foreign change="ALTER DATABASE \`$DB_NAME\` CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci"
  if [[ $1 == "${2:-utf8mb4}" ]]; then
    return 0
  fi
  if [[ -n $2 ]]; then
    match_character_set run_check_sql "$DB_NAME"
    return
  fi
  foreign=$(run_check_sql "$DB_NAME" <<<"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = DATABASE() AND NOT ($(is_own))")
  ((foreign == 0)) || stop "database: $(get_database_address) uses character set $1, which can't store all characters. Run $change."
  say "changing the character set of the unused database $(get_database_address) from $1 to utf8mb4"
  run_check_sql <<<"$change"
}

# check_options CONNECTIONS ISOLATION
check_options() {
  local needed=$((20 + 40 * REPLICAS))
  if (($1 < needed)); then
    say "max_connections is $1 on the database server, but oned needs 40 per replica. Increase it to at least $needed"
  fi
  if [[ $2 != READ-COMMITTED ]]; then
    say "the database server uses transaction isolation level $2, but OpenNebula recommends READ-COMMITTED"
  fi
}
