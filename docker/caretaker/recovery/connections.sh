# shellcheck shell=bash
# Ends connections of OpenNebula's drivers to dead hosts, in the container of oned. connections.rb says why, and gives the orders:
# for each host a folder with the file `until`, a time in microseconds.

load runtime/waiting

readonly DEAD_HOSTS=/run/one/dead

# host_of PID: sets REPLY to the host of an ssh, or to nothing
host_of() {
  local words index
  REPLY=
  { mapfile -d '' words <"/proc/$1/cmdline"; } 2>/dev/null || return 0
  for ((index = 1; index < ${#words[@]}; index++)); do
    case ${words[index]} in
    # Options with a value of their own.
    -[BbcDEeFIiJLlmOopQRSWw]) ((++index)) ;;
    -*) ;;
    *)
      REPLY=${words[index]#*@}
      return
      ;;
    esac
  done
}

# end_connections HOST
end_connections() {
  local process
  for process in $(pgrep -x 'ssh|scp' || true); do
    host_of "$process"
    [[ $REPLY != "$1" ]] || kill -KILL "$process" 2>/dev/null || true
  done
}

# end_ordered: ends what is ordered now, and says so in the file `ended`
end_ordered() {
  local order folder
  for folder in "$DEAD_HOSTS"/*/; do
    read -r order 2>/dev/null <"${folder}until" || continue
    if [[ $order =~ ^[0-9]+$ ]] && ((order > ${EPOCHREALTIME/[.,]/})); then
      end_connections "$(basename "$folder")"
      { echo "$order" >"${folder}ended"; } 2>/dev/null || true
    fi
  done
}

# refuse_dead_hosts: as long as oned runs
refuse_dead_hosts() {
  while true; do
    end_ordered
    pause 0.2
  done
}
