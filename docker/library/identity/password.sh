# shellcheck shell=bash
# Changes the oneadmin and serveradmin passwords in the database while oned is stopped.

load database/connection runtime/replicas

readonly AUTH=$HOME/.one/one_auth

# read_password FILE: parses NAME:PASSWORD from the first line
read_password() {
  head -n 1 "$1" | tr -d '\n' | cut -d : -f 2- | tr -d '\n'
}

# has_password ID: true if the user has the password on stdin. OpenNebula stores its SHA-256, as CDATA.
has_password() {
  local hash
  hash=$(sha256sum | cut -d ' ' -f 1)
  [[ $(run_sql "SELECT COUNT(*) FROM user_pool WHERE oid = $1 AND (body LIKE '%<PASSWORD>$hash</PASSWORD>%'
    OR body LIKE '%<PASSWORD><![CDATA[$hash]]></PASSWORD>%')") == 1 ]]
}

# matches_serveradmin: true if the volume's serveradmin password, which oned generates at bootstrap, matches the database
matches_serveradmin() {
  local hash auth_file=$HOME/.one/sunstone_auth
  [[ -s $auth_file ]] || return 0
  hash=$(read_password "$auth_file" | sha256sum | cut -d ' ' -f 1)
  [[ $(run_sql "SELECT COUNT(*) FROM user_pool WHERE oid = 1 AND body LIKE '%<PASSWORD>%' AND body NOT LIKE '%$hash%'") == 0 ]]
}

# replace_password ID DRIVER NEW_FILE OLD_FILE: OLD_FILE may be "any". Prints "changed", or the reason from password.rb.
replace_password() {
  local text=body bytes="CAST(X'RECORD' AS TEXT)" record
  if uses_mysql; then
    text="CONVERT(body USING utf8mb4)" bytes="CONVERT(X'RECORD' USING utf8mb4)"
  fi
  record=$(run_sql "SELECT HEX($text) FROM user_pool WHERE oid = $1")
  record=$(ruby "$LIBRARY/identity/password.rb" "$3" "$4" "$2" <<<"$record") ||
    stop "failed to read user $1 from the database, for the reason above. Restore a database backup."
  if [[ $record == foreign || $record == neither ]]; then
    echo "$record"
  else
    run_sql "UPDATE user_pool SET body = ${bytes/RECORD/$record} WHERE oid = $1"
    echo changed
  fi
}

# set_oneadmin_password STATE: STATE is "full" if the database has users, otherwise "empty"
set_oneadmin_password() {
  local response password next=$HOME/.opennebula-kubernetes/oneadmin.next
  password=$(read_oneadmin_password)
  write_secret "$TMPDIR/declared_auth" <<<"oneadmin:$password"
  if [[ $1 != empty ]] && ! read_oneadmin_password | has_password 0; then
    if is_replicated; then
      exit_for_rebuild "the configured oneadmin password has changed"
    fi
    say "the configured oneadmin password has changed: updating the database"
    # An interrupted start may have updated the database but not the file.
    if [[ -s $next ]] && read_password "$next" | has_password 0; then
      write_secret "$AUTH" <"$next"
    fi
    write_secret "$next" <"$TMPDIR/declared_auth"
    response=$(replace_password 0 core "$TMPDIR/declared_auth" "$AUTH")
    # The password was changed in OpenNebula, or an older database was restored.
    if [[ $response == neither ]] && matches_serveradmin; then
      response=$(replace_password 0 core "$TMPDIR/declared_auth" any)
    fi
    if [[ $response == neither ]]; then
      stop "neither the configured oneadmin password nor the password in $AUTH matches the database. Configure the current password, or write oneadmin:<password> to that file."
    fi
  fi
  cmp -s "$TMPDIR/declared_auth" "$AUTH" || write_secret "$AUTH" <"$TMPDIR/declared_auth"
  rm -f "$next"
}
