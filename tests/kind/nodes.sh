# shellcheck shell=bash
# Worker nodes. kind can't add nodes to a cluster, so each is a container of the node image that joins with kubeadm.

add_node() {
  local address
  address=$(allocate_address "$1")
  docker run --detach --tty --name "$1" --hostname "$1" --privileged --cgroupns private \
    --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
    --network "$CLUSTER" --ip "$address" --mac-address "$(get_mac_address "$address")" \
    --tmpfs /tmp --tmpfs /run --volume /var --volume /lib/modules:/lib/modules:ro \
    --volume "$STATE/registries:/etc/containerd/certs.d" --volume "$STATE/volumes:/var/shared-volumes" \
    "$(docker inspect --format '{{.Image}}' "$CONTROL_PLANE")" >/dev/null
  join_cluster "$1" "$address" >&2
  add_pod_route "$1" >&2
  kubectl wait "node/$1" --for condition=Ready --timeout 240s >&2
  echo "$1 $address"
}

join_cluster() {
  local name=$1 flags join deadline=$((SECONDS + 120))
  until docker exec "$name" systemctl is-active --quiet containerd 2>/dev/null; do
    ((SECONDS < deadline)) || fail "containerd didn't start on the node $name. See: docker logs $name"
    sleep 0.5
  done
  docker exec "$CONTROL_PLANE" cat /etc/containerd/config.toml |
    docker exec --interactive "$name" sh -c 'cat >/etc/containerd/config.toml && systemctl restart containerd'
  # The taint keeps the pods of other tests off this node.
  flags="--node-ip=$2 --node-labels=testbed/worker=true --register-with-taints=testbed/worker:NoSchedule"
  docker exec "$name" sed -i "s|^KUBELET_EXTRA_ARGS=|&$flags |" /etc/default/kubelet
  join=$(docker exec "$CONTROL_PLANE" kubeadm token create --print-join-command)
  docker exec "$name" sh -c "$join --skip-phases preflight"
}

remove_node() {
  get_address "$1" >/dev/null
  docker rm --force --volumes "$1" >/dev/null
  kubectl delete node "$1" --ignore-not-found >&2
  rm "$STATE/addresses/$1"
}

# Prints the bridge port of a running node.
get_node_link() {
  local index
  index=$(docker exec "$1" cat /sys/class/net/eth0/iflink)
  ip -json link show | jq -r --argjson index "$index" '.[] | select(.ifindex == $index).ifname'
}

# The link goes first, so that the killed processes can't close their connections.
power_off_node() {
  partition_node "$1"
  docker kill "$1" >/dev/null
}

power_on_node() {
  docker start "$1" >/dev/null
}

# A port that has left the bridge drops packets silently. The node keeps its carrier and its routes.
partition_node() {
  ip link set "$(get_node_link "$1")" nomaster
}

heal_node() {
  ip link set "$(get_node_link "$1")" master "$BRIDGE"
}
