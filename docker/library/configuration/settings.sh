# shellcheck shell=bash
# Changes to OpenNebula's configuration, one line each for onecfg. The user's come last, so that they win.

load runtime/network runtime/replicas database/connection storage/uploads storage/volume

readonly SETTINGS=/etc/opennebula/settings SECRET_SETTINGS=/etc/opennebula/secret-settings
readonly ONED_CONF=/etc/one/oned.conf
readonly MONITORD_CONF=/etc/one/monitord.conf
# The key with which hypervisors encrypt their measurements, if there is a Secret with it.
readonly MONITOR_KEY=/etc/opennebula/monitor-key/private-key
readonly NETWORK_CONF=/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf

# setting FILE KEY KIND VALUE: the value is "text" for YAML and numbers, "quoted" for text in oned's files, whose quotes belong
# to the value, or "json". An empty value is no change.
setting() {
  [[ -z $4 ]] || printf '%s\x1f%s\x1f%s\x1f%s\x1e' "$@"
}

# as_lines: makes the lines of all settings with one jq, since each start of a pod waits for it. They are on stdin,
# because one is a password and other processes can read the arguments of this one.
as_lines() {
  jq -jRs 'split("\u001e")[:-1][] | split("\u001f") as [$file, $key, $kind, $value]
    | {text: ($value | tojson), quoted: ("\"\($value)\"" | tojson), json: $value}[$kind]
    | "\($file) set \($key) \(.)\n"'
}

