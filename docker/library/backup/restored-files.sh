# shellcheck shell=bash
# Puts a backup that was fetched into PLACE, the home on the data volume. SNAPSHOT is its ID, if it is known.

load database/connection database/dump database/older database/tables identity/credentials

readonly KEPT=$PLACE/.opennebula-kubernetes
# The restored backup, the backup that is being restored, and its files.
readonly MARK=$KEPT/restored BEGUN=$KEPT/restoring SET=$KEPT/restoring.set
# Folder of the replaced database.
readonly BEFORE=$KEPT/restoring.before
# The names and addresses in the stack's `hypervisors` input, on one line.
readonly DECLARED_HOSTS=$SET/declared-hosts
# Exists if the fetched backup is that of a front-end that has been stopped since.
readonly CURRENT=$SET/current
# Exists if this volume was restored at a second site. Backups omit the file. The `drill` command doesn't start oned without it.
readonly DETACHED=$PLACE/.detached-from-first-site

# is_marked FILE REQUEST
is_marked() {
  [[ -e $1 && $(<"$1") == "$2" ]]
}

# users: number of users in the database that a restore would replace, "none" without a database, or "unknown"
users() {
  local question="SELECT COUNT(*) FROM user_pool" found
  if uses_mysql; then
    found=$(tables_where "$(is_own) AND table_name <> 'opennebula_kubernetes_check'") ||
      stop "failed to check whether the database has users, for the reason above."
  elif [[ -s $PLACE/one.db ]]; then
    found=$(sqlite3 -bail "$PLACE/one.db" "SELECT name FROM sqlite_master WHERE type = 'table'") || { echo unknown && return; }
    found=${found:-empty}
  fi
  if [[ -z ${found:-} ]]; then
    echo none
  elif ! grep -qx user_pool <<<"$found"; then
    echo 0
  elif uses_mysql; then
    in_database <<<"$question" || echo unknown
  else
    sqlite3 -bail "$PLACE/one.db" "$question" || echo unknown
  fi
}

# has_run: true if an oned has run on this volume
has_run() {
  [[ -e $KEPT/database ]]
}

# has_own_server: true if only the volume was lost, and the database on the server is that of the backup, and newer. Who forces the first restore
# wants the backup's. restoring.sh sets AGAIN.
has_own_server() {
  local owner
  uses_mysql && ! has_run && [[ ${OPENNEBULA_RESTORE_FORCE:-} != yes || -n ${AGAIN:-} ]] || return
  owner=$(in_database <<<"SELECT cloud FROM opennebula_kubernetes_cloud" 2>/dev/null) && [[ -n $owner && $owner == "$(HOME=$SET/home cloud)" && $(users) =~ ^[1-9] ]]
}

# keep_former: keeps the database and the keys that the backup replaces, once for each restore
keep_former() {
  local folder found
  [[ ! -s $BEFORE ]] || return 0
  found=$(users)
  [[ $found != none ]] || return 0
  folder=$PLACE/backups/before-restore-$(date -u +%Y%m%dT%H%M%SZ)
  say "saving the existing database in /var/lib/one/backups/${folder##*/}"
  (umask 077 && mkdir -p "$folder" && copy_former "$folder") || { rm -rf "$folder" && stop "failed to save the existing database, for the reason above. The database is unchanged."; }
  must_write "$BEFORE" <<<"$folder"
}

