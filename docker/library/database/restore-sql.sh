# shellcheck shell=bash
# Prints SQL that adapts a restored database to the running cloud. VMs and federated users created after the backup still exist, and a new
# object that reused such an ID would inherit disks, networks or permissions.

load database/connection

# Host IDs must stay below 2000, because they index the sanlock leases.
readonly SKIPPED_IDS=10000 SKIPPED_HOST_IDS=50
# A scheduled action with this completion time is never due.
readonly NEVER=2147483647
# Pools without default objects. oned bootstraps the other pools if they have no row in pool_control.
readonly EMPTY_POOLS=(vm_pool image_pool network_pool template_pool document_pool host_pool vrouter_pool vmgroup_pool vn_template_pool
  hook_pool schedaction_pool backupjob_pool marketplaceapp_pool)

# print_skip_ids_sql PREFIX TABLES: PREFIX precedes each table name
print_skip_ids_sql() {
  local pool skipped
  grep -qx pool_control <<<"$2" || return 0
  echo "UPDATE $1pool_control SET last_oid = last_oid + CASE tablename WHEN 'host_pool' THEN $SKIPPED_HOST_IDS ELSE $SKIPPED_IDS END;"
  for pool in "${EMPTY_POOLS[@]}"; do
    if [[ $pool != vm_pool ]]; then
      grep -qx "$pool" <<<"$2" || continue
    fi
    skipped=$SKIPPED_IDS
    if [[ $pool == host_pool ]]; then
      skipped=$SKIPPED_HOST_IDS
    fi
    echo "INSERT INTO $1pool_control (tablename, last_oid) SELECT '$pool', $((skipped - 1)) FROM (SELECT 1 AS one) AS once
      WHERE NOT EXISTS (SELECT 1 FROM $1pool_control WHERE tablename = '$pool');"
  done
}

# print_restore_marker_sql TIME PREFIX TABLES: the marker suspends automatic actions until a consistency check has covered all hosts
# (runtime/reality.rb). TIME is a Unix time, or empty to clear the marker.
print_restore_marker_sql() {
  local mark=RESTORED_BACKUP
  grep -qx cluster_pool <<<"$3" || return 0
  echo "UPDATE $2cluster_pool SET body = REPLACE(body, SUBSTR(body, INSTR(body, '<$mark>'),
    INSTR(body, '</$mark>') + $((${#mark} + 3)) - INSTR(body, '<$mark>')), '') WHERE oid = 0 AND INSTR(body, '<$mark>') > 0;"
  if [[ -n $1 ]]; then
    echo "UPDATE $2cluster_pool SET body = REPLACE(REPLACE(body, '<TEMPLATE/>', '<TEMPLATE></TEMPLATE>'),
    '</TEMPLATE>', '<$mark><![CDATA[$1]]></$mark></TEMPLATE>') WHERE oid = 0;"
  fi
}

# print_body_replacement FROM TO: include the following tag in both, because a user attribute may contain the same tag
print_body_replacement() {
  echo "body = REPLACE(body, '$1', '$2'), short_body = REPLACE(short_body, '$1', '$2')"
}

# print_suspend_sql PREFIX TABLES: holds pending VMs, cancels scheduler plans and suspends scheduled actions until that check.
# agreement/restored.rb resumes them.
print_suspend_sql() {
  local held=RESTORED_MACHINES_HELD unscheduled
  grep -qx schedaction_pool <<<"$2" || return 0
  # MySQL would truncate the list.
  if uses_mysql; then
    echo "SET SESSION group_concat_max_len = 10000000;"
  fi
  echo "UPDATE $1cluster_pool SET body = REPLACE(body, '</TEMPLATE>', REPLACE('<$held><![CDATA[NUMBERS]]></$held></TEMPLATE>', 'NUMBERS',
    (SELECT GROUP_CONCAT(oid) FROM $1vm_pool WHERE state = 1))) WHERE oid = 0 AND EXISTS (SELECT oid FROM $1vm_pool WHERE state = 1);
  UPDATE $1vm_pool SET state = 2, $(print_body_replacement '<STATE>1</STATE><LCM_STATE>' '<STATE>2</STATE><LCM_STATE>') WHERE state = 1;
  UPDATE $1schedaction_pool SET done = $NEVER;"
  unscheduled=$(print_body_replacement '<RESCHED>1</RESCHED><STIME>' '<RESCHED>0</RESCHED><STIME>')
  if grep -qx plan_pool <<<"$2"; then
    echo "UPDATE $1vm_pool SET resched = 0, $unscheduled WHERE resched = 1;
    UPDATE $1plan_pool SET state = 2, body = REPLACE(body, '<STATE>1</STATE>', '<STATE>2</STATE>') WHERE state = 1;"
  else
    # OpenNebula 6.10 has no plans, and its upgrade fills the column `resched` from the body.
    echo "UPDATE $1vm_pool SET $unscheduled WHERE body LIKE '%<RESCHED>1</RESCHED><STIME>%';"
  fi
}

# print_skip_addresses_sql PREFIX TABLES COMMAND...: skips each network's next addresses, which VMs created after the backup may use.
# COMMAND runs a query, and prints space-separated columns.
print_skip_addresses_sql() {
  local text=body kind=sqlite networks
  grep -qx network_pool <<<"$2" || return 0
  if uses_mysql; then
    text="CONVERT(body USING utf8mb4)" kind=mysql
  fi
  networks=$("${@:3}" "SELECT oid, HEX($text) FROM $1network_pool") || return
  if [[ -n $networks ]]; then
    ruby "$LIBRARY/database/addresses.rb" "$1network_pool" "$kind" <<<"$networks"
  fi
}

# print_logout_sql PREFIX TABLES: ends the Sunstone logins of fireedge/store.js, because the database lacks later logouts
print_logout_sql() {
  if grep -qx document_pool <<<"$2"; then
    echo "DELETE FROM $1document_pool WHERE type = 9869;"
  fi
}

# print_outdated_sql TIME PREFIX TABLES
print_outdated_sql() {
  print_skip_ids_sql "${@:2}" && print_restore_marker_sql "$@" && print_suspend_sql "${@:2}" && print_logout_sql "${@:2}"
}

# update_sqlite_file FILE FUNCTION...: runs the SQL that the function prints, in one transaction
update_sqlite_file() {
  local file=$1 tables statements
  # A backup of a large database has large pages, which would slow down each write: see dump_sqlite in backup/set.sh.
  if [[ $(sqlite3 -bail "$file" "PRAGMA page_size") == 65536 ]]; then
    rm -f "$file.new"
    sqlite3 -bail "$file" "PRAGMA page_size = 4096; VACUUM INTO '$file.new'" && mv -f "$file.new" "$file" || return
  fi
  tables=$(sqlite3 -bail "$file" "SELECT name FROM sqlite_master WHERE type = 'table'") || return
  statements=$("${@:2}" "" "$tables") || return
  sqlite3 -bail "$file" <<<"BEGIN IMMEDIATE; $statements COMMIT;" || return
  sync "$file"
}
