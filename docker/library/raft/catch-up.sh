# shellcheck shell=bash
# Bulk-copies log records from the leader before oned starts. oned replicates them one at a time, at tens of milliseconds each (double while
# searching for the gap), and stops if the next record was purged.

load database/live federation/zone raft/log raft/members raft/status

readonly BATCH_SIZE=5000 RECORDS=$TMPDIR/records

# fetch_records ORDINAL INDEX: downloads one batch, starting at INDEX
fetch_records() {
  run_in_replica "$1" bash -s <<<"$(declare -f "${QUERY_FUNCTIONS[@]}" list_records); list_records $2 $BATCH_SIZE" >"$RECORDS"
}

is_batch_full() {
  (($(wc -l <"$RECORDS") == BATCH_SIZE))
}

# catch_up ORDINAL COMMITTED: appends $RECORDS and the leader's later records to the log, and applies the committed ones. After a failure,
# oned replicates the rest.
catch_up() {
  local replica=$1 committed=$2 applied previous=-1
  while applied=$(get_applied_index) && ((applied > previous)); do
    # The caller has fetched the first batch.
    if ((previous >= 0)); then
      fetch_records "$replica" "$applied" || break
    fi
    ruby --disable=gems "$LIBRARY/raft/catch_up.rb" "$applied" "$committed" <"$RECORDS" | run_transaction || break
    is_batch_full || break
    previous=$applied
  done
  rm -f "$RECORDS"
  reset_replication "$replica"
}

# reset_replication ORDINAL: after a reset, the leader sends only new records, so this triggers an empty write. It must precede oned's
# start, or the leader would count a missing record as replicated.
reset_replication() {
  local address zone
  address=$(get_raft_address "$1")
  zone=$(get_zone_id)
  call_oned 3 "$address" one.zone.resetserver "$zone" "$(get_ordinal)" >/dev/null || return 0
  # A no-op update of the default cluster, which always exists.
  call_oned 1 "$address" one.cluster.update 0 '' 1 >/dev/null 2>&1 || true
}
