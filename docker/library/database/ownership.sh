# shellcheck shell=bash
# Verifies that the database and the data volume belong to the same front-end. Otherwise oned would later fail to decrypt data, or would
# initialize a new cloud.

load database/connection database/sqlite-migration identity/credentials identity/password identity/serveradmin

readonly OWNER_TABLE=opennebula_kubernetes_cloud

# check_volume_belongs: oned doesn't recreate the credential files of existing users
check_volume_belongs() {
  [[ -s $HOME/.one/one_key ]] ||
    stop "the database has users, but its encryption key $HOME/.one/one_key is missing, and oned would silently generate a new key. Restore the volume or the key file that belongs to this database."
  restore_service_auths
}

# is_database_ours: a database that has no owner yet is recognized by serveradmin's password
is_database_ours() {
  if has_table "$OWNER_TABLE"; then
    [[ $(run_sql "SELECT cloud FROM $OWNER_TABLE") == "$(get_cloud_id)" ]]
  else
    matches_serveradmin
  fi
}

check_database_owner() {
  uses_mysql || return 0
  [[ -s $HOME/.one/one_key ]] || return 0
  is_database_ours ||
    stop "database $(get_database_address) belongs to another front-end: it isn't encrypted with this volume's one_key. Set database.name to another database, or attach the volume that belongs to this database."
}

# record_ownership: records the database on the volume, and the cloud ID in the database
record_ownership() {
  local id
  write_secret "$DATABASE_MARKER" <<<"$(get_database_address)"
  uses_mysql || return 0
  id=$(get_cloud_id)
  if has_table "$OWNER_TABLE"; then
    return 0
  fi
  query_server <<<"CREATE TABLE IF NOT EXISTS \`$DB_NAME\`.$OWNER_TABLE (cloud CHAR(16) PRIMARY KEY);
    INSERT IGNORE INTO \`$DB_NAME\`.$OWNER_TABLE VALUES ('$id')" ||
    say "failed to mark this front-end as the owner of the database, for the reason above"
}

# reject_abandoned_database: an empty database means a new cloud only if the volume has never used a database
reject_abandoned_database() {
  local before='' users=0
  if [[ -s $DATABASE_MARKER ]]; then
    before=$(<"$DATABASE_MARKER")
  fi
  if uses_mysql; then
    users=$(count_sqlite_users)
  fi
  if ((users > 0)); then
    stop "database $(get_database_address) is empty, but $SQLITE_FILE on the data volume has users, hosts and VMs. Set database.migrateFrom to \"sqlite\" to migrate them, remove the database setting to keep using SQLite, or move the file away to start a new cloud."
  fi
  [[ -n $before ]] || return 0
  if [[ $before == "$(get_database_address)" ]]; then
    stop "database $(get_database_address) is empty, but this front-end previously had users in it. Recover the database, restore a backup, or delete $DATABASE_MARKER to start a new cloud."
  fi
  uses_mysql ||
    stop "this front-end uses database $before, and the volume has no SQLite database. Configure the database setting again. $(print_sqlite_rollback_hint)"
  stop "this front-end uses database $before, and $(get_database_address) is empty. Configure the previous database again, copy its contents, or delete $DATABASE_MARKER to start a new cloud."
}

print_sqlite_rollback_hint() {
  local archive
  archive=$(find "$HOME/backups" -name 'before-move-*.db' 2>/dev/null | sort | tail -n 1) || true
  if [[ -n $archive ]]; then
    echo "To roll back to SQLite and lose all changes since the migration, run: kubectl exec ${OPENNEBULA_POD:-$HOSTNAME} -c sshd -- cp $archive $SQLITE_FILE"
  else
    echo "To start a new cloud, delete $DATABASE_MARKER."
  fi
}
