# shellcheck shell=bash
# Reads and modifies the Raft log in the table logdb.

load database/live

# get_last_record: prints the term and index
get_last_record() {
  local response
  response=$(ask_live "SELECT term, log_index FROM logdb ORDER BY log_index DESC LIMIT 1") || return 1
  echo "${response:-0 0}"
}

# "+ 0" keeps the query planner from using the index on `applied`.
readonly NEWEST_APPLIED="(SELECT log_index FROM logdb WHERE applied + 0 = 1 ORDER BY log_index DESC LIMIT 1)"

# has_skipped_record: true if a record was not applied although a later one was
has_skipped_record() {
  local exists
  exists=$(ask_live "SELECT EXISTS (SELECT 1 FROM logdb WHERE applied = '0' AND log_index < $NEWEST_APPLIED)") || return
  [[ $exists == 1 ]]
}

# get_applied_index: prints -1 if no record was applied
get_applied_index() {
  ask_live "SELECT COALESCE($NEWEST_APPLIED, -1)"
}

# list_log_tail: prints the index, term and applied flag of the last applied record and all later ones
list_log_tail() {
  ask_live "SELECT log_index, term, applied + 0 FROM logdb
    WHERE log_index >= COALESCE($NEWEST_APPLIED, 0) ORDER BY log_index"
}

# list_records INDEX COUNT: prints the index, term, federation index and encoded SQL. The CASE undoes SQLite's rounding of the "not
# federated" value.
list_records() {
  ask_live "SELECT log_index, term, CASE fed_index WHEN 18446744073709551615 THEN '18446744073709551615' ELSE fed_index END, sqlcmd
    FROM logdb WHERE log_index >= $1 ORDER BY log_index LIMIT $2"
}

# truncate_raft_log INDEX: deletes this record and all after it
truncate_raft_log() {
  ask_live "DELETE FROM logdb WHERE log_index >= $1"
}

count_unapplied() {
  ask_live "SELECT COUNT(*) FROM logdb WHERE applied = '0'"
}

# apply_log: applies pending records without a leader. Like oned, marks a record as applied even if its SQL fails, because a retried call
# may insert a row twice.
apply_log() {
  ask_live "SELECT log_index, sqlcmd FROM logdb WHERE applied = '0' ORDER BY log_index" >"$TMPDIR/log" ||
    stop "failed to read the Raft log, for the reason above."
  [[ -s $TMPDIR/log ]] || return 0
  say "applying the last $(wc -l <"$TMPDIR/log") log records"
  ruby "$LIBRARY/raft/apply_log.rb" <"$TMPDIR/log" | run_statements || true
  [[ $(count_unapplied) == 0 ]] ||
    stop "failed to apply the last log records, for the reason above."
}
