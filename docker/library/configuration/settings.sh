# shellcheck shell=bash
# Generates the input for `onecfg patch`. User settings come last, and so take precedence.

load runtime/network runtime/replicas database/connection storage/uploads storage/volume

readonly SETTINGS=/etc/opennebula/settings SECRET_SETTINGS=/etc/opennebula/secret-settings
readonly ONED_CONF=/etc/one/oned.conf
readonly MONITORD_CONF=/etc/one/monitord.conf
# Optional key for encrypted monitoring data.
readonly MONITOR_KEY=/etc/opennebula/monitor-key/private-key

# print_setting FILE KEY KIND VALUE: KIND is "text" for YAML values and numbers, "quoted" for strings in oned's format, or "json". Skips an
# empty value.
print_setting() {
  [[ -z $4 ]] || printf '%s\x1f%s\x1f%s\x1f%s\x1e' "$@"
}

# format_settings: converts settings to onecfg lines with a single jq, for a fast startup. Reads stdin, because arguments would expose the
# database password.
format_settings() {
  jq -jRs 'split("\u001e")[:-1][] | split("\u001f") as [$file, $key, $kind, $value]
    | {text: ($value | tojson), quoted: ("\"\($value)\"" | tojson), json: $value}[$kind]
    | "\($file) set \($key) \(.)\n"'
}

