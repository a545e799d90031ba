# shellcheck shell=bash
# Hosts outside the cluster. Each is a network namespace on the cluster's bridge.

# Prints "NAME ADDRESS" for each host and worker node.
list_addresses() {
  local file
  for file in "$STATE"/addresses/*; do
    if [[ -e $file ]]; then echo "${file##*/} $(<"$file")"; fi
  done
}

get_address() {
  cat "$STATE/addresses/$1" 2>/dev/null || fail "there is no host or node named $1. See: testbed host list"
}

# Runs in a subshell that holds a lock, because tests add hosts concurrently.
allocate_address() (
  [[ -e $STATE/complete ]] || fail "the test bed is down. Run: testbed up"
  exec 9>"$STATE/lock"
  flock 9
  [[ $1 =~ ^[a-z0-9][a-z0-9-]*$ ]] || fail "the name $1 may contain only lowercase letters, digits and hyphens."
  [[ ! -e $STATE/addresses/$1 ]] || fail "a host or node named $1 already exists."
  local number
  for number in {10..119}; do
    if ! grep -qsxF "$NET.$number" "$STATE"/addresses/*; then
      echo "$NET.$number" | tee "$STATE/addresses/$1"
      return
    fi
  done
  fail "all host addresses are in use. Run: testbed down"
)

# A MAC address that follows from the IP address keeps ARP caches valid when the IP address is reused.
get_mac_address() {
  printf '02:6f:6e:65:00:%02x' "${1##*.}"
}

add_host() {
  local namespace=$CLUSTER-$1 address link
  address=$(allocate_address "$1")
  link=$BRIDGE-${address##*.}
  ip netns add "$namespace"
  ip link add "$link" master "$BRIDGE" up type veth peer name eth0 address "$(get_mac_address "$address")" netns "$namespace"
  ip -n "$namespace" -batch - <<COMMANDS
link set lo up
address add $address/24 dev eth0
link set eth0 up
route add default via $GATEWAY
COMMANDS
  echo "$1 $address"
}

remove_host() {
  get_address "$1" >/dev/null
  delete_namespace "$1"
  rm "$STATE/addresses/$1"
}

delete_namespace() {
  local namespace=$CLUSTER-$1
  [[ -e /run/netns/$namespace ]] || return 0
  # A process may exit on its own in the meantime.
  ip netns pids "$namespace" | xargs -r kill -KILL 2>/dev/null || true
  # The kernel would delete the link only after the namespace's last socket has closed.
  ip -n "$namespace" link delete eth0
  ip netns delete "$namespace"
}

# Replaces this script with a local program in the network of a host or node, and with its hostname.
exec_on_host() {
  local name=$1 namespace=/run/netns/$CLUSTER-$1
  shift
  get_address "$name" >/dev/null
  # shellcheck disable=SC2016 # The inner shell expands its own arguments.
  local command=(unshare --uts sh -c 'hostname "$0" && exec "$@"' "$name" "$@")
  # Unlike nsenter, this also shows the host's interfaces in /sys.
  if [[ -e $namespace ]]; then exec ip netns exec "${namespace##*/}" "${command[@]}"; fi
  exec nsenter --net --target "$(docker inspect --format '{{.State.Pid}}' "$name")" "${command[@]}"
}
