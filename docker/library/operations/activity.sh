# shellcheck shell=bash
# Reads the drivers' lists of actions, which activity.rb describes.

readonly ACTIONS=/run/one/actions
# shellcheck disable=SC2034
readonly DRAIN_MARKER=/run/one/public/draining
# Seconds in which oned passes an operation from one driver to the next.
readonly QUIET_SECONDS=3

# is_driver_alive FILE: the file's extension is the driver's PID
is_driver_alive() {
  [[ -e /proc/${1##*.} ]]
}

# has_actions: true if a driver is working. Starts no process.
has_actions() {
  local file
  for file in "$ACTIONS"/*; do
    if [[ -s $file ]] && is_driver_alive "$file"; then
      return 0
    fi
  done
  return 1
}

# is_busy: true if a driver is working, or an operation may be between two drivers
is_busy() {
  has_actions || [[ -n $(find "$ACTIONS" -type f -newermt "-$QUIET_SECONDS seconds" 2>/dev/null) ]]
}

list_actions() {
  local file
  for file in "$ACTIONS"/*; do
    if is_driver_alive "$file"; then
      cat "$file" 2>/dev/null || true
    fi
  done
}
