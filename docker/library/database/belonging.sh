# shellcheck shell=bash
# Checks that the database and the volume belong to the same front-end. oned would only find out much later, when it
# can't decrypt something, or would begin a new cloud.

load database/connection database/move identity/credentials identity/password identity/serveradmin

# Table on the server that names the owner of the database.
readonly OWNER=opennebula_kubernetes_cloud

# check_volume_belongs: if the database has users, oned doesn't make the files that belong to them
check_volume_belongs() {
  [[ -s $HOME/.one/one_key ]] ||
    stop "the database has users, but its encryption key $HOME/.one/one_key is missing, and oned would silently generate a new key. Restore the volume or the key file that belongs to this database."
  restore_service_auths
}

refuse_other_front_end() {
  uses_mysql && [[ -s $HOME/.one/one_key ]] || return 0
  if has_table "$OWNER"; then
    [[ $(sql "SELECT cloud FROM $OWNER") != "$(cloud)" ]] || return 0
  else
    ! has_our_serveradmin || return 0
  fi
  stop "database $(place) belongs to another front-end: it isn't encrypted with this volume's one_key. Set database.name to another database, or attach the volume that belongs to this database."
}

# remember_database: notes the database on the volume, and its owner in the server's database
remember_database() {
  local id
  write_secret "$IN_USE" <<<"$(place)"
  uses_mysql || return 0
  id=$(cloud)
  has_table "$OWNER" || ask <<<"CREATE TABLE IF NOT EXISTS \`$DB_NAME\`.$OWNER (cloud CHAR(16) PRIMARY KEY);
    INSERT IGNORE INTO \`$DB_NAME\`.$OWNER VALUES ('$id')" ||
    say "failed to mark this front-end as the owner of the database, for the reason above"
}

# refuse_left_database: an empty database is a new cloud only if the volume knows of no other database
refuse_left_database() {
  local before='' users=0
  [[ ! -s $IN_USE ]] || before=$(<"$IN_USE")
  ! uses_mysql || users=$(file_users)
  if ((users > 0)); then
    stop "database $(place) is empty, but $FILE on the data volume has users, hosts and VMs. Set database.migrateFrom to \"sqlite\" to migrate them, remove the database setting to keep using SQLite, or move the file away to start a new cloud."
  fi
  [[ -n $before ]] || return 0
  [[ $before != "$(place)" ]] ||
    stop "database $(place) is empty, but this front-end previously had users in it. Recover the database, restore a backup, or delete $IN_USE to start a new cloud."
  uses_mysql ||
    stop "this front-end uses database $before, and the volume has no SQLite database. Configure the database setting again. $(way_back)"
  stop "this front-end uses database $before, and $(place) is empty. Configure the previous database again, copy its contents, or delete $IN_USE to start a new cloud."
}

# way_back: advice for using SQLite again
way_back() {
  local kept
  kept=$(find "$HOME/backups" -name 'before-move-*.db' 2>/dev/null | sort | tail -n 1) || true
  if [[ -n $kept ]]; then
    echo "To roll back to SQLite and lose all changes since the migration, run: kubectl exec ${OPENNEBULA_POD:-$HOSTNAME} -c sshd -- cp $kept $FILE"
  else
    echo "To start a new cloud, delete $IN_USE."
  fi
}
