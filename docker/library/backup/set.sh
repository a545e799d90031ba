# shellcheck shell=bash
# Writes a backup set to the directory SET: the database, related files and a manifest.

load backup/checksums database/live database/sqlite-copy identity/credentials

# Each monitoring table and its time column.
readonly MONITORING_TABLES=(vm_monitoring:last_poll host_monitoring:last_mon_time)
# From this size on, the copy of a SQLite database has large pages.
readonly LARGE_DATABASE_BYTES=33554432

# get_monitoring_start TABLE COLUMN: prints the time of the first sample to keep. The oldest samples expire all the time, which would shift
# all others within the backup. Omitting those of the first hour, if there are over three, shifts them once an hour. If the query fails, all
# samples are kept.
get_monitoring_start() {
  ask_live "SELECT CASE WHEN MAX($2) - MIN($2) > 10800 THEN MIN($2) - MIN($2) % 3600 + 3600 ELSE 0 END FROM $1" 2>/dev/null || echo 0
}

# reject_incomplete_database: the server's database is incomplete during a migration or upgrade
reject_incomplete_database() {
  local found=upgraded
  if [[ ! -e $HOME/.opennebula-kubernetes/upgrading ]]; then
    found=$(ask_live "SELECT 'moved' FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'opennebula_kubernetes'") ||
      stop "failed to check whether the database is complete, for the reason above."
  fi
  if [[ -n $found ]]; then
    stop_for_now "the database is being $found. The next backup will include the complete database."
  fi
}

# dump_server: an update may restart the server before or during the dump. If the server stays down, the next query reports why.
dump_server() {
  local deadline=$((SECONDS + 120)) names table tables=() column start
  until ask_live "SELECT 1" &>/dev/null || ((SECONDS >= deadline)); do sleep 2; done
  reject_incomplete_database
  # restic stores a part again if a change before it moves it, so the history of VMs comes first, and the dump has no date.
  names=$(ask_live "SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE()
    ORDER BY table_name NOT IN ('history', 'vm_pool', 'vm_showback'), table_name") || return
  while read -r table; do
    [[ -z $table || " ${MONITORING_TABLES[*]}" == *" $table:"* ]] || tables+=("$table")
  done <<<"$names"
  dump_live --skip-dump-date -- "${tables[@]}" >"$SET/database.sql" || return
  # Ordered by their keys, new samples would change every part of these tables.
  for table in "${MONITORING_TABLES[@]}"; do
    column=${table#*:} table=${table%:*}
    grep -qx "$table" <<<"$names" || continue
    start=$(get_monitoring_start "$table" "$column")
    dump_live --skip-dump-date "--where=$column >= $start ORDER BY $column, 1" "$table" >>"$SET/database.sql" || return
  done
}

# dump_sqlite: restic stores only the parts of a file that have changed. With the largest page size, rows don't contain the numbers of
# overflow pages, so they stay the same when they move.
dump_sqlite() {
  local each page_size=4096 starts=()
  if (($(stat -c %s "$HOME/one.db") >= LARGE_DATABASE_BYTES)); then
    page_size=65536
  fi
  for each in "${MONITORING_TABLES[@]}"; do
    starts+=("$(get_monitoring_start "${each%:*}" "${each#*:}")")
  done
  copy_sqlite "$SET/database.sqlite" "$page_size" "${starts[@]}"
}

# The copy is consistent even while oned writes.
copy_database() {
  if on_server; then
    if ! dump_server; then
      # The server may have restarted during the first attempt.
      dump_server || stop "failed to dump the database, for the reason above."
    fi
    reject_incomplete_database
    # A truncated dump must not displace good backups.
    tail -n 1 "$SET/database.sql" | grep -a '^-- Dump completed' >/dev/null || stop "the database dump is truncated. Try again."
  else
    [[ -s $HOME/one.db ]] || stop "$HOME/one.db is missing: there is nothing to back up before oned's first start."
    dump_sqlite || stop "failed to copy the database, for the reason above. If the database is corrupt, restore a backup with restore.force: true."
    [[ -s $SET/database.sqlite ]] || stop "the database copy is empty. Try again."
  fi
}

# copy_into DIRECTORY FROM [OPTION...]: skips volume- and pod-specific files, and the endpoint from `onezone set`
copy_into() {
  mkdir -p "$SET/$1"
  rsync -a --exclude lock --exclude /one_endpoint --exclude '/raft*' --exclude '/copy-*' --exclude '*.new' --exclude /provisions "${@:3}" "$2/" "$SET/$1/"
}

# list_live_vms: prints the highest ID, and then the IDs of the VMs that aren't terminated
list_live_vms() {
  ask_live "SELECT COALESCE(MAX(oid), -1) FROM vm_pool; SELECT oid FROM vm_pool WHERE state <> 6"
}

# copy_vm_directories [LIVE_VMS]: takes the output of list_live_vms from before the database was copied, and copies all directories without
# it. Nothing reads the driver files of a terminated VM, but Sunstone shows its log if that is among them.
copy_vm_directories() {
  local newer
  [[ -d $HOME/vms ]] || return 0
  if [[ -z ${1:-} ]] || grep -Eqi '^[^#]*USE_VMS_LOCATION *= *"?yes' /etc/one/oned.conf; then
    copy_into home/vms "$HOME/vms"
    return
  fi
  newer=$(ask_live "SELECT oid FROM vm_pool WHERE oid > ${1%%$'\n'*}") || stop "failed to list the VMs, for the reason above."
  # With replicas, only the leader that created a VM has its directory.
  copy_into home/vms "$HOME/vms" --recursive --ignore-missing-args --files-from=- <<<"$1"$'\n'"$newer"
}

copy_files() {
  local directory servers
  [[ -s $HOME/.one/one_key ]] ||
    stop "$HOME/.one/one_key, which decrypts parts of the database, is missing: there is nothing to back up before oned's first start."
  # Each OpenNebula service keeps its files in a directory of its name.
  servers=$(cd "$LIBRARY/roles" && echo one*)
  for directory in .one .ssh .opennebula-kubernetes $servers; do
    if [[ -d $HOME/$directory ]]; then
      copy_into "home/$directory" "$HOME/$directory"
    fi
  done
  copy_into etc /etc/one
  copy_into remotes-etc "$HOME/remotes/etc"
  # A Secret's files are symlinks.
  mkdir -p "$SET/host-key"
  cp -L /etc/opennebula/hostkey/ssh_host_key{,.pub} "$SET/host-key/"
}

write_manifest() {
  local schema checksums version id restored
  schema=$(ask_live "SELECT version FROM local_db_versioning ORDER BY oid DESC LIMIT 1") ||
    stop "failed to query the database schema version, for the reason above."
  checksums=$(print_checksums "$SET")
  restored=$(get_restore_marker) || stop "failed to query the time of the last restore, for the reason above."
  version=$(<"$HOME/remotes/VERSION")
  id=$(get_cloud_id)
  jq -n --arg version "$version" --arg schema "$schema" --arg cloud "$id" \
    --arg time "$(date -u +%Y-%m-%dT%H:%M:%SZ)" --arg restored "$restored" --slurpfile checksums <(echo "$checksums") \
    '{version: $version, schema: $schema, cloud: $cloud, time: $time, restored: $restored, checksums: $checksums[0]}' >"$SET/manifest.json"
}
