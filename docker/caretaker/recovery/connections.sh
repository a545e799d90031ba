# shellcheck shell=bash
# Kills the drivers' connections to failed hosts, in the oned container. connections.rb explains why, and creates a directory for each host.
# Its file `until` holds a deadline in microseconds.

load runtime/waiting

readonly DEAD_HOSTS=/run/one/dead

# read_ssh_destination PID: sets REPLY to the destination of an ssh process, if any
read_ssh_destination() {
  local argv index
  REPLY=
  { mapfile -d '' argv <"/proc/$1/cmdline"; } 2>/dev/null || return 0
  for ((index = 1; index < ${#argv[@]}; index++)); do
    case ${argv[index]} in
    # Options that take a value.
    -[BbcDEeFIiJLlmOopQRSWw]) ((++index)) ;;
    -*) ;;
    *)
      REPLY=${argv[index]#*@}
      return
      ;;
    esac
  done
}

kill_connections() {
  local process
  for process in $(pgrep -x 'ssh|scp' || true); do
    read_ssh_destination "$process"
    if [[ $REPLY == "$1" ]]; then
      kill -KILL "$process" 2>/dev/null || true
    fi
  done
}

# process_kill_requests: acknowledges each unexpired request in the file `ended`
process_kill_requests() {
  local deadline directory
  for directory in "$DEAD_HOSTS"/*/; do
    read -r deadline 2>/dev/null <"${directory}until" || continue
    if [[ $deadline =~ ^[0-9]+$ ]] && ((deadline > ${EPOCHREALTIME/[.,]/})); then
      kill_connections "$(basename "$directory")"
      { echo "$deadline" >"${directory}ended"; } 2>/dev/null || true
    fi
  done
}

watch_failed_hosts() {
  while true; do
    process_kill_requests
    pause 0.2
  done
}
