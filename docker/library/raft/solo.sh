# shellcheck shell=bash
# Runs oned briefly in solo mode, to set the zone's servers or bootstrap the database. Without a gate, only this pod can reach it.

load raft/status runtime/ports runtime/supervisor runtime/waiting

readonly CONFIGURATION=/etc/one/oned.conf

print_solo_configuration() {
  sed -E -e 's/^([[:space:]]*SERVER_ID[[:space:]]*=[[:space:]]*)"?-?[0-9]+"?/\1-1/' \
    -e "s/^([[:space:]]*MODE[[:space:]]*=[[:space:]]*)\"${without_mode:-none}\"/\1\"STANDALONE\"/" "$CONFIGURATION.member"
}

is_solo_ready() {
  local state
  if ! kill -0 "$solo" 2>/dev/null; then
    # The exit code tells whether another start may succeed.
    wait "$solo" || exit
    stop_for_now "oned was stopped in solo mode."
  fi
  # Starting Ruby twice a second would starve oned's drivers, which have the lowest priority and 10 s to start.
  port_open 127.0.0.1 "$ONED_PORT" || return 1
  read -r state _ < <(get_raft_status "127.0.0.1:$ONED_PORT") || return
  # shellcheck disable=SC2153
  ((state == SOLO))
}

run_with_solo_oned() {
  local solo
  if [[ ! -e $CONFIGURATION.member ]]; then
    cp -p "$CONFIGURATION" "$CONFIGURATION.member"
  fi
  print_solo_configuration >"$CONFIGURATION"
  PATH=/usr/lib/one/sh/override:$PATH supervise_oned /usr/local/bin/oned -f &
  solo=$!
  wait_for "oned to respond in solo mode" is_solo_ready
  "$@" || stop "failed to set the zone's servers, for the reason above."
  kill -TERM "$solo"
  wait "$solo" || true
  rm -f /run/lock/one/one
  restore_configuration
}

# restore_configuration: also cleans up after an interrupted start
restore_configuration() {
  if [[ -e $CONFIGURATION.member ]]; then
    mv -f "$CONFIGURATION.member" "$CONFIGURATION"
  fi
}
