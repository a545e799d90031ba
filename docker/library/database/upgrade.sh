# shellcheck shell=bash
# Upgrades the database to this image's schema, with onedb on a copy, which then replaces the live one. After a failure the live
# one is as it was, and the next start begins again.

load database/file database/migrators database/schema database/server

readonly SCRATCH=$HOME/upgrade DUMPS=$HOME/backups

# clear_upgrade: removes what an upgrade that was interrupted has left. Without any trace of one here, copies on the server are those of another
# front-end that has the same database by mistake, and upgrades it.
clear_upgrade() {
  [[ -e $SCRATCH || -e $CHANGING ]] || return 0
  rm -rf "${SCRATCH:?}"/*
  if uses_mysql; then
    restore_dump
    drop_copies
  fi
  rm -rf "$SCRATCH"
}

# upgrade: after `schema` has said "old". One dump is kept for each step from version to version.
upgrade() {
  local kind=db
  ! uses_mysql || kind=sql
  read -r FROM TO < <(version_step)
  [[ $FROM =~ ^[0-9.]+$ && $TO =~ ^[0-9.]+$ ]] ||
    stop "\`onedb version\` didn't report the current and required database versions: $(cause "$TMPDIR/onedb.log")"
  say "the database is of OpenNebula $FROM, and this image's is $TO: upgrading it"
  fetch_migrators ||
    stop "the database is from OpenNebula $FROM, and downloading the migrators for $TO from the OpenNebula repository failed ($(apt_cause "$TMPDIR/apt.log")). The database is as it was. Allow egress from the pod to the repository, set packageLogin if it requires a login, or build a custom image (image.build), which includes the migrators."
  DUMP=$DUMPS/before-upgrade-$FROM-to-$TO.$kind
  (umask 077 && mkdir -p "$SCRATCH" "$DUMPS")
  if uses_mysql; then upgrade_server; else upgrade_file; fi
  rm -rf "$SCRATCH"
  say "the database is upgraded from $FROM to $TO; the previous version is saved in $DUMP"
}

# abandon REASON: with the database as it was
abandon() {
  local reason=$1 hint=
  [[ ! $reason =~ 'No space left'|'is full' ]] || hint=" The data volume is full. Increase storage.size."
  clear_upgrade || true
  stop "the upgrade of the database from $FROM to $TO failed: ${reason%.}. The database is as it was.$hint Set version back to $FROM, or fix the cause and let the pod restart."
}

# migrate OPTION...: upgrades and checks the database that onedb's options name
migrate() {
  local code=0
  run_onedb upgrade -v --no-backup "$@" </dev/null 2>&1 | tee "$TMPDIR/upgrade.log" >&2 || code=$?
  ((code == 0)) || abandon "onedb upgrade: $(onedb_cause "$TMPDIR/upgrade.log" "$code")"
  [[ $(schema "$@") == current ]] || abandon "onedb upgrade succeeded, but onedb version reports: $(cause "$TMPDIR/onedb.log")"
  # By default, fsck would make a dump of the copy.
  run_onedb fsck --force --backup /dev/null "$@" </dev/null 2>&1 | tee "$TMPDIR/upgrade.log" >&2 || code=$?
  case $code in
  0) ;;
  1) say "onedb fsck repaired the errors listed above in the upgraded database" ;;
  *) abandon "onedb fsck: $(onedb_cause "$TMPDIR/upgrade.log" "$code")" ;;
  esac
}

# onedb_cause LOG CODE: the cause is above a trace, or after "ERROR:". Newer Rubies quote the line of the code below it, indented.
onedb_cause() {
  local found
  (($2 <= 128 || $2 == 255)) || { echo "killed by signal $(($2 - 128)), possibly out of memory" && return; }
  found=$(awk '/^[^ ]+:[0-9]+:in / { print last; exit } /^ERROR:/ { inside = 1 } inside && !NF { exit }
    inside { printf "%s ", $0 } /^[^[:space:]]/ { last = $0 }' "$1" | sed 's/^ERROR: //; s/ *$//')
  [[ -n $found ]] || found=$(cause "$1")
  echo "${found:0:300}"
}

# keep FILE: as the dump of this step. A former one is kept too if the database has changed since.
keep() {
  if cmp -s "$1" "$DUMP"; then
    say "$DUMP is already a copy of the current database"
    return
  fi
  [[ ! -e $DUMP ]] || mv -f "$DUMP" "${DUMP%.*}-$(date -u -r "$DUMP" +%Y%m%dT%H%M%SZ).${DUMP##*.}"
  copy "$1" "$DUMP.new"
  mv -f "$DUMP.new" "$DUMP"
  say "copied the current database to $DUMP"
}

# copy FROM TO: complete, or not at all
copy() {
  if ! { cp --preserve=mode,timestamps "$1" "$2" && sync "$2"; } 2>"$TMPDIR/upgrade.log"; then
    rm -f "$2"
    abandon "$(cause "$TMPDIR/upgrade.log")"
  fi
}
