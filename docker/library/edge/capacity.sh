# shellcheck shell=bash
# Divides oned's connections between the gate and the pod. A user's MAX_CONN is the number of calls of logged-in clients.

readonly DEFAULT_CALLS=100
# For the gate's other lanes, the logins of login/limit.rb, and the pod's probes, drivers, replication and commands.
readonly RESERVED_CONNECTIONS=300
readonly MAX_CONN_LINE='^\s*MAX_CONN\s*=\s*"?0*([0-9]{1,9})\b.*'

# read_max_conn ONED_CONF: prints nothing if the file doesn't set it
read_max_conn() {
  sed -En "s/$MAX_CONN_LINE/\1/Ip" "$1" | tail -n 1
}

# reserve_connections ONED_CONF: adds the reserve to the file's MAX_CONN
reserve_connections() {
  local calls
  calls=$(read_max_conn "$1")
  sed -Ei "/$MAX_CONN_LINE/Id" "$1"
  printf '\nMAX_CONN = %s\n' $((${calls:-$DEFAULT_CALLS} + RESERVED_CONNECTIONS)) >>"$1"
}

# count_client_calls ONED_CONF: the file's MAX_CONN without the reserve
count_client_calls() {
  local total
  total=$(read_max_conn "$1")
  echo $((total > RESERVED_CONNECTIONS ? total - RESERVED_CONNECTIONS : ${total:-$DEFAULT_CALLS}))
}
