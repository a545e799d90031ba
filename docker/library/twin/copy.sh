# shellcheck shell=bash
# Makes the copy of a database a twin's own: it has logins of its own, leads nowhere, and nothing in it acts by itself.

load database/connection database/migrators database/older identity/credentials identity/password identity/serveradmin

# Kinds of objects that are compared after an upgrade.
readonly COMPARED=(vm_pool network_pool user_pool host_pool datastore_pool image_pool template_pool group_pool secgroup_pool
  vmgroup_pool vrouter_pool vn_template_pool vdc_pool hook_pool document_pool cluster_pool backupjob_pool)
# "SELECT 1" as oned stores a record of its log: compressed with zlib, in base64.
readonly EMPTY_RECORD=eJwLdvVxdQ5RMAQACh0CEg==

# place_migrators FOLDER: for an image that has none
place_migrators() {
  [[ -d $1 ]] && ! has_migrators || return 0
  mkdir -p "${MIGRATORS%/*}"
  cp -r "$1" "$MIGRATORS"
}

# make_logins FOLDER: those of the other front-end would open its API, and its one_key what is encrypted in the database
make_logins() {
  local serveradmin password each
  serveradmin=serveradmin:$(random_hex 32)
  password=$(declared_password)
  mkdir -p "$1"
  random_hex 16 | write_secret "$1/one_key"
  for each in "${SERVICE_AUTHS[@]}"; do write_secret "$1/$each" <<<"$serveradmin"; done
  write_secret "$1/one_auth" <<<"oneadmin:$password"
}

# forget_credentials SET: people's passwords, tokens and keys in a backup's database. A user of the twin could read them.
forget_credentials() {
  if [[ -e $1/database.sql ]]; then
    ruby "$LIBRARY/twin/credentials.rb" dump <"$1/database.sql" >"$1/clean" && mv "$1/clean" "$1/database.sql"
  else
    local file=$1/database.sqlite table column
    sqlite3 -bail -separator ' ' "$file" "SELECT m.name, c.name FROM sqlite_master m, pragma_table_info(m.name) c
      WHERE m.type = 'table' AND m.name <> 'logdb' AND m.name NOT LIKE '%monitoring' AND c.type LIKE '%TEXT%'" |
      while read -r table column; do
        sqlite3 -bail "$file" "SELECT '$table', '$column', rowid, HEX(\"$column\") FROM \"$table\" WHERE \"$column\" <> ''"
      done | ruby "$LIBRARY/twin/credentials.rb" rows >"$1/updates"
    { echo "PRAGMA secure_delete = ON; BEGIN;" && cat "$1/updates" && echo "COMMIT;"; } | sqlite3 -bail "$file" >/dev/null
    rm "$1/updates"
  fi
}

# keep_rows FOLDER: one object a line, in hexadecimal digits
keep_rows() {
  local table text=body session='' only
  # These are the bytes that oned reads: see database/charset.sh.
  ! uses_mysql || text="CAST(body AS CHAR)" session="SET character_set_connection = @@character_set_database;"
  mkdir -p "$1"
  for table in "${COMPARED[@]}"; do
    has_table "$table" || continue
    only=
    # Machines that have ended stay in the table.
    [[ $table != vm_pool ]] || only="WHERE state <> 6"
    sql "$session SELECT HEX($text) FROM $table $only" >"$1/$table"
  done
}

# take_over: before anything uses the database
take_over() {
  local unmarking
  unmarking=$(marking_statements "" "" cluster_pool)
  give_password 0 "$HOME/.one/one_auth"
  give_password 1 "$HOME/.one/sunstone_auth"
  # Older databases lack these tables.
  ! has_table schedaction_pool || sql "UPDATE schedaction_pool SET done = $NEVER"
  ! has_table backupjob_pool || sql "UPDATE backupjob_pool SET outdated_vms = 0"
  ! has_table opennebula_kubernetes_cloud || sql "DROP TABLE opennebula_kubernetes_cloud"
  # Its hypervisors are simulated, and know no other machines.
  ! has_table cluster_pool || sql "$unmarking"
  # These have former versions of other rows. oned unpacks a record of its log when it starts.
  ! has_table hook_log || sql "DELETE FROM hook_log"
  ! has_table logdb || sql "UPDATE logdb SET sqlcmd = '$EMPTY_RECORD'"
  close_zones
}

# give_password ID FILE: the password in the file, whatever the user has. OpenNebula stores a hash.
give_password() {
  local former new
  former=$(sql "SELECT body FROM user_pool WHERE oid = $1" | grep -m 1 -oE '<PASSWORD>(<!\[CDATA\[)?[0-9a-f]{40,64}' | grep -oE '[0-9a-f]+$') ||
    stop "the database in the backup has no user $1 with a password."
  new=$(password_in "$2" | sha256sum | cut -d ' ' -f 1)
  sql "UPDATE user_pool SET body = REPLACE(body, '$former', '$new') WHERE oid = $1"
}

# close_zones: Sunstone asks the API at the address that the database has of its zone, which is the other front-end's. The longest
# addresses come first, since others may be their beginnings.
close_zones() {
  local each
  sql "SELECT body FROM zone_pool" | { grep -oE "<ENDPOINT>(<!\[CDATA\[)?[^]<']+" || true; } | sort -ru | while IFS= read -r each; do
    sql "UPDATE zone_pool SET body = REPLACE(body, '$each', '${each%%http*}http://localhost:2633/RPC2')"
  done
}
