# shellcheck shell=bash

load runtime/ports

readonly WAIT_SECONDS=${OPENNEBULA_WAIT_SECONDS:-600}

# pause SECONDS: like sleep, but without a process, for loops that run all the time
pause() {
  [[ -n ${nothing:-} ]] || exec {nothing}<> <(:)
  read -rt "$1" -u "$nothing" || true
}

# wait_for WHAT COMMAND...: until the command succeeds; WHAT names the missing thing, and who makes it
wait_for() {
  local what=$1 start=$SECONDS
  shift
  "$@" && return
  say "waiting for $what"
  until "$@"; do
    ((SECONDS - start < WAIT_SECONDS)) || stop_for_now "timed out after $WAIT_SECONDS s waiting for $what."
    sleep 0.5
  done
}

# port_open HOST PORT
port_open() {
  nc -z -w 2 "$1" "$2" 2>/dev/null
}

# wait_for_auth_file NAME: the login of a daemon, which changes before oned starts if serveradmin gets another password
wait_for_auth_file() {
  wait_for "$HOME/.one/$1, which oned writes on its first start" test -s "$HOME/.one/$1"
  wait_for "the new serveradmin password, which the oned container sets" test ! -e "$HOME/.opennebula-kubernetes/serveradmin.next"
}

oned_answers() {
  /usr/local/bin/healthy oned 2>/dev/null
}

wait_for_oned() {
  wait_for "oned to respond on port $ONED_PORT" port_open 127.0.0.1 "$ONED_PORT"
}
