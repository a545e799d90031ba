# shellcheck shell=bash
# Copies the SQLite database while oned writes to it.
#
# A reader blocks all writers, so one transaction takes a snapshot of only the live cloud. The history follows in batches: terminated VMs,
# applied log records and monitoring samples. These rows may be newer than the snapshot, but no other row depends on them, and a replica
# repeats each later write from the Raft log.
#
# WAL mode would need no batches. But it doesn't suit NFS, and before SQLite 3.51.3 it can lose commits of two writers, such as oned and
# onemonitord (https://sqlite.org/wal.html#the_wal_reset_bug).

load database/live

# Sent to another replica to copy its database.
# shellcheck disable=SC2034
readonly SQLITE_COPY_FUNCTIONS=(print_snapshot print_batches print_history print_samples print_copy_script supervise_copy copy_sqlite)

# print_snapshot TABLE...: prints SQL that copies all but the history to temporary tables. The newest VM and the newest applied log record
# are included, because they mark where the history ends.
print_snapshot() {
  local table condition
  local newest_vm="(SELECT COALESCE(MAX(oid), -1) FROM live.vm_pool)"
  # State 6 is DONE, which a VM never leaves.
  local vms="(SELECT oid FROM live.vm_pool WHERE state IS NOT 6 UNION SELECT $newest_vm)"
  # Repeats NEWEST_APPLIED of raft/log.sh, because the replica that runs this function gets no constants.
  local newest_applied="(SELECT log_index FROM live.logdb WHERE applied + 0 = 1 ORDER BY log_index DESC LIMIT 1)"
  local records="(SELECT log_index FROM live.logdb WHERE applied = '0' UNION SELECT log_index FROM live.logdb WHERE log_index >= COALESCE($newest_applied, 0))"
  echo "BEGIN;"
  for table; do
    case $table in
    vm_monitoring | host_monitoring) continue ;;
    vm_pool) condition="oid IN $vms" ;;
    history) condition="vid IN $vms OR vid > $newest_vm" ;;
    vm_showback) condition="vmid IN $vms OR vmid > $newest_vm" ;;
    logdb) condition="log_index IN $records" ;;
    *) condition= && echo "PRAGMA live.quick_check(\"$table\");" ;;
    esac
    echo "INSERT INTO temp.\"$table\" SELECT * FROM live.\"$table\" ${condition:+WHERE $condition};"
  done
  printf '%s\n' "COMMIT;" "SELECT 'released';"
}

# print_batches SCHEMA TABLE CONDITION: prints SQL that copies the matching rows to SCHEMA, in transactions of 1000 rows
print_batches() {
  local response count columns insert
  response=$(ask_live "SELECT (SELECT COUNT(*) FROM $2), GROUP_CONCAT(name) FROM pragma_table_info('$2')") || return
  read -r count columns <<<"$response"
  # A row that oned replaces gets a higher rowid, so a later batch may have it again.
  insert="INSERT OR REPLACE INTO $1.$2 (rowid, $columns) SELECT rowid, $columns FROM live.$2 NOT INDEXED
    WHERE rowid >= (SELECT position FROM copy_cursor) AND $3 ORDER BY rowid"
  echo "UPDATE copy_cursor SET position = 0;"
  for (( ; count > 1000; count -= 1000)); do
    echo "$insert LIMIT 1000; UPDATE copy_cursor SET position = (SELECT COALESCE(MAX(rowid) + 1, 0) FROM $1.$2); SELECT 'released';"
  done
  echo "$insert; SELECT 'released';"
}

# print_history TABLE KEY PARENT PARENT_KEY: prints SQL that copies the rows that the snapshot omits
print_history() {
  # "+" makes the count read only an index.
  local condition="+$2 < (SELECT MAX($4) FROM temp.$3) AND $2 NOT IN (SELECT $4 FROM temp.$3)"
  print_batches main "$1" "$condition" || return
  # A check of the whole table would block writers. Except in vm_showback, the number of these rows can only fall.
  if [[ $1 != vm_showback ]]; then
    echo "SELECT IIF(COUNT(*) <= (SELECT COUNT(*) FROM main.$1), 'released', 'rows of $1 are missing') FROM live.$1 WHERE $condition;"
  fi
}

