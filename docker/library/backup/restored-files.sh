# shellcheck shell=bash
# Restores a downloaded backup into PLACE, the home directory on the data volume. SNAPSHOT is the backup's ID, if known.

load database/connection database/dump database/restore-sql database/tables identity/credentials

readonly KEPT=$PLACE/.opennebula-kubernetes
# The completed restore request, the request in progress, and the downloaded backup set.
readonly RESTORED_MARKER=$KEPT/restored RESTORING_MARKER=$KEPT/restoring SET=$KEPT/restoring.set
# Contains the path of the saved previous database.
readonly ROLLBACK_MARKER=$KEPT/restoring.before
# The names and addresses in the stack's `hypervisors` input, on one line.
readonly DECLARED_HOSTS=$SET/declared-hosts
# Exists if the source front-end has been stopped since the backup.
readonly CURRENT=$SET/current
# Exists if this volume was restored at a second site. Backups omit the file. The `drill` command doesn't start oned without it.
readonly DETACHED=$PLACE/.detached-from-first-site

# is_marked FILE REQUEST
is_marked() {
  [[ -e $1 && $(<"$1") == "$2" ]]
}

# users: prints the existing database's user count, "none" without a database, or "unknown"
users() {
  local query="SELECT COUNT(*) FROM user_pool" found
  if uses_mysql; then
    found=$(tables_where "$(is_own) AND table_name <> 'opennebula_kubernetes_check'") ||
      stop "failed to check whether the database has users, for the reason above."
  elif [[ -s $PLACE/one.db ]]; then
    if ! found=$(sqlite3 -bail "$PLACE/one.db" "SELECT name FROM sqlite_master WHERE type = 'table'"); then
      echo unknown
      return
    fi
    found=${found:-empty}
  fi
  if [[ -z ${found:-} ]]; then
    echo none
  elif ! grep -qx user_pool <<<"$found"; then
    echo 0
  elif uses_mysql; then
    query_database <<<"$query" || echo unknown
  else
    sqlite3 -bail "$PLACE/one.db" "$query" || echo unknown
  fi
}

has_oned_run() {
  [[ -e $KEPT/database ]]
}

# should_keep_server_database: true if only the volume was lost, and the server still has this cloud's newer database. A forced restore
# overrides this, unless restoring.sh has set REPEATED_RESTORE.
should_keep_server_database() {
  local owner
  uses_mysql || return
  if has_oned_run; then
    return 1
  fi
  if [[ ${OPENNEBULA_RESTORE_FORCE:-} == yes && -z ${REPEATED_RESTORE:-} ]]; then
    return 1
  fi
  owner=$(query_database <<<"SELECT cloud FROM opennebula_kubernetes_cloud" 2>/dev/null) || return
  [[ -n $owner ]] || return 1
  [[ $owner == "$(HOME=$SET/home get_cloud_id)" ]] || return 1
  [[ $(users) =~ ^[1-9] ]]
}

# save_previous_data: saves the database and keys that the backup replaces, once per restore
save_previous_data() {
  local directory found
  if has_saved_previous_data; then
    return 0
  fi
  found=$(users)
  if [[ $found == none ]]; then
    return 0
  fi
  directory=$PLACE/backups/before-restore-$(date -u +%Y%m%dT%H%M%SZ)
  say "saving the existing database in /var/lib/one/backups/${directory##*/}"
  if ! (umask 077 && mkdir -p "$directory" && copy_previous_data "$directory"); then
    rm -rf "$directory" || say "failed to remove the incomplete copy $directory"
    stop "failed to save the existing database, for the reason above. The database is unchanged."
  fi
  must_write "$ROLLBACK_MARKER" <<<"$directory"
}