# print_listen_settings: each daemon listens on the loopback, and its gate on the other addresses.
print_listen_settings() {
  local file name
  print_setting "$ONED_CONF" LISTEN_ADDRESS quoted 127.0.0.1
  ! grep -q '^ *GRPC_PORT' "$PRISTINE/etc/oned.conf" || print_setting "$ONED_CONF" GRPC_LISTEN_ADDRESS quoted 127.0.0.1
  print_setting /etc/one/fireedge-server.conf host text 127.0.0.1
  for file in "$PRISTINE"/etc/one*-server.conf; do
    name=${file##*/}
    # Newer files use :server/:bind, and some services don't listen at all.
    if grep -q '^:server:' "$file"; then
      print_setting "/etc/one/$name" :server/:bind text 127.0.0.1
    elif grep -q '^:host:' "$file"; then
      print_setting "/etc/one/$name" :host text 127.0.0.1
    fi
  done
}

print_sunstone_settings() {
  local file=fireedge/sunstone/sunstone-server.conf views=fireedge/sunstone/views
  [[ ! -e $PRISTINE/etc/$file ]] || print_setting "/etc/one/$file" tmpdir text "$UPLOADS"
  # Owners may back up and restore their VMs.
  for file in "$views"/{aioperator,cloud,groupadmin,user}/vm-tab.yaml; do
    [[ -e $PRISTINE/etc/$file ]] || continue
    print_setting "/etc/one/$file" actions/backup json true
    print_setting "/etc/one/$file" actions/restore json true
    print_setting "/etc/one/$file" info-tabs/backup json '{"enabled":true,"actions":{"backup-configure":true,"backup-create":true,"backup-restore":true}}'
  done
  # fireedge/routes.js refuses these consoles.
  for file in "$PRISTINE/etc/$views"/*/vm-tab.yaml; do
    ! grep -qs '^ *spice:' "$file" || print_setting "/etc/one/${file#"$PRISTINE/etc/"}" actions/spice json false
  done
  # The packages show a VM's Logs tab only to administrators.
  grep -qs '^ *logs:' "$PRISTINE/etc/$views/admin/vm-tab.yaml" || return 0
  for file in "$views"/{aioperator,cloud,groupadmin,user}/vm-tab.yaml; do
    [[ ! -e $PRISTINE/etc/$file ]] || print_setting "/etc/one/$file" info-tabs/logs json '{"enabled":true}'
  done
}

# print_role_settings: prints the roles' "# Setting:" lines for installed packages
print_role_settings() {
  local file key value
  sed -n 's/^# Setting: //p' "$LIBRARY"/roles/* | while read -r file key value; do
    [[ ! -e $PRISTINE/etc/${file#/etc/one/} ]] || print_setting "$file" "$key" text "$value"
  done
}

# print_tenant_settings: owners may back up and restore their VMs, and a new group gets no access to other groups' networks
print_tenant_settings() {
  local level operations
  print_setting "$ONED_CONF" DEFAULT_VDC_CLUSTER_NET_ACL quoted -
  for level in ADMIN MANAGE; do
    operations=$(sed -nzE "s/.*\nVM_${level}_OPERATIONS *= *\"([^\"]*)\".*/\1/p" "$PRISTINE/etc/oned.conf" | tr -d ' \n' | sed -E 's/,(backup|restore)\b//g')
    [[ $level == ADMIN || -z $operations ]] || operations+=,backup,restore
    print_setting "$ONED_CONF" "VM_${level}_OPERATIONS" quoted "$operations"
  done
}

print_pod_settings() {
  print_setting "$ONED_CONF" LOG/SYSTEM quoted std
  # The monitoring proxy starts onemonitord.
  print_setting "$ONED_CONF" IM_MAD/EXECUTABLE quoted /usr/bin/ruby
  print_setting "$ONED_CONF" IM_MAD/ARGUMENTS quoted "$LIBRARY/monitoring/proxy.rb"
  print_role_settings
  print_sunstone_settings
  print_tenant_settings
  print_listen_settings
  # Released programs may remove this key, which onecfg rejects unless it exists. edge/capacity.sh supplies the default.
  ! grep -qsE "^$ONED_CONF +rm +MAX_CONN\b" "$SETTINGS/settings" || print_setting "$ONED_CONF" MAX_CONN text 400
  print_setting "$ONED_CONF" MAX_CONN_BACKLOG text 400
  # The default address is IPv6. Without IPv6, onemonitord would exit, and oned with it.
  has_ipv6 || print_setting "$MONITORD_CONF" NETWORK/ADDRESS quoted 0.0.0.0
}

# list_scheduler_keys: prints the scheduler's keys in oned.conf that the user sets
list_scheduler_keys() {
  { read_user_settings "$SETTINGS/settings" && list_secret_settings; } |
    sed -nE "s%^$ONED_CONF +(set|ins) +(SCHED_MAD/EXECUTABLE|SCHED_MAX_WND_[A-Z]+|MAX_ACTIONS_PER_[A-Z]+) .*%\2%p"
}

# print_scheduler_settings KEYS: library/scheduler finds the waiting VMs itself, so oned needn't match them all again and again. A custom
# driver and a user's scheduling window need oned's requests.
print_scheduler_settings() {
  local key never=2000000000
  ! grep -q ^SCHED_ <<<"$1" || return 0
  for key in SCHED_MAX_WND_TIME SCHED_MAX_WND_LENGTH SCHED_RETRY_TIME; do
    print_setting "$ONED_CONF" "$key" text "$never"
  done
}

print_raft_settings() {
  has_replicas || return 0
  local ordinal=${OPENNEBULA_POD##*-}
  print_setting "$ONED_CONF" FEDERATION/SERVER_ID text "$ordinal"
  # Elections are staggered. The second replica may have to wait for a failed first replica before it requests the third's vote.
  local halves=$((ordinal == 0 ? 0 : 3 * ordinal - 1))
  print_setting "$ONED_CONF" RAFT/ELECTION_TIMEOUT_MS \
    text "$((OPENNEBULA_ELECTION_TIMEOUT + OPENNEBULA_ELECTION_STAGGER * halves / 2))"
  # A candidate must contact all replicas, even a failed one, before the next election starts. Two candidates with equal timeouts would
  # preempt each other indefinitely.
  local rpc_timeout_ms=$((OPENNEBULA_ELECTION_STAGGER / 2))
  ((rpc_timeout_ms > 300)) || rpc_timeout_ms=300
  ((rpc_timeout_ms < 500)) || rpc_timeout_ms=500
  ((ordinal % 2)) || rpc_timeout_ms=$((rpc_timeout_ms * 2))
  print_setting "$ONED_CONF" RAFT/XMLRPC_TIMEOUT_MS text "$rpc_timeout_ms"
  # At a higher level, oned logs two lines per status request.
  print_setting "$ONED_CONF" LOG/DEBUG_LEVEL text 2
}

print_address_settings() {
  print_setting "$ONED_CONF" HOSTNAME quoted "${OPENNEBULA_HOSTNAME:-}"
  print_setting "$ONED_CONF" ONEGATE_ENDPOINT quoted "${OPENNEBULA_ONEGATE_ENDPOINT:-}"
  print_setting "$MONITORD_CONF" NETWORK/PORT text "${OPENNEBULA_MONITOR_PORT:-}"
}

print_database_settings() {
  local user password
  check_connection
  if ! uses_mysql; then
    # oned and onemonitord drop a write after this time, which must outlast a step of copy_sqlite. Released programs may remove the key.
    grep -qsE "^$ONED_CONF +rm +DB/TIMEOUT\b" "$SETTINGS/settings" || print_setting "$ONED_CONF" DB/TIMEOUT text 120000
    return 0
  fi
  user=$(database_secret username)
  password=$(database_secret password)
  print_setting "$ONED_CONF" DB/BACKEND quoted mysql
  print_setting "$ONED_CONF" DB/SERVER quoted "$OPENNEBULA_DB_HOST"
  print_setting "$ONED_CONF" DB/PORT text "$DB_PORT"
  print_setting "$ONED_CONF" DB/DB_NAME quoted "$DB_NAME"
  print_setting "$ONED_CONF" DB/USER quoted "$user"
  print_setting "$ONED_CONF" DB/PASSWD quoted "$password"
}

# print_encrypted_attributes: OpenNebula encrypts restic passwords, but would show a new S3 secret key until runtime/seal.rb has sealed it.
# onecfg rejects duplicate values.
print_encrypted_attributes() {
  local name=RESTIC_S3_SECRET_ACCESS_KEY
  grep -qs "ENCRYPTED_ATTR.*$name" "$PRISTINE/etc/oned.conf" || is_added DATASTORE_ENCRYPTED_ATTR "$name" ||
    echo "$ONED_CONF ins DATASTORE_ENCRYPTED_ATTR \"\\\"$name\\\"\""
}

# print_restricted_attributes: reserves the backup and recovery attributes for administrators. oned enforces this for users and guests.
# OneGate's list covers the guests of oneadmin's VMs.
print_restricted_attributes() {
  local name gate=/etc/one/onegate-server.conf
  # The VM's owner can edit a backup image, and this attribute selects its repository.
  is_added IMAGE_RESTRICTED_ATTR BACKUP_JOB_ID || echo "$ONED_CONF ins IMAGE_RESTRICTED_ATTR \"\\\"BACKUP_JOB_ID\\\"\""
  for name in APPROVED_VALUES BACKUP BACKUP_TRIAL RECOVERY RECOVERY_PRIORITY; do
    is_added VM_RESTRICTED_ATTR "$name" || echo "$ONED_CONF ins VM_RESTRICTED_ATTR \"\\\"$name\\\"\""
    [[ ! -e $PRISTINE/etc/${gate##*/} ]] || is_added :restricted_attrs "$name" || echo "$gate ins :restricted_attrs \"$name\""
  done
  # `onevm save` repeats a NIC's filters. admission/nic.rb keeps a user from turning them off.
  for name in NIC/FILTER_{IP,MAC}_SPOOFING; do
    grep -qsE "VM_RESTRICTED_ATTR.*$name" /etc/opennebula/{settings,secret-settings}/settings || ! grep -qs "^VM_RESTRICTED_ATTR.*$name" "$PRISTINE/etc/oned.conf" ||
      echo "$ONED_CONF rm VM_RESTRICTED_ATTR \"\\\"$name\\\"\""
  done
}

# is_added KEY VALUE: true if the user's settings insert this value. onecfg rejects duplicates.
is_added() {
  grep -qsE " ins +$1 +[\\\"]+$2[\\\"]+ *\$" /etc/opennebula/{settings,secret-settings}/settings
}

# read_user_settings FILE: ensures a final newline
read_user_settings() {
  [[ ! -e $1 ]] || awk 1 "$1"
}

# list_secret_settings: prints the Secret's lines. For a user-managed Secret, prints the ConfigMap's lines with each @FORMAT:KEY replaced by
# that key's value.
list_secret_settings() {
  local line key
  if [[ -e $SECRET_SETTINGS/settings ]]; then
    read_user_settings "$SECRET_SETTINGS/settings"
    return
  fi
  read_user_settings "$SETTINGS/secret-settings" | while IFS= read -r line; do
    [[ $line =~ ^(.*)\ @([a-z]+):([-._A-Za-z0-9]+)$ ]] || { echo "$line" && continue; }
    key=${BASH_REMATCH[3]}
    [[ -e $SECRET_SETTINGS/$key ]] || stop "the Secret of the secret settings has no key $key. Add it."
    printf '%s ' "${BASH_REMATCH[1]}"
    # shellcheck disable=SC2016
    read_secret "$SECRET_SETTINGS/$key" | jq -cRs --arg format "${BASH_REMATCH[2]}" '
      if $format == "json" then fromjson elif $format == "shell" then @sh
      elif $format == "oned" then "\"" + gsub("\""; "\\\"") + "\"" elif startswith(":") then error else . end' 2>/dev/null ||
      stop "the key $key in the Secret of the secret settings isn't valid for its file. A YAML string can't begin with a colon."
  done
}

print_encryption_settings() {
  [[ -e $MONITOR_KEY ]] || return 0
  print_setting "$MONITORD_CONF" NETWORK/PUBKEY quoted /etc/one/monitor/public.pem
  print_setting "$MONITORD_CONF" NETWORK/PRIKEY quoted /etc/one/monitor/private.pem
}

# write_monitor_keys DIRECTORY: the monitoring proxy's settings, and the RSA key in the PKCS #1 format that OpenNebula's agent requires
write_monitor_keys() {
  local key
  mkdir -p "$1"
  echo "${OPENNEBULA_MONITOR_KEY_GENERATION:-1}" >"$1/generation"
  [[ ${OPENNEBULA_MONITOR_AUTHENTICATION:-} != off ]] || : >"$1/allow-unsealed"
  [[ -e $MONITOR_KEY ]] || return 0
  key=$(read_secret "$MONITOR_KEY")
  openssl rsa -traditional -passin pass: <<<"$key" 2>/dev/null | write_secret "$1/private.pem" ||
    stop "$MONITOR_KEY isn't an RSA private key without a passphrase. Provide a PEM key, for example from openssl genrsa -traditional 2048."
  openssl rsa -in "$1/private.pem" -RSAPublicKey_out -out "$1/public.pem" 2>/dev/null
}
