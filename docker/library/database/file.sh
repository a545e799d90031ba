# shellcheck shell=bash
# The upgrade of SQLite's file, while no oned runs.

load database/upgrade

upgrade_file() {
  local live=$HOME/one.db work=$SCRATCH/one.db
  check_file "$live"
  keep "$live"
  copy "$live" "$work"
  migrate --sqlite "$work"
  check_file "$work"
  sync "$work"
  # SQLite would apply a journal of the former file to the new one.
  rm -f "$live"-{journal,wal,shm}
  mv -f "$work" "$live"
  sync "$HOME"
}

# refuse_damaged: of a damaged database, oned only says that it is bootstrapping. The check takes its time, so it is left out of a
# pod's first start.
refuse_damaged() {
  local damage file=$HOME/one.db used=/run/one/database-used
  if [[ -e $used && -s $file ]]; then
    damage=$(sqlite3 -bail -cmd ".timeout 60000" "$file" "PRAGMA quick_check(1)" 2>&1) || true
    [[ $damage == ok ]] ||
      stop "the database is corrupt: $(tail -n 1 <<<"$damage"). Restore a backup with restore.force: true."
  fi
  : >"$used"
}

check_file() {
  local damage
  damage=$(damage_of "$1")
  [[ -z $damage ]] || abandon "SQLite reports that $1 is corrupt: $damage"
}

# damage_of FILE: nothing if the database is whole. Then all of it is in this file, and nothing in a journal.
damage_of() {
  local answer
  answer=$(sqlite3 -bail -cmd ".timeout 60000" "$1" "PRAGMA wal_checkpoint(TRUNCATE); PRAGMA integrity_check" 2>&1) || true
  # The first line is the checkpoint's.
  [[ ${answer#*$'\n'} == ok ]] || { echo "${answer:-no output}" | tail -n 1; }
}
