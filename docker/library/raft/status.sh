# shellcheck shell=bash
# Queries the replicas' Raft status.
# shellcheck disable=SC2034

load raft/members runtime/ports

readonly SOLO=0 FOLLOWER=2 LEADER=3

# call_oned TIMEOUT_SECONDS HOST:PORT METHOD VALUE...: the preloaded library routes calls to other pods through raft/relay.rb
call_oned() {
  LD_PRELOAD=$LIBRARY/raft/address_cache.so ruby --disable=gems "$LIBRARY/runtime/oned.rb" "$@"
}

# get_raft_status HOST:PORT: prints the state, term, last log index and commit index. Fails without a response.
get_raft_status() {
  call_oned 2 "$1" one.zone.raftstatus 2>/dev/null | parse_raft_status
}

parse_raft_status() {
  local response field fields=()
  response=$(cat)
  for field in STATE TERM LOG_INDEX COMMIT; do
    [[ $response =~ \<$field\>(-?[0-9]+)\< ]] || return 1
    fields+=("${BASH_REMATCH[1]}")
  done
  echo "${fields[*]}"
}

# is_oned_responding ORDINAL
is_oned_responding() {
  get_raft_status "$(get_raft_address "$1")" >/dev/null
}

# find_leader: prints the leader's ordinal, last log index, term and commit index. Fails unless another replica is leader.
find_leader() {
  local replica state term index committed found='' highest=-1
  for replica in $(list_peers); do
    read -r state term index committed < <(get_raft_status "$(get_raft_address "$replica")") || continue
    # A leader that has lost quorum may still claim leadership.
    if ((state == LEADER && term > highest)); then
      found="$replica $index $term $committed" highest=$term
    fi
  done
  [[ -n $found ]] && echo "$found"
}

has_leader() {
  find_leader >/dev/null
}

# find_longest_log: prints the ordinal, term and commit index of the other pod with the most log records; fails if none answers
find_longest_log() {
  local replica state term index committed found='' longest=-1
  for replica in $(list_peers); do
    read -r state term index committed < <(get_raft_status "$(get_raft_address "$replica")") || continue
    if ((state != SOLO && index > longest)); then
      found="$replica $term $committed" longest=$index
    fi
  done
  [[ -n $found ]] && echo "$found"
}
