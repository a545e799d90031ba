# shellcheck shell=bash
# Changes the password of serveradmin, which FireEdge, OneFlow and OneGate log in with, whenever
# OPENNEBULA_SERVERADMIN_GENERATION changes. The new password is in a file of its own first, so that an interrupted change goes
# on with the next start.

load identity/credentials identity/password runtime/replicas

readonly SERVICE_AUTHS=(sunstone_auth onegate_auth oneflow_auth oneform_auth oneks_auth)

# announce_serveradmin HOME: before the daemons start, which then wait for the change
announce_serveradmin() {
  local kept=$1/.opennebula-kubernetes wanted=${OPENNEBULA_SERVERADMIN_GENERATION:-}
  [[ -n $wanted && -s $1/.one/sunstone_auth ]] || return 0
  [[ ! -s $kept/serveradmin || $(<"$kept/serveradmin") != "$wanted" ]] || return 0
  [[ -s $kept/serveradmin.next ]] || write_random_login "$kept/serveradmin.next" serveradmin
}

# renew_serveradmin: gives it the password that its daemons have, if somebody has put back a database from before its last change
renew_serveradmin() {
  local kept=$HOME/.one/sunstone_auth next=$HOME/.opennebula-kubernetes/serveradmin.next
  # A zone that has left a federation has another account.
  [[ -s $kept && $(<"$kept") == serveradmin:* ]] && ! has_our_serveradmin || return 0
  # A start that was killed has changed the database, and not the files.
  [[ ! -s $next ]] || ! password_in "$next" | has_password 1 || return 0
  ! is_member || leave_to_all "the database has an outdated serveradmin password"
  [[ $(replace_password 1 server_cipher "$kept" any) != changed ]] ||
    say "the database had an outdated serveradmin password: setting the password that the services use"
}

# change_serveradmin: in the database, then in the files
change_serveradmin() {
  local kept=$HOME/.opennebula-kubernetes next name answer
  next=$kept/serveradmin.next
  [[ -s $next ]] || return 0
  ! is_member || leave_to_all "the serveradmin password is being rotated"
  if ! password_in "$next" | has_password 1; then
    say "rotating the serveradmin password"
    answer=$(replace_password 1 server_cipher "$next" "$HOME/.one/sunstone_auth")
    [[ $answer == changed ]] ||
      stop "can't rotate the serveradmin password: the password or auth driver doesn't match $HOME/.one/sunstone_auth. Write serveradmin:<password> to that file, or remove keyRotation.serveradminGeneration and delete $next."
    password_in "$next" | has_password 1 || stop "the new serveradmin password isn't in the database. Let the pod restart."
  fi
  for name in "${SERVICE_AUTHS[@]}"; do
    [[ ! -e $HOME/.one/$name ]] || write_secret "$HOME/.one/$name" <"$next"
  done
  write_secret "$kept/serveradmin" <<<"${OPENNEBULA_SERVERADMIN_GENERATION:-1}"
  rm -f "$next"
}

# restore_service_auths: makes missing files from an existing one, since oned writes the same into all of them. After an
# upgrade, new daemons have none.
restore_service_auths() {
  local name found=
  for name in "${SERVICE_AUTHS[@]}"; do
    [[ ! -s $HOME/.one/$name ]] || found=$HOME/.one/$name
  done
  [[ -n $found ]] ||
    stop "the database has users, but $HOME/.one has none of the credential files for FireEdge, OneFlow and OneGate. Reattach the volume that belongs to this database."
  for name in "${SERVICE_AUTHS[@]}"; do
    [[ -s $HOME/.one/$name ]] || write_secret "$HOME/.one/$name" <"$found"
  done
}
