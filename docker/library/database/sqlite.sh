# shellcheck shell=bash
# Upgrades and checks the SQLite database while oned is stopped.

load database/upgrade

upgrade_sqlite() {
  local live=$HOME/one.db work=$SCRATCH/one.db
  check_sqlite_integrity "$live"
  save_dump "$live"
  copy_durably "$live" "$work"
  run_migrators --sqlite "$work"
  check_sqlite_integrity "$work"
  sync "$work"
  # SQLite would apply the previous database's journal to the new file.
  rm -f "$live"-{journal,wal,shm}
  mv -f "$work" "$live"
  sync "$HOME"
}

# reject_corrupt_sqlite: oned reports corruption only as "bootstrapping". The check is slow, so it runs only after a container restart.
reject_corrupt_sqlite() {
  local corruption file=$HOME/one.db used=/run/one/database-used
  if [[ -e $used && -s $file ]]; then
    corruption=$(sqlite3 -bail -cmd ".timeout 60000" "$file" "PRAGMA quick_check(1)" 2>&1) || true
    [[ $corruption == ok ]] ||
      stop "the database is corrupt: $(tail -n 1 <<<"$corruption"). Restore a backup with restore.force: true."
  fi
  : >"$used"
}

check_sqlite_integrity() {
  local corruption
  corruption=$(find_corruption "$1")
  if [[ -n $corruption ]]; then
    abort_upgrade "SQLite reports that $1 is corrupt: $corruption"
  fi
}

# find_corruption FILE: checkpoints the journal into the file, and prints nothing if the database is intact
find_corruption() {
  local response
  response=$(sqlite3 -bail -cmd ".timeout 60000" "$1" "PRAGMA wal_checkpoint(TRUNCATE); PRAGMA integrity_check" 2>&1) || true
  # The first line is the checkpoint's result.
  if [[ ${response#*$'\n'} != ok ]]; then
    echo "${response:-no output}" | tail -n 1
  fi
}