# copy_former FOLDER
copy_former() {
  if uses_mysql; then
    { client mysqldump --single-transaction --no-tablespaces --hex-blob "$DB_NAME" >"$1/database.sql" && has_end "$1/database.sql"; } || return
  else
    cp -a "$PLACE"/one.db* "$1/" || return
  fi
  cp -a "$PLACE/.one" "$PLACE/.ssh" "$1/" && rsync -a --exclude '/restoring*' --exclude /lock "$KEPT" "$1/" && sync "$1"/*
}

# put_back FOLDER: what `copy_former` has kept there. The keys of SSH are those that are declared.
put_back() {
  local each
  if uses_mysql; then
    load_dump "$1/database.sql" || return
  else
    # SQLite itself takes what is in a journal along.
    mkdir -p "$SET" && rm -f "$SET/former.db" && sqlite3 -bail "$1/one.db" ".backup '$SET/former.db'" && sync "$SET/former.db" || return
    rm -f "$PLACE"/one.db-{journal,wal,shm}
    mv -f "$SET/former.db" "$PLACE/one.db"
  fi
  for each in .one .ssh .opennebula-kubernetes; do
    [[ ! -d $1/$each ]] || rsync -a --ignore-times --exclude '/id_rsa*' --exclude /authorized_keys "$1/$each/" "$PLACE/$each/" || return
  done
  sync "$PLACE"
}

# take_back: ends a restore that was interrupted, and isn't wanted any more. Each start of oned writes the file `database`: if one came after the restore,
# what is there now is newer than the copy.
take_back() {
  local former=
  if [[ ! -e $BEGUN ]]; then
    # It had only fetched the backup.
    forget_begun
    return
  fi
  [[ ! -s $BEFORE || $KEPT/database -nt $BEGUN ]] || cmp -s "$MARK" "$BEGUN" || former=$PLACE/backups/$(basename "$(<"$BEFORE")")
  if [[ -n $former ]]; then
    say "rolling back an interrupted restore that is no longer requested"
    put_back "$former" || stop "failed to roll back an interrupted restore, for the reason above. The previous data is in /var/lib/one/backups/${former##*/}."
  fi
  forget_begun
}

# check_kind: the backup's database must be of the same kind as this front-end's
check_kind() {
  if uses_mysql; then
    [[ -s $SET/database.sql ]] || stop "the backup contains a SQLite database, but this front-end uses an external database. Remove the database setting."
  else
    [[ -s $SET/database.sqlite ]] || stop "the backup contains an external database, but this front-end uses SQLite. Configure the database setting."
  fi
}

# backup_time: in seconds
backup_time() {
  jq -er '.time | fromdateiso8601' "$SET/manifest.json" 2>/dev/null || date +%s
}

# outdated PREFIX TABLES: statements for a database whose cloud has gone on since the backup. Detaching replaces whole rows, so it comes first.
outdated() {
  local time
  ! jq -e .migration "$SET/manifest.json" &>/dev/null || print_takeover "$1" || return
  [[ ! -e $CURRENT ]] || return 0
  time=$(backup_time) && detach_first_site "$@" && outdated_statements "$time" "$@" && later_addresses "$@" ask_fetched
}