# copy_previous_data DIRECTORY
copy_previous_data() {
  local directory=$1
  if uses_mysql; then
    client mysqldump --single-transaction --no-tablespaces --hex-blob "$DB_NAME" >"$directory/database.sql" || return
    is_dump_complete "$directory/database.sql" || return
  else
    cp -a "$PLACE"/one.db* "$directory/" || return
  fi
  cp -a "$PLACE/.one" "$PLACE/.ssh" "$directory/" || return
  rsync -a --exclude '/restoring*' --exclude /lock "$KEPT" "$directory/" || return
  sync "$directory"/*
}

# restore_previous_data DIRECTORY: restores the saved database and files, but keeps the configured SSH keys
restore_previous_data() {
  local each
  if uses_mysql; then
    load_dump "$1/database.sql" || return
  else
    mkdir -p "$SET" || return
    rm -f "$SET/former.db" || return
    # `.backup` includes the journal's contents.
    sqlite3 -bail "$1/one.db" ".backup '$SET/former.db'" || return
    sync "$SET/former.db" || return
    rm -f "$PLACE"/one.db-{journal,wal,shm}
    mv -f "$SET/former.db" "$PLACE/one.db"
  fi
  for each in .one .ssh .opennebula-kubernetes; do
    [[ -d $1/$each ]] || continue
    rsync -a --ignore-times --exclude '/id_rsa*' --exclude /authorized_keys "$1/$each/" "$PLACE/$each/" || return
  done
  sync "$PLACE"
}

# has_oned_run_since_restore: each start of oned updates the file `database`
has_oned_run_since_restore() {
  [[ $KEPT/database -nt $RESTORING_MARKER ]]
}

# is_restore_unfinished: false if the backup was only downloaded, or if only the cleanup remains
is_restore_unfinished() {
  [[ -e $RESTORING_MARKER ]] && ! cmp -s "$RESTORED_MARKER" "$RESTORING_MARKER"
}

has_saved_previous_data() {
  [[ -s $ROLLBACK_MARKER ]]
}

# roll_back_restore: undoes an interrupted restore that is no longer requested. If oned has run since, the live data is newer and is kept.
roll_back_restore() {
  local previous
  if is_restore_unfinished && has_saved_previous_data && ! has_oned_run_since_restore; then
    previous=$PLACE/backups/$(basename "$(<"$ROLLBACK_MARKER")")
    say "rolling back an interrupted restore that is no longer requested"
    restore_previous_data "$previous" || stop "failed to roll back an interrupted restore, for the reason above. The previous data is in /var/lib/one/backups/${previous##*/}."
  fi
  clear_restore_state
}

# check_kind: requires the same database backend as the backup
check_kind() {
  if uses_mysql; then
    [[ -s $SET/database.sql ]] || stop "the backup contains a SQLite database, but this front-end uses an external database. Remove the database setting."
  else
    [[ -s $SET/database.sqlite ]] || stop "the backup contains an external database, but this front-end uses SQLite. Configure the database setting."
  fi
}

get_backup_time() {
  jq -er '.time | fromdateiso8601' "$SET/manifest.json" 2>/dev/null || date +%s
}

# print_restore_sql PREFIX TABLES: prints SQL that adapts an outdated database. Detaching replaces whole rows, so it comes first.
print_restore_sql() {
  local time
  if jq -e .migration "$SET/manifest.json" &>/dev/null; then
    print_takeover "$1" || return
  fi
  if [[ -e $CURRENT ]]; then
    return 0
  fi
  time=$(get_backup_time) || return
  detach_first_site "$@" || return
  print_outdated_sql "$time" "$@" || return
  print_skip_addresses_sql "$@" query_backup
}

