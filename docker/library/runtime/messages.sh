# shellcheck shell=bash
# Logging and fatal errors.

# Makes `set -e` apply inside $(...).
shopt -s inherit_errexit

say() {
  echo "$ROLE: $*" >&2
}

# say_once TEXT: suppresses consecutive duplicates
last_message=
say_once() {
  if [[ $last_message != "$1" ]]; then
    say "$1"
  fi
  last_message=$1
}

# cause LOG: prints a one-line summary of the error
cause() {
  ruby --disable=gems "$LIBRARY/runtime/cause.rb" "$1"
}

# exit_with CODE TEXT...: also sets the container's termination message
exit_with() {
  local code=$1
  shift
  say "$*"
  if [[ -w /dev/termination-log ]]; then
    echo "$ROLE: $*" >/dev/termination-log
  fi
  exit "$code"
}

# stop TEXT...: exits with a permanent error, so the start Job doesn't wait for a retry
stop() {
  exit_with 1 "$@"
}

# stop_for_now TEXT...: exits with a temporary error (EX_TEMPFAIL)
stop_for_now() {
  exit_with 75 "$@"
}
