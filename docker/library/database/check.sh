# shellcheck shell=bash
# Tries what oned does with a database on a server, and says what to change if something fails.

load database/charset database/connection database/tables runtime/replicas

# grantable: the database, or all whose names begin with the declared one, which other pods and upgrades need
grantable() {
  local declared=${OPENNEBULA_DB_NAME:-opennebula}
  if [[ $DB_NAME == "$declared" ]]; then echo "$DB_NAME"; else echo "\`${declared//_/\\_}\\_%\`"; fi
}

# advice LOG: the server's error, and what to do
advice() {
  local error secret="the database Secret${OPENNEBULA_DB_SECRET:+, $OPENNEBULA_DB_SECRET}"
  error=$(cause "$1")
  case $error in
  *1045* | *1698*) echo "$error: check the username and password in $secret, and that the server allows this user to connect from the pods." ;;
  *1044* | *1142* | *1227*) echo "$error: run GRANT ALL PRIVILEGES ON $(grantable).* TO this user on the database server." ;;
  *2002* | *2003* | *2005*) echo "$error: check database.host and database.port." ;;
  *1040* | *1203*) echo "$error: oned needs slightly more than 40 connections. Increase max_connections." ;;
  *) echo "$error" ;;
  esac
}

# attempt [DATABASE]: statements on stdin
attempt() {
  local advice
  ask --connect-timeout=10 "$@" 2>"$TMPDIR/server.log" && return
  advice=$(advice "$TMPDIR/server.log")
  [[ $advice != *"ERROR 2026"* ]] || ! has_database_ca || reject_certificate "$OPENNEBULA_DB_HOST" "$DB_PORT"
  # The server can't be reached, is starting, has no connection left, or doesn't lead yet after another one was lost.
  [[ ! $advice =~ ERROR\ (1040|1053|1203|1290|1836|2002|2003|2005|2006|2013|2026) ]] || stop_for_now "database: $(place): $advice"
  stop "database: $(place): $advice"
}

# oned_uses_tls: always with a CA. Otherwise oned is built with MariaDB's library in Debian, which doesn't use TLS, or with MySQL's,
# which does if the server has it.
oned_uses_tls() {
  has_database_ca || ldd /usr/bin/oned 2>/dev/null | grep -F libmysqlclient.so >/dev/null
}

# try_login: logs in like oned, since a server that requires TLS of this user only says that access is denied
try_login() {
  oned_uses_tls || client mysql --skip-ssl --connect-timeout=10 <<<"SELECT 1" >"$TMPDIR/server.log" 2>&1 ||
    ! client mysql --connect-timeout=10 <<<"SELECT 1" >/dev/null 2>&1 ||
    stop "database: $(place) requires TLS for this user ($(cause "$TMPDIR/server.log")). Set database.caCertificate to the CA of the server's certificate."
}

# try_database: oned's first statement, and those of its daily work on a table that nothing else uses
try_database() {
  uses_mysql || return 0
  local answer
  try_login
  answer=$(attempt <<<"CREATE DATABASE IF NOT EXISTS \`$DB_NAME\` CHARACTER SET utf8mb4;
    SELECT 'whole', default_character_set_name FROM information_schema.schemata WHERE schema_name = '$DB_NAME';
    SELECT 'table', SUBSTRING_INDEX(table_collation, '_', 1) FROM information_schema.tables
      WHERE table_schema = '$DB_NAME' AND table_name = 'system_attributes';
    SHOW GLOBAL VARIABLES WHERE variable_name IN ('max_connections', 'transaction_isolation', 'tx_isolation')")
  attempt "$DB_NAME" <<<"DROP TABLE IF EXISTS opennebula_kubernetes_check;
    CREATE TABLE opennebula_kubernetes_check (a INTEGER PRIMARY KEY, b MEDIUMTEXT);
    CREATE INDEX text ON opennebula_kubernetes_check (b(8)); ALTER TABLE opennebula_kubernetes_check ADD COLUMN c INTEGER;
    INSERT INTO opennebula_kubernetes_check VALUES (1, '', 1); UPDATE opennebula_kubernetes_check SET c = 2;
    DELETE FROM opennebula_kubernetes_check; DROP TABLE opennebula_kubernetes_check;"
  repair_character_set "$(value_of whole "$answer")" "$(value_of table "$answer")"
  check_options "$(value_of max_connections "$answer")" "$(value_of 'transaction_isolation|tx_isolation' "$answer")"
}

# other_front_end: host of another oned that works with this database now. It keeps 40 connections, and asks something all the time. Those of a
# node that was lost only stay.
other_front_end() {
  local host="LEFT(host, CHAR_LENGTH(host) - CHAR_LENGTH(SUBSTRING_INDEX(host, ':', -1)) - 1)"
  ask <<<"SELECT $host AS place FROM information_schema.processlist WHERE db = '$DB_NAME' GROUP BY place HAVING COUNT(*) >= 20 AND MIN(time) < 30
    AND place NOT IN (SELECT $host FROM information_schema.processlist WHERE id = CONNECTION_ID()) LIMIT 1"
}

# refuse_second: before a restore replaces the database. Where somebody tries a backup, the settings may name the server of the first front-end, which no
# lock protects. An ordinary start doesn't ask: some proxies keep the connections of a pod that has gone.
refuse_second() {
  local found since=$SECONDS
  uses_mysql || return 0
  while found=$(other_front_end) && [[ -n $found ]]; do
    ((SECONDS - since < 60)) ||
      stop_for_now "database $(place) is in use by another front-end at $found, and sharing it would corrupt it. Stop the other front-end first, or set database.name to another database."
    say_once "waiting for the client at $found to stop using database $(place)"
    pause 2
  done
}

# value_of NAMES ANSWER
value_of() {
  local pattern=$'\n'"($1)"$'\t([^\t\n]*)'
  [[ ! $'\n'$2 =~ $pattern ]] || echo "${BASH_REMATCH[2]}"
}

# repair_character_set DATABASE TABLE: takes their character sets. An interrupted or discarded load leaves the database with the wrong one.
repair_character_set() {
  local foreign change="ALTER DATABASE \`$DB_NAME\` CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci"
  [[ $1 != "${2:-utf8mb4}" ]] || return 0
  if [[ -n $2 ]]; then
    match_character_set attempt "$DB_NAME"
    return
  fi
  foreign=$(attempt "$DB_NAME" <<<"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = DATABASE() AND NOT ($(is_own))")
  ((foreign == 0)) || stop "database: $(place) uses character set $1, which can't store all characters. Run $change."
  say "changing the character set of the unused database $(place) from $1 to utf8mb4"
  attempt <<<"$change"
}

# check_options CONNECTIONS ISOLATION
check_options() {
  local needed=$((20 + 40 * REPLICAS))
  (($1 >= needed)) ||
    say "max_connections is $1 on the database server, but oned needs 40 per replica. Increase it to at least $needed"
  [[ $2 == READ-COMMITTED ]] ||
    say "the database server uses transaction isolation level $2, but OpenNebula recommends READ-COMMITTED"
}
