# shellcheck shell=bash
# Compares the local log with the leader's before oned starts. oned applies its local records up to the leader's commit index without
# verifying them, so a former leader could apply an unreplicated record instead of the committed one.

load raft/catch-up raft/log raft/members raft/status runtime/replicas

readonly ELECTION_SECONDS=30
waiting_since=

# mark_diverged EPOCH REASON: the leader's database will replace the local one
mark_diverged() {
  say "the database on this volume has diverged from the zone's: $2"
  write_marker diverged "$1"
}

# is_election_pending: true if the other replicas form a quorum, and the wait for an election hasn't expired
is_election_pending() {
  local replica responding=0
  waiting_since=${waiting_since:-$SECONDS}
  for replica in $(list_peers); do
    if is_oned_responding "$replica"; then
      ((++responding))
    fi
  done
  ((responding > REPLICAS / 2 && SECONDS - waiting_since < ELECTION_SECONDS))
}

# has_unapplied_records LOG_TAIL: the tail's first line is the last applied record
has_unapplied_records() {
  [[ $1 == *$'\n'* ]]
}

# may_start_unverified LOG_TAIL: false while a leader is expected that can verify the unapplied records
may_start_unverified() {
  if has_unapplied_records "$1" && is_election_pending; then
    say_once "waiting for a leader to compare the log with"
    return 1
  fi
}

# compare_log LOG_TAIL ORDINAL TERM: prints one of the verdicts that compare_log.rb lists
compare_log() {
  local log_tail=$1 replica=$2 term=$3
  local first_index=${log_tail%% *}
  fetch_records "$replica" "$first_index" || return 1
  {
    printf '%s\n\n' "$log_tail"
    cut -d ' ' -f 1,2 "$RECORDS"
  } | ruby --disable=gems "$LIBRARY/raft/compare_log.rb" "$term"
}

# copy_longest_log LOG_TAIL: without a leader, catches up from the longest log that extends this one. The next leader accepts no writes
# until a quorum has its whole log, and replicates slowly.
copy_longest_log() {
  local log_tail=$1 replica term committed verdict
  read -r replica term committed < <(find_longest_log) || return 0
  read -r verdict _ < <(compare_log "$log_tail" "$replica" "$term") || return 0
  if [[ $verdict == same ]]; then
    catch_up "$replica" "$committed"
  fi
}

# is_consistent EPOCH: catches up with the leader, and returns true if oned may start. Without a leader, returns false only during an
# election, if there are unapplied records.
is_consistent() {
  local epoch=$1 log_tail leader term committed verdict index
  if has_skipped_record; then
    mark_diverged "$epoch" "a log record was skipped"
    return 1
  fi
  log_tail=$(list_log_tail) || stop "failed to read the Raft log, for the reason above."

  if ! read -r leader _ term committed < <(find_leader); then
    may_start_unverified "$log_tail" || return 1
    copy_longest_log "$log_tail"
    return 0
  fi

  read -r verdict index < <(compare_log "$log_tail" "$leader" "$term") || verdict=unknown
  case $verdict in
  same)
    catch_up "$leader" "$committed"
    ;;
  cut)
    say "truncating the log from record $index: no other replica has these records, and they were never acknowledged to a client"
    truncate_raft_log "$index" || return
    catch_up "$leader" "$committed"
    ;;
  other)
    mark_diverged "$epoch" "it has applied a log record that the leader doesn't have"
    return 1
    ;;
  purged)
    mark_diverged "$epoch" "it lacks log records that the leader has purged"
    return 1
    ;;
  *)
    # The comparison failed, or this log has a later term than the leader.
    may_start_unverified "$log_tail"
    ;;
  esac
}
