# shellcheck shell=bash
# Upgrades the database to this image's schema by running onedb on a copy. A failure leaves the live database unchanged, and the next start
# retries.

load database/sqlite database/migrators database/schema database/server

readonly SCRATCH=$HOME/upgrade DUMPS=$HOME/backups

# clear_upgrade: cleans up after an interrupted upgrade. Without local traces of one, staging databases belong to another front-end that
# shares the database by mistake.
clear_upgrade() {
  [[ -e $SCRATCH || -e $UPGRADE_MARKER ]] || return 0
  rm -rf "${SCRATCH:?}"/*
  if uses_mysql; then
    restore_dump
    drop_staging_databases
  fi
  rm -rf "$SCRATCH"
}

# upgrade: requires that `schema` has printed "old". Keeps one dump per pair of versions.
upgrade() {
  local kind=db
  if uses_mysql; then
    kind=sql
  fi
  read -r FROM TO < <(get_upgrade_versions)
  [[ $FROM =~ ^[0-9.]+$ && $TO =~ ^[0-9.]+$ ]] ||
    stop "\`onedb version\` didn't report the current and required database versions: $(cause "$TMPDIR/onedb.log")"
  say "the database is of OpenNebula $FROM, and this image's is $TO: upgrading it"
  fetch_migrators ||
    stop "the database is from OpenNebula $FROM, and downloading the migrators for $TO from the OpenNebula repository failed ($(get_apt_cause "$TMPDIR/apt.log")). The database is as it was. Allow egress from the pod to the repository, set packageLogin if it requires a login, or build a custom image (image.build), which includes the migrators."
  DUMP=$DUMPS/before-upgrade-$FROM-to-$TO.$kind
  (umask 077 && mkdir -p "$SCRATCH" "$DUMPS")
  if uses_mysql; then
    upgrade_server
  else
    upgrade_sqlite
  fi
  rm -rf "$SCRATCH"
  say "the database is upgraded from $FROM to $TO; the previous version is saved in $DUMP"
}

# abort_upgrade REASON: rolls back and exits
abort_upgrade() {
  local reason=$1 hint=
  if [[ $reason =~ 'No space left'|'is full' ]]; then
    hint=" The data volume is full. Increase storage.size."
  fi
  clear_upgrade || true
  stop "the upgrade of the database from $FROM to $TO failed: ${reason%.}. The database is as it was.$hint Set version back to $FROM, or fix the cause and let the pod restart."
}

# run_migrators OPTION...: runs `onedb upgrade` and `onedb fsck` with these options
run_migrators() {
  local code=0
  run_onedb upgrade -v --no-backup "$@" </dev/null 2>&1 | tee "$TMPDIR/upgrade.log" >&2 || code=$?
  ((code == 0)) || abort_upgrade "onedb upgrade: $(get_onedb_cause "$TMPDIR/upgrade.log" "$code")"
  [[ $(schema "$@") == current ]] || abort_upgrade "onedb upgrade succeeded, but onedb version reports: $(cause "$TMPDIR/onedb.log")"
  # By default, fsck would make a dump of the copy.
  run_onedb fsck --force --backup /dev/null "$@" </dev/null 2>&1 | tee "$TMPDIR/upgrade.log" >&2 || code=$?
  case $code in
  0) ;;
  1) say "onedb fsck repaired the errors listed above in the upgraded database" ;;
  *) abort_upgrade "onedb fsck: $(get_onedb_cause "$TMPDIR/upgrade.log" "$code")" ;;
  esac
}

# get_onedb_cause LOG CODE: the error precedes a backtrace or follows "ERROR:". Skips the indented source excerpt that newer Ruby versions
# print.
get_onedb_cause() {
  local found
  if (($2 > 128 && $2 != 255)); then
    echo "killed by signal $(($2 - 128)), possibly out of memory"
    return
  fi
  found=$(awk '/^[^ ]+:[0-9]+:in / { print last; exit } /^ERROR:/ { inside = 1 } inside && !NF { exit }
    inside { printf "%s ", $0 } /^[^[:space:]]/ { last = $0 }' "$1" | sed 's/^ERROR: //; s/ *$//')
  if [[ -z $found ]]; then
    found=$(cause "$1")
  fi
  echo "${found:0:300}"
}

# save_dump FILE: also keeps an earlier dump that differs
save_dump() {
  if cmp -s "$1" "$DUMP"; then
    say "$DUMP is already a copy of the current database"
    return
  fi
  if [[ -e $DUMP ]]; then
    mv -f "$DUMP" "${DUMP%.*}-$(date -u -r "$DUMP" +%Y%m%dT%H%M%SZ).${DUMP##*.}"
  fi
  copy_durably "$1" "$DUMP.new"
  mv -f "$DUMP.new" "$DUMP"
  say "copied the current database to $DUMP"
}

# copy_durably FROM TO: removes a partial copy
copy_durably() {
  if ! { cp --preserve=mode,timestamps "$1" "$2" && sync "$2"; } 2>"$TMPDIR/upgrade.log"; then
    rm -f "$2"
    abort_upgrade "$(cause "$TMPDIR/upgrade.log")"
  fi
}
