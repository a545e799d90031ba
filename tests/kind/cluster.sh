# shellcheck shell=bash
# Creates and deletes the cluster, with its network, registry, storage and load balancer.

readonly METALLB=${TESTBED_METALLB:-https://raw.githubusercontent.com/metallb/metallb/v0.15.2/config/manifests/metallb-native.yaml}

# Node images by minor version. TESTBED_NODE_IMAGE selects any other image.
declare -rA NODE_VERSIONS=([1.29]=1.29.14 [1.32]=1.32.8 [1.34]=1.34.0 [1.37]=1.37.0)

get_container_address() {
  docker inspect --format "{{(index .NetworkSettings.Networks \"$CLUSTER\").IPAddress}}" "$1"
}

get_node_image() {
  local version=${NODE_VERSIONS[${TESTBED_KUBERNETES:-1.37}]:-}
  [[ -n $version ]] || fail "TESTBED_KUBERNETES must be one of ${!NODE_VERSIONS[*]}. Set TESTBED_NODE_IMAGE for another version."
  echo "${TESTBED_NODE_IMAGE:-kindest/node:v$version}"
}

# Does nothing if the cluster is running, and otherwise starts from nothing.
create_cluster() {
  if [[ -e $STATE/complete ]] && kubectl get --raw /readyz --request-timeout 10s >/dev/null 2>&1; then return; fi
  local image
  image=$(get_node_image)
  delete_cluster
  [[ -z $(ip -4 route show root "$NET.0/24") ]] || fail "$NET.0/24 is in use. Set TESTBED_NET to another prefix, such as 10.199."
  mkdir -p "$STATE"/{addresses,volumes,"registries/$REGISTRY"}
  # Docker's default range for containers would include the addresses of hosts and load balancers.
  docker network create --subnet "$NET.0/24" --gateway "$GATEWAY" --ip-range "$NET.128/27" \
    --opt com.docker.network.bridge.name="$BRIDGE" "$CLUSTER"
  # Otherwise the gateway's MAC address changes whenever the port with the lowest address comes or goes.
  ip link set "$BRIDGE" address 02:6f:6e:65:00:01
  create_registry
  create_control_plane "$image"
  create_shared_storage
  create_load_balancer
  if [[ ${TESTBED_INGRESS:-} == true ]]; then create_ingress_controllers; fi
  touch "$STATE/complete"
}

create_registry() {
  docker run --detach --name "$CLUSTER-registry" --network "$CLUSTER" --publish "$REGISTRY:5000" registry:3
  printf '[host."http://%s:5000"]\n' "$CLUSTER-registry" >"$STATE/registries/$REGISTRY/hosts.toml"
}

create_control_plane() {
  KIND_EXPERIMENTAL_DOCKER_NETWORK=$CLUSTER kind create cluster --name "$CLUSTER" --image "$1" --wait 300s --config - <<YAML
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
containerdConfigPatches:
  - |
    [plugins."io.containerd.grpc.v1.cri".registry]
      config_path = "/etc/containerd/certs.d"
nodes:
  - role: control-plane
    extraMounts:
      - { hostPath: $STATE/registries, containerPath: /etc/containerd/certs.d }
      - { hostPath: $STATE/volumes, containerPath: /var/shared-volumes }
YAML
  add_pod_route "$CONTROL_PLANE"
}

# Lets the tests and the hosts connect to the pods of a node.
add_pod_route() {
  local deadline=$((SECONDS + 60))
  # kubeadm can return before the kubelet has registered its node.
  until kubectl get node "$1" &>/dev/null; do
    ((SECONDS < deadline)) || fail "the node $1 didn't register. See: docker exec $1 journalctl -u kubelet"
    sleep 0.5
  done
  kubectl wait "node/$1" --for 'jsonpath={.spec.podCIDR}' --timeout 60s
  ip route replace "$(kubectl get node "$1" -o 'jsonpath={.spec.podCIDR}')" via "$(get_container_address "$1")"
}

# kind's StorageClass "standard" is local to a node, and rejects ReadWriteMany. A copy of its provisioner serves the new
# default class "network" from a directory that all nodes mount.
create_shared_storage() {
  local provisioner=testbed/shared-path
  kubectl patch -n local-path-storage configmap/local-path-config --type merge \
    --patch "$(jq -n '{data: {"shared.json": ({sharedFileSystemPath: "/var/shared-volumes"} | tojson)}}')"
  kubectl get -n local-path-storage deployment/local-path-provisioner -o json |
    jq --arg name "$provisioner" '.metadata = {name: "shared-path-provisioner", namespace: .metadata.namespace}
      | (.spec.selector.matchLabels.app, .spec.template.metadata.labels.app) = .metadata.name
      | .spec.template.spec.containers[0].command |= map(sub("config.json$"; "shared.json")) + ["--provisioner-name", $name]' |
    kubectl create -f -
  kubectl annotate storageclass/standard storageclass.kubernetes.io/is-default-class-
  kubectl create -f - <<YAML
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: network, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: $provisioner
volumeBindingMode: WaitForFirstConsumer
YAML
}

create_load_balancer() {
  kubectl apply -f "$METALLB"
  kubectl rollout status -n metallb-system --timeout 300s deployment/controller daemonset/speaker
  # MetalLB's webhook can refuse connections for some seconds after its pod is ready.
  local deadline=$((SECONDS + 120))
  until create_address_pool; do
    ((SECONDS < deadline)) || fail "MetalLB rejects the address pool. See: kubectl logs -n metallb-system deployment/controller"
    sleep 2
  done
}

create_address_pool() {
  kubectl apply -f - <<YAML
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: tests, namespace: metallb-system }
spec: { addresses: [$LOAD_BALANCERS] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: { name: tests, namespace: metallb-system }
YAML
}

# Installs cert-manager, and Traefik with an IngressClass and a GatewayClass.
create_ingress_controllers() {
  kubectl apply --server-side -f https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.3.0/standard-install.yaml
  helm install cert-manager cert-manager --repo https://charts.jetstack.io --version v1.18.2 \
    --namespace cert-manager --create-namespace --set crds.enabled=true --wait
  # The Gateway's listener must have the port of one of Traefik's entry points.
  helm install traefik traefik --repo https://traefik.github.io/charts --version 37.1.0 --skip-crds \
    --namespace traefik --create-namespace --set ports.websecure.port=443 --set gateway.enabled=false \
    --set providers.kubernetesGateway.enabled=true --set providers.kubernetesCRD.enabled=false \
    --set ports.websecure.transport.respondingTimeouts.readTimeout=0 --wait
}

delete_cluster() {
  local name
  for name in $(list_addresses | cut -d ' ' -f 1); do delete_namespace "$name"; done
  docker ps --all --quiet --filter "network=$CLUSTER" | xargs -r docker rm --force --volumes >/dev/null
  docker network ls --quiet --filter "name=^$CLUSTER\$" | xargs -r docker network rm >/dev/null
  rm -rf --one-file-system "$STATE"
}
