# shellcheck shell=bash
# Copies log records from the leader before oned starts. A leader sends them one by one, which takes tens of milliseconds
# each, and twice as long where it first has to find out which ones are missing. Once it has purged the next one, it sends
# nothing at all.

load database/live federation/zone raft/log raft/members raft/status

# Number of records in one copy, and the file with them.
readonly PART=5000 RECORDS=$TMPDIR/records

# fetch_records ORDINAL INDEX: records from this one on, of another pod's log
fetch_records() {
  run_in "$1" bash -s <<<"$(declare -f "${ASKING[@]}" records_from); records_from $2 $PART" >"$RECORDS"
}

# catch_up ORDINAL COMMITTED: writes the records in $RECORDS and all later ones of the leader to the log, and applies
# the committed ones. If this fails, oned does the rest.
catch_up() {
  local newest former=-1
  while newest=$(newest_applied) && ((newest > former)); do
    ((former < 0)) || fetch_records "$1" "$newest" || break
    ruby --disable=gems "$LIBRARY/raft/catch_up.rb" "$newest" "$2" <"$RECORDS" | run_transaction || break
    (($(wc -l <"$RECORDS") == PART)) || break
    former=$newest
  done
  rm -f "$RECORDS"
  start_with_next_record "$1"
}

# start_with_next_record ORDINAL: the leader sends this pod only what it writes from now on, so it must write something: an
# empty change. This must happen before oned starts here, or the leader would count a record as received that isn't.
start_with_next_record() {
  local address zone
  address=$(raft_address "$1")
  zone=$(own_zone)
  call_oned 3 "$address" one.zone.resetserver "$zone" "$(ordinal)" >/dev/null || return 0
  # This call appends nothing to the template of the default cluster, which can't be deleted.
  call_oned 1 "$address" one.cluster.update 0 '' 1 >/dev/null 2>&1 || true
}
