# shellcheck shell=bash
# The table logdb: Raft's log, which each oned applies to its own database.

load database/live

# last_record: term and index of the newest record
last_record() {
  local answer
  answer=$(ask_live "SELECT term, log_index FROM logdb ORDER BY log_index DESC LIMIT 1") || return 1
  echo "${answer:-0 0}"
}

# The newest record that was applied. The sum keeps databases from searching the index of that column.
readonly NEWEST_APPLIED="(SELECT log_index FROM logdb WHERE applied + 0 = 1 ORDER BY log_index DESC LIMIT 1)"

# has_skipped_record: true if a record was not applied although a later one was
has_skipped_record() {
  local answer
  answer=$(ask_live "SELECT EXISTS (SELECT 1 FROM logdb WHERE applied = '0' AND log_index < $NEWEST_APPLIED)") && [[ $answer == 1 ]]
}

# newest_applied: index of the newest record that was applied, or -1
newest_applied() {
  ask_live "SELECT COALESCE($NEWEST_APPLIED, -1)"
}

# open_records: the newest record that was applied and all after it: index, term, and 1 if it was applied, else 0
open_records() {
  ask_live "SELECT log_index, term, applied + 0 FROM logdb
    WHERE log_index >= COALESCE($NEWEST_APPLIED, 0) ORDER BY log_index"
}

# records_from INDEX NUMBER: so many records from this one on: index, term, index in the federation, and SQL as oned stores
# it. SQLite returns the number that means "no federation" in a rounded form.
records_from() {
  ask_live "SELECT log_index, term, CASE fed_index WHEN 18446744073709551615 THEN '18446744073709551615' ELSE fed_index END, sqlcmd
    FROM logdb WHERE log_index >= $1 ORDER BY log_index LIMIT $2"
}

# repair_federation_indexes: lets oned purge the records that an older image's leader sent with the federation index 1 (see
# sqlite/changes.c). The first one may really have it. Batches keep SQLite's journal small.
repair_federation_indexes() {
  local first changed=1
  ! on_server || return 0
  first=$(ask_live "SELECT COALESCE(MIN(log_index), 0) FROM logdb WHERE fed_index = 1") || return
  while ((changed > 0)); do
    changed=$(ask_live "UPDATE logdb SET fed_index = 18446744073709551615
      WHERE rowid IN (SELECT rowid FROM logdb WHERE fed_index = 1 AND log_index <> $first LIMIT 10000); SELECT changes()") || return
  done
}

# cut_log INDEX: deletes this record and all after it
cut_log() {
  ask_live "DELETE FROM logdb WHERE log_index >= $1"
}

unapplied() {
  ask_live "SELECT COUNT(*) FROM logdb WHERE applied = '0'"
}

# apply_log: applies the last records without a leader. Like oned, it marks a record as applied even if the database refuses
# its statement: a call that was repeated may have written the same row twice.
apply_log() {
  ask_live "SELECT log_index, sqlcmd FROM logdb WHERE applied = '0' ORDER BY log_index" >"$TMPDIR/log" ||
    stop "failed to read the Raft log, for the reason above."
  [[ -s $TMPDIR/log ]] || return 0
  say "applying the last $(wc -l <"$TMPDIR/log") log records"
  ruby "$LIBRARY/raft/apply_log.rb" <"$TMPDIR/log" | run_statements || true
  [[ $(unapplied) == 0 ]] ||
    stop "failed to apply the last log records, for the reason above."
}
