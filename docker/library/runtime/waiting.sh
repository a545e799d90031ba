# shellcheck shell=bash

load runtime/ports

readonly WAIT_SECONDS=${OPENNEBULA_WAIT_SECONDS:-600}

# pause SECONDS: sleeps without forking, for polling loops
pause() {
  if [[ -z ${idle_fd:-} ]]; then
    exec {idle_fd}<> <(:)
  fi
  read -rt "$1" -u "$idle_fd" || true
}

# wait_for_child PID: returns a background job's exit code, whichever trapped signals arrive meanwhile
wait_for_child() {
  # A signal that interrupts `wait` just as the child exits makes Bash lose the exit code. The next `wait` then blocks.
  while kill -0 "$1" 2>/dev/null; do pause 0.1; done
  wait "$1"
}

# wait_for DESCRIPTION COMMAND...: retries until the command succeeds, and exits on timeout
wait_for() {
  local description=$1 start=$SECONDS
  shift
  "$@" && return
  say "waiting for $description"
  until "$@"; do
    ((SECONDS - start < WAIT_SECONDS)) || stop_for_now "timed out after $WAIT_SECONDS s waiting for $description."
    sleep 0.5
  done
}

# port_open HOST PORT
port_open() {
  nc -z -w 2 "$1" "$2" 2>/dev/null
}

# wait_for_auth_file NAME: also waits for a pending serveradmin rotation
wait_for_auth_file() {
  wait_for "$HOME/.one/$1, which oned writes on its first start" test -s "$HOME/.one/$1"
  wait_for "the new serveradmin password, which the oned container sets" test ! -e "$HOME/.opennebula-kubernetes/serveradmin.next"
}

is_oned_ready() {
  /usr/local/bin/healthy oned 2>/dev/null
}

wait_for_oned() {
  wait_for "oned to respond on port $ONED_PORT" port_open 127.0.0.1 "$ONED_PORT"
}
