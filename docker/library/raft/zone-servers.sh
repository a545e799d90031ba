# shellcheck shell=bash
# shellcheck disable=SC2030,SC2031
# Keeps the zone's server list in sync with the replicas.

load database/live federation/zone raft/members

# plan_server_changes: reads the zone's XML from stdin, and prints "add ORDINAL" and "del ID" lines
plan_server_changes() {
  local replica members=()
  for ((replica = 0; replica < REPLICAS; replica++)); do
    members+=("$(get_replica_name "$replica")=$(get_raft_endpoint "$replica")")
  done
  ruby "$LIBRARY/raft/zone_servers.rb" "${members[@]}"
}

read_stored_zone() {
  local zone
  zone=$(get_zone_id) || return
  ask_live "SELECT body FROM zone_pool WHERE oid = $zone"
}

# read_zone_id RUNNER...: RUNNER is a prefix that runs a command in the target pod
read_zone_id() {
  local id
  read -r id _ < <("$@" cat "$HOME/$ZONE_FILE" </dev/null 2>/dev/null) || id=0
  echo "$id"
}

# set_servers RUNNER...: requires an oned in solo mode
set_servers() {
  local zone steps step number
  zone=$(read_zone_id "$@")
  steps=$("$@" onezone show "$zone" -x </dev/null | plan_server_changes) || return
  while read -r step number; do
    case $step in
    add) "$@" onezone server-add "$zone" --name "$(get_replica_name "$number")" --rpc "$(get_raft_endpoint "$number")" </dev/null >/dev/null ;;
    del) "$@" onezone server-del "$zone" "$number" </dev/null >/dev/null ;;
    esac
  done <<<"$steps"
}

# has_servers RUNNER...: true if the server list is up to date
has_servers() {
  local zone steps
  zone=$(read_zone_id "$@") || return
  steps=$("$@" onezone show "$zone" -x </dev/null | plan_server_changes) || return
  [[ -z $steps ]]
}