# listen_addresses: each daemon listens on the loopback, and its gate on the other addresses.
listen_addresses() {
  local file name
  setting "$ONED_CONF" LISTEN_ADDRESS quoted 127.0.0.1
  ! grep -q '^ *GRPC_PORT' "$PRISTINE/etc/oned.conf" || setting "$ONED_CONF" GRPC_LISTEN_ADDRESS quoted 127.0.0.1
  setting /etc/one/fireedge-server.conf host text 127.0.0.1
  for file in "$PRISTINE"/etc/one*-server.conf; do
    name=${file##*/}
    # Some files have the newer name of the key, and some servers don't listen.
    if grep -q '^:server:' "$file"; then
      setting "/etc/one/$name" :server/:bind text 127.0.0.1
    elif grep -q '^:host:' "$file"; then
      setting "/etc/one/$name" :host text 127.0.0.1
    fi
  done
}

sunstone_settings() {
  local file=fireedge/sunstone/sunstone-server.conf views=fireedge/sunstone/views
  [[ ! -e $PRISTINE/etc/$file ]] || setting "/etc/one/$file" tmpdir text "$UPLOADS"
  # The packages show a VM's Logs tab only to administrators.
  grep -qs '^ *logs:' "$PRISTINE/etc/$views/admin/vm-tab.yaml" || return 0
  for file in "$views"/{cloud,groupadmin,user}/vm-tab.yaml; do
    [[ ! -e $PRISTINE/etc/$file ]] || setting "/etc/one/$file" info-tabs/logs json '{"enabled":true}'
  done
}

# role_settings: settings that the roles need for their packages, if the image has them
role_settings() {
  local file key value
  sed -n 's/^# Setting: //p' "$LIBRARY"/roles/* | while read -r file key value; do
    [[ ! -e $PRISTINE/etc/${file#/etc/one/} ]] || setting "$file" "$key" text "$value"
  done
}

pod_settings() {
  setting "$ONED_CONF" LOG/SYSTEM quoted std
  # The monitoring proxy starts onemonitord.
  setting "$ONED_CONF" IM_MAD/EXECUTABLE quoted /usr/bin/ruby
  setting "$ONED_CONF" IM_MAD/ARGUMENTS quoted "$LIBRARY/monitoring/proxy.rb"
  role_settings
  sunstone_settings
  listen_addresses
  # Released programs may remove this key, which onecfg rejects unless it exists. edge/capacity.sh supplies the default.
  ! grep -qsE "^$ONED_CONF +rm +MAX_CONN\b" "$SETTINGS/settings" || setting "$ONED_CONF" MAX_CONN text 400
  setting "$ONED_CONF" MAX_CONN_BACKLOG text 400
  # The packaged address is for IPv6. Without IPv6, onemonitord would end, and oned with it.
  has_ipv6 || setting "$MONITORD_CONF" NETWORK/ADDRESS quoted 0.0.0.0
}

# raft_settings: settings for several replicas
raft_settings() {
  has_members || return 0
  local ordinal=${OPENNEBULA_POD##*-}
  setting "$ONED_CONF" FEDERATION/SERVER_ID text "$ordinal"
  # The pods start an election one after the other. The second one may wait for an answer of the first, which may be lost,
  # before it asks the third.
  local halves=$((ordinal == 0 ? 0 : 3 * ordinal - 1))
  setting "$ONED_CONF" RAFT/ELECTION_TIMEOUT_MS \
    text "$((OPENNEBULA_ELECTION_TIMEOUT + OPENNEBULA_ELECTION_STAGGER * halves / 2))"
  # A candidate must have asked all pods, also a lost one, before the next candidate starts. Two candidates that wait equally
  # long for a lost pod would replace each other again and again.
  local patience=$((OPENNEBULA_ELECTION_STAGGER / 2))
  ((patience > 300)) || patience=300
  ((patience < 500)) || patience=500
  ((ordinal % 2)) || patience=$((patience * 2))
  setting "$ONED_CONF" RAFT/XMLRPC_TIMEOUT_MS text "$patience"
  # At a higher level, oned logs two lines for each question about its state.
  setting "$ONED_CONF" LOG/DEBUG_LEVEL text 2
}

address_settings() {
  setting "$ONED_CONF" HOSTNAME quoted "${OPENNEBULA_HOSTNAME:-}"
  setting "$ONED_CONF" ONEGATE_ENDPOINT quoted "${OPENNEBULA_ONEGATE_ENDPOINT:-}"
  setting "$MONITORD_CONF" NETWORK/MONITOR_ADDRESS quoted "${OPENNEBULA_MONITOR_ADDRESS:-}"
  setting "$MONITORD_CONF" NETWORK/PORT text "${OPENNEBULA_MONITOR_PORT:-}"
  tproxy_settings
}

# tproxy_settings: OpenNebula wants Ruby's symbols as keys, and no key without a value
tproxy_settings() {
  local entries
  [[ -n ${OPENNEBULA_TPROXY:-} ]] || return 0
  entries=$(jq -ce 'if type != "array" then error("not a list") else . end
    | map(with_entries(select(.value != null and .value != []) | .key |= ":" + .))' \
    <<<"$OPENNEBULA_TPROXY" 2>/dev/null) ||
    stop "OPENNEBULA_TPROXY isn't a JSON list of objects. Example: [{\"service_port\":5030,\"remote_addr\":\"198.51.100.7\",\"remote_port\":5030}]."
  [[ $entries == '[]' ]] || setting "$NETWORK_CONF" :tproxy json "$entries"
}

database_settings() {
  local user password
  check_connection
  uses_mysql || return 0
  user=$(database_secret username)
  password=$(database_secret password)
  setting "$ONED_CONF" DB/BACKEND quoted mysql
  setting "$ONED_CONF" DB/SERVER quoted "$OPENNEBULA_DB_HOST"
  setting "$ONED_CONF" DB/PORT text "$DB_PORT"
  setting "$ONED_CONF" DB/DB_NAME quoted "$DB_NAME"
  setting "$ONED_CONF" DB/USER quoted "$user"
  setting "$ONED_CONF" DB/PASSWD quoted "$password"
}

# encrypted_attributes: a line for onecfg. OpenNebula encrypts the password of restic's repositories by itself, but shows every user
# the secret key of their bucket. onecfg refuses a value that is there already.
encrypted_attributes() {
  local name=RESTIC_S3_SECRET_ACCESS_KEY
  grep -qs "ENCRYPTED_ATTR.*$name" "$PRISTINE/etc/oned.conf" || is_added DATASTORE_ENCRYPTED_ATTR "$name" ||
    echo "$ONED_CONF ins DATASTORE_ENCRYPTED_ATTR \"\\\"$name\\\"\""
}

# restricted_attributes: lines for onecfg. Only administrators may write what steers backups and recovery, and no guest by OneGate: oned
# refuses it to both. OneGate's own list is for the guests of oneadmin's machines.
restricted_attributes() {
  local name gate=/etc/one/onegate-server.conf
  # A backup belongs to the machine's owner, and this leads to its repository.
  is_added IMAGE_RESTRICTED_ATTR BACKUP_JOB_ID || echo "$ONED_CONF ins IMAGE_RESTRICTED_ATTR \"\\\"BACKUP_JOB_ID\\\"\""
  for name in BACKUP BACKUP_TRIAL RECOVERY RECOVERY_PRIORITY; do
    is_added VM_RESTRICTED_ATTR "$name" || echo "$ONED_CONF ins VM_RESTRICTED_ATTR \"\\\"$name\\\"\""
    [[ ! -e $PRISTINE/etc/${gate##*/} ]] || is_added :restricted_attrs "$name" || echo "$gate ins :restricted_attrs \"$name\""
  done
}

