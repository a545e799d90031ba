# shellcheck shell=bash
# shellcheck disable=SC2030,SC2031
# The servers of the zone, one for each pod, as oned has to know them.

load database/live federation/zone raft/members

# server_steps: steps that make the pods the servers of the zone on stdin, one per line: add ORDINAL, del ID
server_steps() {
  local each members=()
  for ((each = 0; each < REPLICAS; each++)); do
    members+=("$(member_name "$each")=$(endpoint "$each")")
  done
  ruby "$LIBRARY/raft/zone_servers.rb" "${members[@]}"
}

# stored_zone: the zone in the database of this volume
stored_zone() {
  local zone
  zone=$(own_zone) && ask_live "SELECT body FROM zone_pool WHERE oid = $zone"
}

# zone_of RUN...: ID of the zone where RUN runs commands
zone_of() {
  local id
  read -r id _ < <("$@" cat "$HOME/$ZONE_FILE" </dev/null 2>/dev/null) || id=0
  echo "$id"
}

# set_servers RUN...: adds and deletes servers at an oned that runs solo. RUN is the command that runs others beside it.
set_servers() {
  local zone steps step number
  zone=$(zone_of "$@")
  steps=$("$@" onezone show "$zone" -x </dev/null | server_steps) || return
  while read -r step number; do
    case $step in
    add) "$@" onezone server-add "$zone" --name "$(member_name "$number")" --rpc "$(endpoint "$number")" </dev/null >/dev/null ;;
    del) "$@" onezone server-del "$zone" "$number" </dev/null >/dev/null ;;
    esac
  done <<<"$steps"
}

# has_servers RUN...: true if an oned knows all of them
has_servers() {
  local zone steps
  zone=$(zone_of "$@") && steps=$("$@" onezone show "$zone" -x </dev/null | server_steps) && [[ -z $steps ]]
}