# print_takeover PREFIX: prints SQL that removes the migration source's fence, Raft peers and uncommitted log records
print_takeover() {
  local text=body dialect=sqlite zones id
  if uses_mysql; then
    text="CONVERT(body USING utf8mb4)" dialect=mysql
  fi
  echo "DELETE FROM $1local_db_versioning WHERE version = 'moved-to-kubernetes'; DELETE FROM $1logdb WHERE applied = '0';"
  # A clone gets only the database, and resets its zone endpoints itself.
  [[ -e $SET/home/${KEPT##*/}/migrated ]] || return 0
  id=$(jq -er .zone "$SET/home/${KEPT##*/}/migrated") || return
  zones=$(query_backup "SELECT HEX($text) FROM $1zone_pool") || return
  ruby "$LIBRARY/migration/zone.rb" "$1" "$dialect" "$id" <<<"$zones"
}

# detach_first_site PREFIX TABLES: prints the statements for a restore at a second site. Prints nothing if the stack declares one of the backup's hosts.
detach_first_site() {
  local text=body dialect=sqlite declared query bodies statements
  [[ -s $DECLARED_HOSTS ]] || return 0
  grep -qx host_pool <<<"$2" || return 0
  if uses_mysql; then
    text="CONVERT(body USING utf8mb4)" dialect=mysql
  fi
  read -ra declared <"$DECLARED_HOSTS"
  query="SELECT HEX($text) FROM $1host_pool UNION ALL SELECT HEX($text) FROM $1datastore_pool"
  if grep -qx cluster_pool <<<"$2"; then
    query+=" UNION ALL SELECT HEX($text) FROM $1cluster_pool WHERE oid = 0"
  fi
  bodies=$(query_backup "$query") || return
  statements=$(ruby "$LIBRARY/backup/detach_first_site.rb" "$SET/home" "$1" "$dialect" "${declared[@]}" <<<"$bodies") || return
  [[ -n $statements ]] || return 0
  if [[ -n ${OPENNEBULA_STARTED_MARKER:-} && ! -s $PLACE/.one/one_key ]]; then
    say "the data volume is empty, but this second site has run before, and the first site's backup lacks all that has happened since. Reattach the previous PersistentVolume, or set restore to this site's own backup. To restore the first site's backup again, run: kubectl delete configmap $OPENNEBULA_STARTED_MARKER"
    return 1
  fi
  say "restoring at a second site, because the stack declares none of the backup's hosts: those hosts are set offline, and their storage is detached"
  : >"$DETACHED" && echo "$statements"
}

query_backup() {
  if uses_mysql; then
    query_database <<<"$1"
  else
    sqlite3 -bail -separator ' ' "$SET/database.sqlite" "$1"
  fi
}

# prepare_sqlite_file: checks and adapts the downloaded database, then renames it to one.db
prepare_sqlite_file() {
  local corruption file=$SET/database.sqlite
  [[ -e $file ]] || return 0
  corruption=$(sqlite3 -bail "$file" "PRAGMA quick_check(1)" 2>&1) || true
  [[ $corruption == ok ]] || stop "the database in the backup is corrupt ($(tail -n 1 <<<"$corruption")). Choose another snapshot. The current database is unchanged."
  { update_sqlite_file "$file" print_restore_sql && mv -f "$file" "$SET/one.db"; } ||
    stop "failed to modify the downloaded database, for the reason above. The current database is unchanged."
}

# restore_database: leaves the live database unchanged on failure
restore_database() {
  if uses_mysql; then
    load_dump "$SET/database.sql" print_restore_sql ||
      stop "failed to load the database from the backup, for the reason above. The current database and all files are unchanged."
  else
    prepare_sqlite_file
    # SQLite would apply the previous database's journal to the new file.
    rm -f "$PLACE"/one.db-{journal,wal,shm}
    mv -f "$SET/one.db" "$PLACE/one.db"
    sync "$PLACE"
  fi
  clear_database_state
}

# clear_database_state: removes the replaced database's state files: interrupted operations, and changes after the backup, such as joining a
# federation
clear_database_state() {
  local aside each
  rm -f "$KEPT/upgrading" "$KEPT/moved"
  for each in zone serveradmin given site; do
    if [[ ! -e $SET/home/${KEPT##*/}/$each ]]; then
      rm -f "$KEPT/$each"
    fi
  done
  if [[ ! -e $SET/home/.ssh/hypervisors.first-site ]]; then
    rm -f "$PLACE/.ssh/hypervisors.first-site"
  fi
  uses_mysql || return 0
  [[ -e $PLACE/one.db ]] || return 0
  # `migrateFrom` would migrate the stale SQLite file to the server.
  aside=$PLACE/backups/before-restore-$(date -u +%Y%m%dT%H%M%SZ).sqlite
  mkdir -p "$aside"
  mv -f "$PLACE"/one.db* "$aside/"
}

# restore_set [OPTION...]: restores the database and files, running fallible steps first. Passes the options to rsync.
restore_set() {
  if uses_mysql; then
    restore_database
    restore_files "$@"
  else
    prepare_sqlite_file
    restore_files "$@"
    restore_database
  fi
}

# restore_files [OPTION...]: skips volume-specific state and the endpoint from `onezone set`. Passes the options to rsync.
restore_files() {
  local directory directories
  directories=$(find "$SET/home" -mindepth 1 -maxdepth 1 -type d -printf '%f\n') ||
    stop "failed to list the files of the backup, for the reason above."
  archive_ssh_key "$PLACE/.ssh"
  for directory in $directories; do
    rsync -a --ignore-times --exclude /one_endpoint --exclude /restored --exclude /datastores --exclude '/restoring*' --exclude /upgrading --exclude /moved "$@" "$SET/home/$directory/" "$PLACE/$directory/" ||
      stop "failed to restore the files from the backup, for the reason above."
  done
}

# restore_zone: restores with multiple replicas, which keep their SSH keys. The set has no database if an earlier start restored it.
restore_zone() {
  local request
  request=$(<"$RESTORING_MARKER")
  if [[ -e $SET/database.sqlite || -e $SET/one.db || -e $SET/database.sql ]]; then
    save_previous_data
    restore_set --exclude '/id_rsa*' --exclude /authorized_keys --exclude '/raft*'
  fi
  finish_restore "$request"
}

clear_restore_state() {
  rm -rf "$SET" "$RESTORING_MARKER" "$ROLLBACK_MARKER"
}

# finish_restore REQUEST
finish_restore() {
  must_write "$RESTORED_MARKER" <<<"$1"
  clear_restore_state
  say "restored${SNAPSHOT:+ from snapshot ${SNAPSHOT:0:8}}"
}
