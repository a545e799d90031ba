# shellcheck shell=bash
# Compares the log on this volume with the leader's before oned starts. oned applies its own log up to the index that
# the leader calls committed, without checking whose records these are. A former leader may have a record that no other
# pod has: it would apply that record, and skip the zone's record with the same index.

load raft/catch-up raft/log raft/members raft/status runtime/replicas

# Seconds to wait while the other pods may elect a leader.
readonly ELECTION=30
asked_since=

# replace_database EPOCH REASON: marks the database on this volume, so that a copy of the leader's replaces it
replace_database() {
  say "the database on this volume has diverged from the zone's: $2"
  write_marker diverged "$1"
}

# may_elect: true if the other pods are a majority without this one, and have had too little time for an election
may_elect() {
  local each number=0
  asked_since=${asked_since:-$SECONDS}
  for each in $(others); do
    ! raft_status "$(raft_address "$each")" >/dev/null || ((++number))
  done
  ((number > REPLICAS / 2 && SECONDS - asked_since < ELECTION))
}

# compare OWN ORDINAL TERM: the open records of this volume with the leader's log; compare_log.rb lists the answers
compare() {
  fetch_records "$2" "${1%% *}" || return 1
  { echo "$1" && echo && cut -d ' ' -f 1,2 "$RECORDS"; } | ruby --disable=gems "$LIBRARY/raft/compare_log.rb" "$3"
}

# copy_longest_log OWN: without a leader, appends the records of the most up-to-date other log, if that log continues this one.
# The next leader accepts no write before a quorum has its whole log, and would send the missing records one by one.
copy_longest_log() {
  local from term committed result
  read -r from term committed < <(find_longest_log) || return 0
  read -r result _ < <(compare "$1" "$from" "$term") || return 0
  [[ $result != same ]] || catch_up "$from" "$committed"
}

# is_consistent EPOCH: true if oned may start with the database on this volume, which has caught up with the leader
# then. Without a leader it may, unless the others are electing one and there are records to compare.
is_consistent() {
  local own result='' index from='' term committed
  if has_skipped_record; then
    replace_database "$1" "a log record was skipped"
    return 1
  fi
  own=$(open_records) || stop "failed to read the Raft log, for the reason above."
  ! read -r from _ term committed < <(leader) || read -r result index < <(compare "$own" "$from" "$term") || true
  case $result in
  same) ;;
  cut)
    say "truncating the log from record $index: no other replica has these records, and they were never acknowledged to a client"
    cut_log "$index" || return
    ;;
  other)
    replace_database "$1" "it has applied a log record that the leader doesn't have"
    return 1
    ;;
  purged)
    replace_database "$1" "it lacks log records that the leader has purged"
    return 1
    ;;
  *)
    if [[ $own == *$'\n'* ]] && may_elect; then
      say_once "waiting for a leader to compare the log with"
      return 1
    fi
    [[ -n $from ]] || copy_longest_log "$own"
    return 0
    ;;
  esac
  catch_up "$from" "$committed"
}
