# shellcheck shell=bash
# Runs and probes the daemons other than oned. A role calls `daemon PORT "$@"`, and may override `start` and `is_healthy`. With multiple
# replicas, a daemon runs only in the leader's pod. With OPENNEBULA_ON_FAILURE=warn, a failed daemon restarts inside its container, without
# affecting the pod.

load edge/gate runtime/replicas runtime/waiting runtime/logs

# Uptime after which the restart backoff resets.
readonly STEADY_SECONDS=${OPENNEBULA_STEADY_SECONDS:-300}
readonly MAX_DELAY_SECONDS=60
# The protocol of the daemon's gate, and its limit for requests with a known credential. Empty if only the pod reaches it.
gate=rest/64
child=

# start: must exec the daemon
start() {
  start_server
}

# start_behind_gate PORT: a daemon that is paused or has crashed refuses connections, because its gate is in its process group
start_behind_gate() {
  [[ -z $gate ]] || supervise_gate "$1/$gate" &
  start
}

# start_server [PROGRAM]: defaults to the OpenNebula server named after the role
# shellcheck disable=SC2120
start_server() {
  [[ -e /usr/lib/one/$ROLE/$ROLE-server.rb ]] ||
    stop "the image doesn't include the package for this service. Build the image with --build-arg OPENNEBULA_ROLES=$ROLE."
  log_to_output "$ROLE.log"
  wait_for_auth_file "${ROLE}_auth"
  # In development, Sinatra refuses every host name but localhost.
  export APP_ENV=production
  # Puma's 5 threads could all wait for logins.
  export PUMA_MAX_THREADS=$UNKNOWN_REQUESTS
  exec /usr/bin/ruby "${1:-/usr/lib/one/$ROLE/$ROLE-server.rb}"
}

# is_healthy PORT: OpenNebula's servers log every request, so this probe disconnects at "100 Continue". It sends the body only if that
# response doesn't come.
is_healthy() (
  exec {http}<>"/dev/tcp/127.0.0.1/$1" || exit
  printf '%s\r\n' 'POST / HTTP/1.1' 'Host: localhost' 'Expect: 100-continue' 'Content-Length: 1' '' >&"$http"
  read -rt 3 response <&"$http" || { printf 1 >&"$http" && read -rt 6 response <&"$http"; }
  [[ $response == HTTP/* ]]
) 2>/dev/null

# daemon PORT [check]: `healthy` finds the daemon roles by searching for this call
daemon() {
  if [[ ${2:-} == check ]]; then
    check_daemon "$1"
  elif has_replicas || restarts_in_container; then
    supervise_daemon "$1"
  else
    start_behind_gate "$1"
  fi
}

# check_daemon PORT: prints the problem
check_daemon() {
  local ended=
  is_leader || return 0
  if [[ -s $TMPDIR/ended ]]; then
    ended="the process $(<"$TMPDIR/ended")"
  fi
  if [[ -n $ended && ! -e $TMPDIR/running ]]; then
    echo "$ROLE is down: $ended"
    return 1
  fi
  if ! is_healthy "$1"; then
    echo "$ROLE isn't responding on port $1${ended:+; $ended}"
    return 1
  fi
  if [[ -n $gate ]] && ! is_gate_open "$1"; then
    echo "the gate of $ROLE isn't listening on port $1. See the container's log"
    return 1
  fi
}

restarts_in_container() {
  [[ ${OPENNEBULA_ON_FAILURE:-} == warn ]]
}

# supervise_daemon PORT: writes the files `running` and `ended` for check_daemon
supervise_daemon() {
  local code paused since count text delay=1 times=0
  # Each run gets its own process group, so that all its processes can be killed.
  set -m
  trap 'stop_child; exit 0' TERM INT
  rm -f "$TMPDIR/running" "$TMPDIR/ended"
  while true; do
    until is_leader; do pause 0.3; done
    since=$SECONDS
    run_child "$1"
    if [[ -n $paused ]] || ! is_leader; then
      say "this pod is no longer the leader: the service is paused until the pod is reelected"
      continue
    fi
    restarts_in_container || exit "$code"
    if ((SECONDS - since >= STEADY_SECONDS)); then
      delay=1
    fi
    count="$((++times)) times, last"
    if ((times <= 1)); then
      count=once,
    fi
    text="exited $count at $(date -u +%Y-%m-%dT%H:%M:%SZ) with code $code: $(cause "$TMPDIR/errors")"
    echo "$text" >"$TMPDIR/ended"
    say "$text; restarting in $delay s"
    sleep "$delay" &
    wait $! || true
    delay=$((delay * 2 < MAX_DELAY_SECONDS ? delay * 2 : MAX_DELAY_SECONDS))
  done
}

# run_child PORT: runs until the daemon exits or the pod loses leadership. Sets `code` and `paused`, and saves the end of stderr.
run_child() {
  local errors log
  exec {errors}> >(
    tee >(tail -n 100 >"$TMPDIR/errors") >&2
    wait
  )
  log=$!
  start_behind_gate "$1" 2>&"$errors" {errors}>&- &
  child=$!
  exec {errors}>&-
  : >"$TMPDIR/running"
  while has_replicas && is_leader && kill -0 "$child" 2>/dev/null; do pause 0.5; done
  # The pod may be reelected while the daemon stops, which must not look like a crash.
  paused=
  if ! is_leader; then
    paused=true
    stop_child
  fi
  code=0
  wait "$child" || code=$?
  rm -f "$TMPDIR/running"
  kill -KILL -- "-$child" 2>/dev/null || true
  child=
  wait "$log" || true
}

stop_child() {
  local tries
  [[ -n $child ]] || return 0
  kill -TERM -- "-$child" 2>/dev/null || true
  for ((tries = 0; tries < 50; tries++)); do
    kill -0 -- "-$child" 2>/dev/null || return 0
    pause 0.1
  done
  kill -KILL -- "-$child" 2>/dev/null || true
}