# print_takeover PREFIX: statements that remove the source's fence, its Raft peers, and the log records that they never committed
print_takeover() {
  local text=body dialect=sqlite zones id
  ! uses_mysql || text="CONVERT(body USING utf8mb4)" dialect=mysql
  echo "DELETE FROM $1local_db_versioning WHERE version = 'moved-to-kubernetes'; DELETE FROM $1logdb WHERE applied = '0';"
  # A clone gets only the database, and closes its zones itself.
  [[ -e $SET/home/${KEPT##*/}/migrated ]] || return 0
  id=$(jq -er .zone "$SET/home/${KEPT##*/}/migrated") && zones=$(ask_fetched "SELECT HEX($text) FROM $1zone_pool") &&
    ruby "$LIBRARY/migration/zone.rb" "$1" "$dialect" "$id" <<<"$zones"
}

# detach_first_site PREFIX TABLES: prints the statements for a restore at a second site. Prints nothing if the stack declares one of the backup's hosts.
detach_first_site() {
  local text=body dialect=sqlite declared query bodies statements
  [[ -s $DECLARED_HOSTS ]] && grep -qx host_pool <<<"$2" || return 0
  ! uses_mysql || text="CONVERT(body USING utf8mb4)" dialect=mysql
  read -ra declared <"$DECLARED_HOSTS"
  query="SELECT HEX($text) FROM $1host_pool UNION ALL SELECT HEX($text) FROM $1datastore_pool"
  ! grep -qx cluster_pool <<<"$2" || query+=" UNION ALL SELECT HEX($text) FROM $1cluster_pool WHERE oid = 0"
  bodies=$(ask_fetched "$query") || return
  statements=$(ruby "$LIBRARY/backup/detach_first_site.rb" "$SET/home" "$1" "$dialect" "${declared[@]}" <<<"$bodies") || return
  [[ -n $statements ]] || return 0
  if [[ -n ${OPENNEBULA_STARTED_MARKER:-} && ! -s $PLACE/.one/one_key ]]; then
    say "the data volume is empty, but this second site has run before, and the first site's backup lacks all that has happened since. Reattach the previous PersistentVolume, or set restore to this site's own backup. To restore the first site's backup again, run: kubectl delete configmap $OPENNEBULA_STARTED_MARKER"
    return 1
  fi
  say "restoring at a second site, because the stack declares none of the backup's hosts: those hosts are set offline, and their storage is detached"
  : >"$DETACHED" && echo "$statements"
}

# ask_fetched QUERY: of the database that was fetched
ask_fetched() {
  if uses_mysql; then in_database <<<"$1"; else sqlite3 -bail -separator ' ' "$SET/database.sqlite" "$1"; fi
}

# skip_numbers [FILE]: those of all objects that were made after the backup
skip_numbers() {
  change_file "${1:-$PLACE/one.db}" skipping_statements
}

# prepare_file: changes the fetched file, and then gives it the name under which it is moved into place
prepare_file() {
  local damage file=$SET/database.sqlite
  [[ -e $file ]] || return 0
  damage=$(sqlite3 -bail "$file" "PRAGMA quick_check(1)" 2>&1) || true
  [[ $damage == ok ]] || stop "the database in the backup is corrupt ($(tail -n 1 <<<"$damage")). Choose another snapshot. The current database is unchanged."
  { change_file "$file" outdated && mv -f "$file" "$SET/one.db"; } ||
    stop "failed to modify the downloaded database, for the reason above. The current database is unchanged."
}

# restore_database: what can fail changes nothing
restore_database() {
  if uses_mysql; then
    load_dump "$SET/database.sql" outdated ||
      stop "failed to load the database from the backup, for the reason above. The current database and all files are unchanged."
  else
    prepare_file
    # SQLite would apply a journal of the former database to this one.
    rm -f "$PLACE"/one.db-{journal,wal,shm}
    mv -f "$SET/one.db" "$PLACE/one.db"
    sync "$PLACE"
  fi
  forget_changes
}

# forget_changes: what the volume knows of the former database doesn't hold for this one: an interrupted change, and what the backup
# has no file about, since it came later, such as joining a federation
forget_changes() {
  local aside each
  rm -f "$KEPT/upgrading" "$KEPT/moved"
  for each in zone serveradmin given site; do
    [[ -e $SET/home/${KEPT##*/}/$each ]] || rm -f "$KEPT/$each"
  done
  [[ -e $SET/home/.ssh/hypervisors.first-site ]] || rm -f "$PLACE/.ssh/hypervisors.first-site"
  uses_mysql && [[ -e $PLACE/one.db ]] || return 0
  # `migrateFrom` would move it to the server.
  aside=$PLACE/backups/before-restore-$(date -u +%Y%m%dT%H%M%SZ).sqlite
  mkdir -p "$aside"
  mv -f "$PLACE"/one.db* "$aside/"
}

# restore_set [OPTION...]: database and files; the options are those of restore_files. What can fail comes first.
restore_set() {
  if uses_mysql; then
    restore_database
    restore_files "$@"
  else
    prepare_file
    restore_files "$@"
    restore_database
  fi
}

# restore_files [OPTION...]: except those that say what is on this volume, and the address of another front-end that
# `onezone set` has left. The options are rsync's.
restore_files() {
  local folder folders
  folders=$(find "$SET/home" -mindepth 1 -maxdepth 1 -type d -printf '%f\n') ||
    stop "failed to list the files of the backup, for the reason above."
  keep_former_key "$PLACE/.ssh"
  for folder in $folders; do
    rsync -a --ignore-times --exclude /one_endpoint --exclude /restored --exclude /datastores --exclude '/restoring*' --exclude /upgrading --exclude /moved "$@" "$SET/home/$folder/" "$PLACE/$folder/" ||
      stop "failed to restore the files from the backup, for the reason above."
  done
}

# restore_zone: the same for several pods, which keep their keys. The database is missing if an earlier start has restored it.
restore_zone() {
  local request
  request=$(<"$BEGUN")
  if [[ -e $SET/database.sqlite || -e $SET/one.db || -e $SET/database.sql ]]; then
    keep_former
    restore_set --exclude '/id_rsa*' --exclude /authorized_keys --exclude '/raft*'
  fi
  finish_restore "$request"
}

# forget_begun: what a restore leaves until it is done
forget_begun() {
  rm -rf "$SET" "$BEGUN" "$BEFORE"
}

# finish_restore REQUEST
finish_restore() {
  must_write "$MARK" <<<"$1"
  forget_begun
  say "restored${SNAPSHOT:+ from snapshot ${SNAPSHOT:0:8}}"
}