# is_added KEY VALUE: true if the user's settings add this value to a list. onecfg refuses it a second time.
is_added() {
  grep -qsE " ins +$1 +[\\\"]+$2[\\\"]+ *\$" /etc/opennebula/{settings,secret-settings}/settings
}

# users_settings FILE: its lines, with a newline after the last one
users_settings() {
  [[ ! -e $1 ]] || awk 1 "$1"
}

# list_secret_settings: the Secret's complete lines. For a handwritten Secret, the ConfigMap's lines with each @FORMAT:KEY replaced by
# the value of that key.
list_secret_settings() {
  local line key
  if [[ -e $SECRET_SETTINGS/settings ]]; then
    users_settings "$SECRET_SETTINGS/settings"
    return
  fi
  users_settings "$SETTINGS/secret-settings" | while IFS= read -r line; do
    [[ $line =~ ^(.*)\ @([a-z]+):([-._A-Za-z0-9]+)$ ]] || { echo "$line" && continue; }
    key=${BASH_REMATCH[3]}
    [[ -e $SECRET_SETTINGS/$key ]] || stop "the Secret of the secret settings has no key $key. Add it."
    printf '%s ' "${BASH_REMATCH[1]}"
    # shellcheck disable=SC2016
    secret "$SECRET_SETTINGS/$key" | jq -cRs --arg format "${BASH_REMATCH[2]}" '
      if $format == "json" then fromjson elif $format == "shell" then @sh
      elif $format == "oned" then "\"" + gsub("\""; "\\\"") + "\"" elif startswith(":") then error else . end' 2>/dev/null ||
      stop "the key $key in the Secret of the secret settings isn't valid for its file. A YAML string can't begin with a colon."
  done
}

encryption_settings() {
  [[ -e $MONITOR_KEY ]] || return 0
  setting "$MONITORD_CONF" NETWORK/PUBKEY quoted /etc/one/monitor/public.pem
  setting "$MONITORD_CONF" NETWORK/PRIKEY quoted /etc/one/monitor/private.pem
}

# write_monitor_keys FOLDER: the monitoring proxy's settings, and the RSA key in the PKCS #1 format that OpenNebula's agent requires
write_monitor_keys() {
  local key
  mkdir -p "$1"
  echo "${OPENNEBULA_MONITOR_KEY_GENERATION:-1}" >"$1/generation"
  [[ ${OPENNEBULA_MONITOR_AUTHENTICATION:-} != off ]] || : >"$1/allow-unsealed"
  [[ -e $MONITOR_KEY ]] || return 0
  key=$(secret "$MONITOR_KEY")
  openssl rsa -traditional -passin pass: <<<"$key" 2>/dev/null | write_secret "$1/private.pem" ||
    stop "$MONITOR_KEY isn't an RSA private key without a passphrase. Provide a PEM key, for example from openssl genrsa -traditional 2048."
  openssl rsa -in "$1/private.pem" -RSAPublicKey_out -out "$1/public.pem" 2>/dev/null
}
