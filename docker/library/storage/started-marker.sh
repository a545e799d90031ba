# shellcheck shell=bash
# The ConfigMap that records outside the data volume that the front-end has started. OPENNEBULA_STARTED_MARKER is its name:
# always in the start Job, and in the front-end's pod only once the ConfigMap exists.

load runtime/cluster runtime/replicas

# write_started_marker: the StatefulSet owns the ConfigMap, so that a new front-end of the same name may start empty
write_started_marker() {
  local namespace
  namespace=$(get_namespace) || return
  call_kubernetes GET "/apis/apps/v1/namespaces/$namespace/statefulsets/$OPENNEBULA_STATEFULSET" |
    jq -c --arg name "$OPENNEBULA_STARTED_MARKER" '{apiVersion: "v1", kind: "ConfigMap", data: {name: $name},
      metadata: {name: $name, ownerReferences: [{apiVersion, kind} + (.metadata | {name, uid})]}}' |
    REPORTER=opennebula-start apply_object "/api/v1/namespaces/$namespace/configmaps/$OPENNEBULA_STARTED_MARKER"
}

# reject_replaced_volume: for an empty database. A new cloud would reuse the IDs of VMs that are still running.
reject_replaced_volume() {
  [[ -n ${OPENNEBULA_STARTED_MARKER:-} ]] || return 0
  if [[ ! -s $HOME/.one/one_key ]] && ! has_replicas; then
    stop "the data volume is empty, but this front-end has run before, so its PVC was deleted or replaced. Reattach the previous PersistentVolume, or restore a backup. To start an empty cloud, run: kubectl delete configmap $OPENNEBULA_STARTED_MARKER"
  fi
}