# print_samples TABLE CONDITION: prints SQL that copies the matching monitoring samples
print_samples() {
  # New samples change their whole index. Copied in one statement from a temporary table, its pages don't lie between the samples.
  print_batches temp "$1" "$2" || return
  echo "INSERT INTO main.$1 SELECT * FROM temp.$1; SELECT 'released';"
}

# print_copy_script PAGE_SIZE VM_SAMPLES_SINCE HOST_SAMPLES_SINCE: the script prints "ok" for each checked table, and "released"
# whenever it holds no lock. Any other line means that the database is corrupt.
print_copy_script() {
  local names tables table schema="FROM sqlite_master WHERE name NOT GLOB 'sqlite_*' AND type"
  # restic stores many pages again if they move, so what changes least comes first: terminated VMs, the log, samples, and the live cloud.
  # A purge deletes a VM before its history records, so in this order each VM in the copy has them.
  names=$(ask_live "SELECT name $schema = 'table' ORDER BY name = 'host_monitoring', name = 'vm_monitoring', name = 'logdb', name") &&
    [[ -n $names ]] || return
  mapfile -t tables <<<"$names"
  echo "PRAGMA page_size = $1; PRAGMA main.synchronous = OFF; PRAGMA cell_size_check = ON;"
  # This PRAGMA prints the mode, which would count as a finding.
  printf '%s\n' ".once /dev/null" "PRAGMA main.journal_mode = OFF;"
  ask_live "SELECT sql || ';' $schema IN ('table', 'index') ORDER BY type DESC, name;
    SELECT 'CREATE TEMP' || SUBSTR(sql, LENGTH('CREATE ')) || ';' $schema = 'table'" || return
  echo "CREATE TEMP TABLE copy_cursor AS SELECT 0 AS position; ATTACH '$HOME/one.db' AS live;"
  print_snapshot "${tables[@]}"
  for table in "${tables[@]}"; do
    case $table in
    vm_pool) print_history vm_pool oid vm_pool oid ;;
    history) print_history history vid vm_pool oid ;;
    vm_showback) print_history vm_showback vmid vm_pool oid ;;
    logdb) print_history logdb log_index logdb log_index ;;
    vm_monitoring) print_samples vm_monitoring "last_poll >= $2" ;;
    host_monitoring) print_samples host_monitoring "last_mon_time >= $3" ;;
    esac || return
  done
  echo "DETACH live;"
  for table in "${tables[@]}"; do
    [[ $table == vm_monitoring || $table == host_monitoring ]] || echo "INSERT INTO main.\"$table\" SELECT * FROM temp.\"$table\"; SELECT 'released';"
  done
}

# supervise_copy: reads the client's process ID and then its output, and kills it if it stalls or finds corruption
supervise_copy() {
  # A transaction loses its lock before oned stops waiting: DB/TIMEOUT in configuration/settings.sh.
  local client detail deadline line=released code=0 limit_seconds=100
  read -r client
  while [[ $line == ok || $line == released ]] && ((code == 0)); do
    [[ $line == ok ]] || deadline=$((SECONDS + limit_seconds))
    read -r -t "$((deadline > SECONDS ? deadline - SECONDS : 0)).001" line || code=$?
  done
  # read returns 1 at the end of the output, and over 128 after the timeout.
  ((code != 1)) || return 0
  kill "$client" 2>/dev/null || true
  if ((code == 0)); then
    read -r detail || true
    echo "the database is corrupt: $line $detail" >&2
  else
    echo "a step of the SQLite database's copy took over $limit_seconds seconds. Check the data volume and the node's disk, or migrate to MariaDB." >&2
  fi
  return 1
}

# copy_sqlite FILE [PAGE_SIZE VM_SAMPLES_SINCE HOST_SAMPLES_SINCE]: the copy has each write that oned acknowledged before this call
copy_sqlite() {
  local version script
  version=$(ask_live "PRAGMA schema_version") || return
  script=$(print_copy_script "${2:-4096}" "${3:-0}" "${4:-0}") || return
  rm -f "$1" || return
  { echo "$BASHPID" && exec sqlite3 -bail -cmd ".timeout 60000" "$1" <<<"$script"; } | supervise_copy || return
  ask_live "SELECT sql || ';' FROM sqlite_master WHERE type IN ('view', 'trigger') ORDER BY rowid" | sqlite3 -bail "$1" || return
  if [[ $(ask_live "PRAGMA schema_version") != "$version" ]]; then
    echo "the SQLite database's tables changed while it was copied. Try again." >&2
    return 1
  fi
}
