# shellcheck shell=bash
# Makes an older database fit a cloud that has gone on since. What was made after it still exists: virtual machines run, and other
# zones have users. A new object with the number of such a one would get its disks, its network, or its owner's rights.

load database/connection

# Numbers that are left out. A host's has to stay below 2000, since its lease on the storage is called by it.
readonly SKIPPED=10000 SKIPPED_HOSTS=50
# An action that was done after its time isn't due.
readonly NEVER=2147483647
# Pools in which oned makes nothing itself. In others, it does so if they have no row in pool_control.
readonly EMPTY_POOLS=(vm_pool image_pool network_pool template_pool document_pool host_pool vrouter_pool vmgroup_pool vn_template_pool
  hook_pool schedaction_pool backupjob_pool marketplaceapp_pool)

# skipping_statements PREFIX TABLES: for tables that have this before their names
skipping_statements() {
  local each skipped
  grep -qx pool_control <<<"$2" || return 0
  echo "UPDATE $1pool_control SET last_oid = last_oid + CASE tablename WHEN 'host_pool' THEN $SKIPPED_HOSTS ELSE $SKIPPED END;"
  for each in "${EMPTY_POOLS[@]}"; do
    [[ $each == vm_pool ]] || grep -qx "$each" <<<"$2" || continue
    skipped=$SKIPPED
    [[ $each != host_pool ]] || skipped=$SKIPPED_HOSTS
    echo "INSERT INTO $1pool_control (tablename, last_oid) SELECT '$each', $((skipped - 1)) FROM (SELECT 1 AS one) AS once
      WHERE NOT EXISTS (SELECT 1 FROM $1pool_control WHERE tablename = '$each');"
  done
}

# marking_statements TIME PREFIX TABLES: what looks after the cloud does nothing by itself until it has compared this database with all
# hypervisors. runtime/reality.rb reads the mark. TIME is in seconds, or empty to take the mark away.
marking_statements() {
  local mark=RESTORED_BACKUP
  grep -qx cluster_pool <<<"$3" || return 0
  echo "UPDATE $2cluster_pool SET body = REPLACE(body, SUBSTR(body, INSTR(body, '<$mark>'),
    INSTR(body, '</$mark>') + $((${#mark} + 3)) - INSTR(body, '<$mark>')), '') WHERE oid = 0 AND INSTR(body, '<$mark>') > 0;"
  [[ -z $1 ]] || echo "UPDATE $2cluster_pool SET body = REPLACE(REPLACE(body, '<TEMPLATE/>', '<TEMPLATE></TEMPLATE>'),
    '</TEMPLATE>', '<$mark><![CDATA[$1]]></$mark></TEMPLATE>') WHERE oid = 0;"
}

# changed_fields FROM TO: both with the next field, since users may write such a tag into an attribute
changed_fields() {
  echo "body = REPLACE(body, '$1', '$2'), short_body = REPLACE(short_body, '$1', '$2')"
}

# waiting_statements PREFIX TABLES: what oned itself would do within seconds waits for that comparison, too. Machines without a host are held, its
# scheduler's plans are given up, and no planned action is due. agreement/restored.rb ends that.
waiting_statements() {
  local held=RESTORED_MACHINES_HELD unscheduled
  grep -qx schedaction_pool <<<"$2" || return 0
  # MySQL would cut the list.
  ! uses_mysql || echo "SET SESSION group_concat_max_len = 10000000;"
  echo "UPDATE $1cluster_pool SET body = REPLACE(body, '</TEMPLATE>', REPLACE('<$held><![CDATA[NUMBERS]]></$held></TEMPLATE>', 'NUMBERS',
    (SELECT GROUP_CONCAT(oid) FROM $1vm_pool WHERE state = 1))) WHERE oid = 0 AND EXISTS (SELECT oid FROM $1vm_pool WHERE state = 1);
  UPDATE $1vm_pool SET state = 2, $(changed_fields '<STATE>1</STATE><LCM_STATE>' '<STATE>2</STATE><LCM_STATE>') WHERE state = 1;
  UPDATE $1schedaction_pool SET done = $NEVER;"
  unscheduled=$(changed_fields '<RESCHED>1</RESCHED><STIME>' '<RESCHED>0</RESCHED><STIME>')
  if grep -qx plan_pool <<<"$2"; then
    echo "UPDATE $1vm_pool SET resched = 0, $unscheduled WHERE resched = 1;
    UPDATE $1plan_pool SET state = 2, body = REPLACE(body, '<STATE>1</STATE>', '<STATE>2</STATE>') WHERE state = 1;"
  else
    # OpenNebula 6.10 has no plans, and its upgrade fills the column `resched` from the body.
    echo "UPDATE $1vm_pool SET $unscheduled WHERE body LIKE '%<RESCHED>1</RESCHED><STIME>%';"
  fi
}

# later_addresses PREFIX TABLES COMMAND...: the next addresses of each network belong to machines that the database lacks, so new ones get others. The
# command answers a query with a blank between columns.
later_addresses() {
  local text=body kind=sqlite networks
  grep -qx network_pool <<<"$2" || return 0
  ! uses_mysql || text="CONVERT(body USING utf8mb4)" kind=mysql
  networks=$("${@:3}" "SELECT oid, HEX($text) FROM $1network_pool") || return
  [[ -z $networks ]] || ruby "$LIBRARY/database/addresses.rb" "$1network_pool" "$kind" <<<"$networks"
}

# print_logout_statement PREFIX TABLES: ends the Sunstone logins of fireedge/store.js, because the database lacks later logouts
print_logout_statement() {
  ! grep -qx document_pool <<<"$2" || echo "DELETE FROM $1document_pool WHERE type = 9869;"
}

# outdated_statements TIME PREFIX TABLES: all of these, for a database of this time
outdated_statements() {
  skipping_statements "${@:2}" && marking_statements "$@" && waiting_statements "${@:2}" && print_logout_statement "${@:2}"
}

# change_file FILE FUNCTION...: runs the statements that the function prints for SQLite's tables, all or none
change_file() {
  local tables statements
  tables=$(sqlite3 -bail "$1" "SELECT name FROM sqlite_master WHERE type = 'table'") && statements=$("${@:2}" "" "$tables") &&
    sqlite3 -bail "$1" <<<"BEGIN IMMEDIATE; $statements COMMIT;" && sync "$1"
}
