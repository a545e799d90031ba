# shellcheck shell=bash
# An oned that hangs while it starts.

load runtime/ports runtime/waiting

# Seconds in which an oned that has given up must end by itself, and in which it starts its next driver or takes calls.
readonly LONGEST_END=20 LONGEST_STEP=120

# The driver of hooks starts first, and stays until oned ends.
hook_driver_runs() {
  pgrep -f /mads/one_hm >/dev/null
}

# newest_driver: process of the driver that has started last
newest_driver() {
  pgrep -n -f /mads/one
}

# end_hanging: until oned takes calls, kills an oned that has given up and doesn't end. That happens if a driver doesn't
# start in time: oned may then wait forever for other drivers.
end_hanging() {
  local since=$SECONDS step=$SECONDS ran='' newest='' found
  until port_open 127.0.0.1 "$ONED_PORT"; do
    found=$(newest_driver) || true
    [[ $found == "$newest" ]] || newest=$found step=$SECONDS
    if hook_driver_runs; then ran=yes since=$SECONDS; fi
    # As one of several servers, it may still vote, with its driver of hooks, and take no call.
    if [[ -n $ran ]] && ((SECONDS - since > LONGEST_END || SECONDS - step > LONGEST_STEP)); then
      say "a driver didn't start in time, and oned is hanging: restarting oned. If this persists, add CPUs to the node or reduce its load"
      pkill -KILL -x oned || true
      return
    fi
    pause 2
  done
}
