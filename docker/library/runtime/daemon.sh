# shellcheck shell=bash
# Common part of the roles of the daemons beside oned: `daemon PORT "$@"` starts a daemon, or checks it for Kubernetes.
# A role that needs more than the defaults of `start` and `answers` defines its own.
# With several replicas, the daemon runs only beside the leader. With OPENNEBULA_ON_FAILURE=warn, it may fail: it starts again in
# its container, and so the pod goes on.

load edge/gate runtime/replicas runtime/waiting runtime/logs

# Seconds after which a daemon has run well. It is then restarted after one second.
readonly STEADY_SECONDS=${OPENNEBULA_STEADY_SECONDS:-300}
readonly LONGEST_DELAY=60
# The protocol of the daemon's gate, and its limit for requests with a known credential. Empty if only the pod reaches it.
gate=rest/64
child=

# start: replaces this process by the daemon
start() {
  start_server
}

# start_behind_gate PORT: a daemon that is paused or has crashed refuses connections, because its gate is in its process group
start_behind_gate() {
  [[ -z $gate ]] || keep_gate "$1/$gate" &
  start
}

# start_server [PROGRAM]: OpenNebula's server with the name of the role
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

# answers PORT: true if the daemon works; by default, if it answers HTTP. OpenNebula's servers log each call, so this
# one ends when its body is asked for. A server that doesn't ask gets the body after a while.
answers() (
  exec {http}<>"/dev/tcp/127.0.0.1/$1" || exit
  printf '%s\r\n' 'POST / HTTP/1.1' 'Host: localhost' 'Expect: 100-continue' 'Content-Length: 1' '' >&"$http"
  read -rt 3 answer <&"$http" || { printf 1 >&"$http" && read -rt 6 answer <&"$http"; }
  [[ $answer == HTTP/* ]]
) 2>/dev/null

# daemon PORT [check]: runs the daemon, or checks it for the command `healthy`
daemon() {
  if [[ ${2:-} == check ]]; then
    check "$1"
  elif has_members || is_restarted_here; then
    keep_running "$1"
  else
    start_behind_gate "$1"
  fi
}

# check PORT: prints the problem
check() {
  local ended=
  is_leader || return 0
  [[ ! -s $TMPDIR/ended ]] || ended="the process $(<"$TMPDIR/ended")"
  if [[ -n $ended && ! -e $TMPDIR/running ]]; then
    echo "$ROLE is down: $ended"
    return 1
  fi
  answers "$1" || { echo "$ROLE isn't responding on port $1${ended:+; $ended}" && return 1; }
  [[ -z $gate ]] || is_gate_open "$1" || { echo "the gate of $ROLE isn't listening on port $1. See the container's log" && return 1; }
}

is_restarted_here() {
  [[ ${OPENNEBULA_ON_FAILURE:-} == warn ]]
}

# keep_running PORT: the files `running` and `ended` are for `check`.
keep_running() {
  local code paused since count text delay=1 times=0
  # Each start gets its own process group, so that all of its processes end.
  set -m
  trap 'end_child; exit 0' TERM INT
  rm -f "$TMPDIR/running" "$TMPDIR/ended"
  while true; do
    until is_leader; do pause 0.3; done
    since=$SECONDS
    run_child "$1"
    if [[ -n $paused ]] || ! is_leader; then
      say "this pod is no longer the leader: the service is paused until the pod is reelected"
      continue
    fi
    is_restarted_here || exit "$code"
    ((SECONDS - since < STEADY_SECONDS)) || delay=1
    count="$((++times)) times, last"
    ((times > 1)) || count=once,
    text="exited $count at $(date -u +%Y-%m-%dT%H:%M:%SZ) with code $code: $(cause "$TMPDIR/errors")"
    echo "$text" >"$TMPDIR/ended"
    say "$text; restarting in $delay s"
    sleep "$delay" &
    wait $! || true
    delay=$((delay * 2 < LONGEST_DELAY ? delay * 2 : LONGEST_DELAY))
  done
}

# run_child PORT: until the daemon ends or the pod no longer leads; sets code and paused. The last errors are kept as the reason.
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
  while has_members && is_leader && kill -0 "$child" 2>/dev/null; do pause 0.5; done
  # The pod may be reelected while the daemon stops, which must not look like a crash.
  paused=
  is_leader || { paused=true && end_child; }
  code=0
  wait "$child" || code=$?
  rm -f "$TMPDIR/running"
  kill -KILL -- "-$child" 2>/dev/null || true
  child=
  wait "$log" || true
}

end_child() {
  local tries
  [[ -n $child ]] || return 0
  kill -TERM -- "-$child" 2>/dev/null || true
  for ((tries = 0; tries < 50; tries++)); do
    kill -0 -- "-$child" 2>/dev/null || return 0
    pause 0.1
  done
  kill -KILL -- "-$child" 2>/dev/null || true
}
