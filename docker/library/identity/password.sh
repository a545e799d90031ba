# shellcheck shell=bash
# Changes the passwords of oneadmin and serveradmin in the database, while no oned runs.

load database/connection runtime/replicas

readonly AUTH=$HOME/.one/one_auth

# password_in FILE: password in its first line, "NAME:PASSWORD"
password_in() {
  head -n 1 "$1" | tr -d '\n' | cut -d : -f 2- | tr -d '\n'
}

# has_password ID: true if the user has the password on stdin. OpenNebula stores its SHA-256, as CDATA.
has_password() {
  local hash
  hash=$(sha256sum | cut -d ' ' -f 1)
  [[ $(sql "SELECT COUNT(*) FROM user_pool WHERE oid = $1 AND (body LIKE '%<PASSWORD>$hash</PASSWORD>%'
    OR body LIKE '%<PASSWORD><![CDATA[$hash]]></PASSWORD>%')") == 1 ]]
}

# has_our_serveradmin: true if the volume has the password of serveradmin, which oned makes with the database
has_our_serveradmin() {
  local hash kept=$HOME/.one/sunstone_auth
  [[ -s $kept ]] || return 0
  hash=$(password_in "$kept" | sha256sum | cut -d ' ' -f 1)
  [[ $(sql "SELECT COUNT(*) FROM user_pool WHERE oid = 1 AND body LIKE '%<PASSWORD>%' AND body NOT LIKE '%$hash%'") == 0 ]]
}

# replace_password ID DRIVER NEW FORMER: from the password in one file, or from "any", to that in another. Prints "changed", or why it isn't, as
# password.rb says it.
replace_password() {
  local text=body bytes="CAST(X'RECORD' AS TEXT)" record
  if uses_mysql; then text="CONVERT(body USING utf8mb4)" bytes="CONVERT(X'RECORD' USING utf8mb4)"; fi
  record=$(sql "SELECT HEX($text) FROM user_pool WHERE oid = $1")
  record=$(ruby "$LIBRARY/identity/password.rb" "$3" "$4" "$2" <<<"$record") ||
    stop "failed to read user $1 from the database, for the reason above. Restore a database backup."
  if [[ $record == foreign || $record == neither ]]; then
    echo "$record"
  else
    sql "UPDATE user_pool SET body = ${bytes/RECORD/$record} WHERE oid = $1"
    echo changed
  fi
}

# set_declared_password STATE: of oneadmin; STATE says whether the database has its users, `full` or `empty`
set_declared_password() {
  local answer password next=$HOME/.opennebula-kubernetes/oneadmin.next
  password=$(declared_password)
  write_secret "$TMPDIR/declared_auth" <<<"oneadmin:$password"
  [[ $1 == empty ]] || declared_password | has_password 0 || {
    ! is_member || leave_to_all "the configured oneadmin password has changed"
    say "the configured oneadmin password has changed: updating the database"
    # A start that was killed has changed the database, and not the file.
    [[ ! -s $next ]] || ! password_in "$next" | has_password 0 || write_secret "$AUTH" <"$next"
    write_secret "$next" <"$TMPDIR/declared_auth"
    answer=$(replace_password 0 core "$TMPDIR/declared_auth" "$AUTH")
    # Somebody has changed it in OpenNebula, or has put back a database from before its last change.
    [[ $answer != neither ]] || ! has_our_serveradmin || answer=$(replace_password 0 core "$TMPDIR/declared_auth" any)
    [[ $answer != neither ]] ||
      stop "neither the configured oneadmin password nor the password in $AUTH matches the database. Configure the current password, or write oneadmin:<password> to that file."
  }
  cmp -s "$TMPDIR/declared_auth" "$AUTH" || write_secret "$AUTH" <"$TMPDIR/declared_auth"
  rm -f "$next"
}
