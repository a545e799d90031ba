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
  local replica number=0
  waiting_since=${waiting_since:-$SECONDS}
  for replica in $(list_peers); do
    ! get_raft_status "$(get_raft_address "$replica")" >/dev/null || ((++number))
  done
  ((number > REPLICAS / 2 && SECONDS - waiting_since < ELECTION_SECONDS))
}

# compare_log LOG_TAIL ORDINAL TERM: compare_log.rb lists the results
compare_log() {
  fetch_records "$2" "${1%% *}" || return 1
  { echo "$1" && echo && cut -d ' ' -f 1,2 "$RECORDS"; } | ruby --disable=gems "$LIBRARY/raft/compare_log.rb" "$3"
}

# copy_longest_log LOG_TAIL: without a leader, catches up from the longest log that extends this one. The next leader accepts no writes
# until a quorum has its whole log, and replicates slowly.
copy_longest_log() {
  local from term committed result
  read -r from term committed < <(find_longest_log) || return 0
  read -r result _ < <(compare_log "$1" "$from" "$term") || return 0
  [[ $result != same ]] || catch_up "$from" "$committed"
}

# is_consistent EPOCH: catches up with the leader, and returns true if oned may start. Without a leader, returns false only during an
# election, if there are unapplied records.
is_consistent() {
  local log_tail result='' index from='' term committed
  if has_skipped_record; then
    mark_diverged "$1" "a log record was skipped"
    return 1
  fi
  log_tail=$(list_log_tail) || stop "failed to read the Raft log, for the reason above."
  ! read -r from _ term committed < <(find_leader) || read -r result index < <(compare_log "$log_tail" "$from" "$term") || true
  case $result in
  same) ;;
  cut)
    say "truncating the log from record $index: no other replica has these records, and they were never acknowledged to a client"
    truncate_raft_log "$index" || return
    ;;
  other)
    mark_diverged "$1" "it has applied a log record that the leader doesn't have"
    return 1
    ;;
  purged)
    mark_diverged "$1" "it lacks log records that the leader has purged"
    return 1
    ;;
  *)
    if [[ $log_tail == *$'\n'* ]] && is_election_pending; then
      say_once "waiting for a leader to compare the log with"
      return 1
    fi
    [[ -n $from ]] || copy_longest_log "$log_tail"
    return 0
    ;;
  esac
  catch_up "$from" "$committed"
}
