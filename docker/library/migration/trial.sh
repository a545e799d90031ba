# shellcheck shell=bash
# Restores, upgrades and starts the source's database in the waiting pod, on its real volume and database server, and removes it again.
# That oned listens only on the loopback and its drivers are stubs, so it can't contact a host or another zone, or run a hook.

load migration/hold migration/volumes

export ONE_LOCATION=$VOLUME/migration-trial
export HOME=$ONE_LOCATION/var ONE_AUTH=$ONE_LOCATION/var/.one/one_auth
# shellcheck disable=SC2034 # backup/restored-files reads PLACE.
readonly PLACE=$HOME TRIAL_PORT=2699
# Exists while the database server may have the tables of a trial.
readonly TRIAL_TABLES=$VOLUME/home/.trial-tables

# These files derive their paths from HOME and PLACE.
load backup/restored-files backup/restoring
load database/ownership database/check database/upgrade

# create_installation: with ONE_LOCATION, oned and onedb use only this directory
create_installation() {
  local path
  rm -rf "$ONE_LOCATION"
  mkdir -p "$ONE_LOCATION/lib/mads" "$KEPT" "$HOME"/{lock,vms,.ssh}
  cp -r "$PRISTINE/etc" "$ONE_LOCATION/etc"
  ln -s /usr/share/one "$ONE_LOCATION/share"
  ln -s /usr/lib/one/ruby "$ONE_LOCATION/lib/ruby"
  # The data volume may be mounted with noexec.
  printf '%s\n' '#!/bin/sh' 'read -r _ && echo INIT SUCCESS && exec grep -q ^FINALIZE' >"$TMPDIR/driver"
  chmod +x "$TMPDIR/driver"
  for path in /usr/lib/one/mads/*; do ln -s "$TMPDIR/driver" "$ONE_LOCATION/lib/mads/${path##*/}"; done
  {
    sed -E '/^DB *= *\[/,/\]/d; /^(GRPC_)?(PORT|LISTEN_ADDRESS) *=/d' "$PRISTINE/etc/oned.conf"
    printf '%s\n' '' 'HOSTNAME = "localhost"' "PORT = $TRIAL_PORT" {GRPC_,}'LISTEN_ADDRESS = "127.0.0.1"'
    print_database_block
  } >"$ONE_LOCATION/etc/oned.conf"
}

print_database_block() {
  local user password
  if ! uses_mysql; then
    echo 'DB = [ BACKEND = "sqlite" ]'
    return
  fi
  user=$(database_secret username)
  password=$(database_secret password)
  printf 'DB = [ BACKEND = "mysql", SERVER = "%s", PORT = %s, DB_NAME = "%s", USER = "%s", PASSWD = "%s" ]\n' \
    "$OPENNEBULA_DB_HOST" "$DB_PORT" "$DB_NAME" "$user" "$password"
}

# claim_server: the restore container waits only if it may replace the tables. As in a restore, a copy of them is kept.
claim_server() {
  local found directory
  refuse_second
  found=$(users)
  if [[ $found != none && ! -e $TRIAL_TABLES ]]; then
    directory=$VOLUME/home/backups/before-restore-$(date -u +%Y%m%dT%H%M%SZ)
    mkdir -p "$directory"
    client mysqldump --single-transaction --no-tablespaces --hex-blob "$DB_NAME" >"$directory/database.sql"
    if [[ -d $VOLUME/home/.one ]]; then
      cp -a "$VOLUME/home/.one" "$directory/"
    fi
    sync -f "$directory"
  fi
  # If the pod is killed, the tables that remain must neither start a front-end nor block the next restore.
  mark_handed_back
  : >"$TRIAL_TABLES"
}

upgrade_copy() {
  local state options=()
  uses_mysql || options=(--sqlite "$HOME/one.db")
  state=$(if is_current; then echo current; else schema "${options[@]}"; fi)
  if [[ $state == current ]]; then
    return 0
  fi
  [[ $state == old ]] || stop "the source's database has no usable schema: $(cause "$TMPDIR/onedb.log")"
  upgrade
}

print_oned_errors() {
  { sed -n 's/.*\[E\]: *//p' "$HOME/oned.log" 2>/dev/null || true; } | cat - "$TMPDIR/oned.out" | tail -n 3 | paste -sd ' '
}

start_oned() {
  local deadline=$((SECONDS + 300))
  # The drivers inherit each other's pipes, so they end only with oned's process group.
  setsid /usr/local/bin/oned -f &>"$TMPDIR/oned.out" </dev/null 9>&- &
  oned=$!
  until port_open 127.0.0.1 "$TRIAL_PORT"; do
    kill -0 "$oned" 2>/dev/null || stop "oned exits with the source's database: $(print_oned_errors)"
    ((SECONDS < deadline)) || stop "oned doesn't respond with the source's database: $(print_oned_errors)"
    pause 0.2
  done
  ruby "$LIBRARY/runtime/oned.rb" 120 "127.0.0.1:$TRIAL_PORT" one.hostpool.info >/dev/null ||
    stop "oned doesn't answer oneadmin with the source's database, for the reason above."
}

remove_trial() {
  local tables
  if [[ -n ${oned:-} ]]; then
    { kill -KILL -- "-$oned" && wait "$oned"; } 2>/dev/null || true
  fi
  rm -rf "$ONE_LOCATION"
  uses_mysql || return 0
  [[ -e $TRIAL_TABLES ]] || return 0
  tables=$(tables_where "$(is_own)")
  is_opennebulas "$tables"
  drop_tables "$(is_own)"
  rm "$TRIAL_TABLES"
  if [[ -z $(print_restore_request) ]]; then
    rm -f "$HANDED_BACK"
  fi
}

# run_trial: reads the proxy variables of the oned container, for the download of the migrators, as one line of JSON
run_trial() {
  local variables
  variables=$(head -n 1 | jq -r 'to_entries[] | "export " + ("\(.key)=\(.value)" | @sh)')
  # The trial of a killed command may still run.
  exec 9>"$COPY_LOCK" >&2
  flock 9
  require_waiting
  umask 077
  make_run
  write_live_login
  write_client_config
  trap remove_trial EXIT
  create_installation
  OPENNEBULA_RESTORE_SNAPSHOT=latest fetch_set "$SET"
  refuse_newer "$SET"
  check_kind
  : >"$CURRENT"
  if uses_mysql; then
    claim_server
  fi
  restore_set
  try_database
  check_volume_belongs
  (eval "$variables" && upgrade_copy)
  start_oned
}
