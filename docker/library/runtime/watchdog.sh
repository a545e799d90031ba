# shellcheck shell=bash
# Detects an oned that hangs during startup.

load runtime/ports runtime/waiting

# Time limits for oned to exit after a failed start, and to start its next driver or open its port.
readonly EXIT_TIMEOUT_SECONDS=20 STEP_TIMEOUT_SECONDS=120

# The hook driver starts first, and runs until oned shuts down.
is_hook_driver_running() {
  pgrep -f /mads/one_hm >/dev/null
}

get_newest_driver_pid() {
  pgrep -n -f /mads/one
}

# kill_hung_oned: watches until oned opens its port. After one driver times out, oned may wait forever for the others.
kill_hung_oned() {
  local since=$SECONDS step=$SECONDS ran='' newest='' found
  until port_open 127.0.0.1 "$ONED_PORT"; do
    found=$(get_newest_driver_pid) || true
    if [[ $found != "$newest" ]]; then
      newest=$found step=$SECONDS
    fi
    if is_hook_driver_running; then
      ran=yes since=$SECONDS
    fi
    # A hung replica may keep its hook driver and still vote, without serving API calls.
    if [[ -n $ran ]] && ((SECONDS - since > EXIT_TIMEOUT_SECONDS || SECONDS - step > STEP_TIMEOUT_SECONDS)); then
      say "a driver didn't start in time, and oned is hanging: restarting oned. If this persists, add CPUs to the node or reduce its load"
      pkill -KILL -x oned || true
      return
    fi
    pause 2
  done
}
