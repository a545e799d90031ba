# shellcheck shell=bash
# Rotates the serveradmin password, which FireEdge, OneFlow and OneGate use, when OPENNEBULA_SERVERADMIN_GENERATION changes. The new
# password is staged in a file, so an interrupted rotation resumes at the next start.

load identity/credentials identity/password runtime/replicas

readonly SERVICE_AUTHS=(sunstone_auth onegate_auth oneflow_auth oneform_auth oneks_auth)

# stage_serveradmin_password HOME: must run before the daemons start, so that they wait for the rotation
stage_serveradmin_password() {
  local kept=$1/.opennebula-kubernetes wanted=${OPENNEBULA_SERVERADMIN_GENERATION:-}
  [[ -n $wanted && -s $1/.one/sunstone_auth ]] || return 0
  if [[ -s $kept/serveradmin && $(<"$kept/serveradmin") == "$wanted" ]]; then
    return 0
  fi
  if [[ ! -s $kept/serveradmin.next ]]; then
    write_random_login "$kept/serveradmin.next" serveradmin
  fi
}

# repair_serveradmin_password: reapplies the daemons' password to a database from before the last rotation
repair_serveradmin_password() {
  local kept=$HOME/.one/sunstone_auth next=$HOME/.opennebula-kubernetes/serveradmin.next
  # A zone that has left a federation has another account.
  [[ -s $kept && $(<"$kept") == serveradmin:* ]] || return 0
  if matches_serveradmin; then
    return 0
  fi
  # An interrupted start may have updated the database but not the files.
  if [[ -s $next ]] && read_password "$next" | has_password 1; then
    return 0
  fi
  if is_replicated; then
    exit_for_rebuild "the database has an outdated serveradmin password"
  fi
  if [[ $(replace_password 1 server_cipher "$kept" any) == changed ]]; then
    say "the database had an outdated serveradmin password: setting the password that the services use"
  fi
}

# rotate_serveradmin_password: updates the database, then the files
rotate_serveradmin_password() {
  local kept=$HOME/.opennebula-kubernetes next name response
  next=$kept/serveradmin.next
  [[ -s $next ]] || return 0
  if is_replicated; then
    exit_for_rebuild "the serveradmin password is being rotated"
  fi
  if ! read_password "$next" | has_password 1; then
    say "rotating the serveradmin password"
    response=$(replace_password 1 server_cipher "$next" "$HOME/.one/sunstone_auth")
    [[ $response == changed ]] ||
      stop "can't rotate the serveradmin password: the password or auth driver doesn't match $HOME/.one/sunstone_auth. Write serveradmin:<password> to that file, or remove keyRotation.serveradminGeneration and delete $next."
    read_password "$next" | has_password 1 || stop "the new serveradmin password isn't in the database. Let the pod restart."
  fi
  for name in "${SERVICE_AUTHS[@]}"; do
    if [[ -e $HOME/.one/$name ]]; then
      write_secret "$HOME/.one/$name" <"$next"
    fi
  done
  write_secret "$kept/serveradmin" <<<"${OPENNEBULA_SERVERADMIN_GENERATION:-1}"
  rm -f "$next"
}

# restore_service_auths: copies missing credential files, such as those of daemons added by an upgrade. All have the same content.
restore_service_auths() {
  local name found=
  for name in "${SERVICE_AUTHS[@]}"; do
    if [[ -s $HOME/.one/$name ]]; then
      found=$HOME/.one/$name
    fi
  done
  [[ -n $found ]] ||
    stop "the database has users, but $HOME/.one has none of the credential files for FireEdge, OneFlow and OneGate. Reattach the volume that belongs to this database."
  for name in "${SERVICE_AUTHS[@]}"; do
    if [[ ! -s $HOME/.one/$name ]]; then
      write_secret "$HOME/.one/$name" <"$found"
    fi
  done
}
