# shellcheck shell=bash
# Calls to the Kubernetes API with the pod's service account. REPORTER is the name under which a role writes, RESULT its
# key in the ConfigMap, and EVENTS a part of its events' names.

readonly ACCOUNT=/var/run/secrets/kubernetes.io/serviceaccount

has_account() {
  [[ -r $ACCOUNT/token && -n ${OPENNEBULA_RESULT_CONFIGMAP:-} ]]
}

namespace() {
  echo "${OPENNEBULA_NAMESPACE:-$(<"$ACCOUNT/namespace")}"
}

# ask_cluster METHOD PATH [TYPE]: prints the answer; with a type, the body is on stdin, and with POST one on each line
ask_cluster() {
  ruby --disable=gems "$LIBRARY/runtime/kubernetes.rb" "$@"
}

# apply PATH: the fields on stdin, which this role owns from then on
apply() {
  ask_cluster PATCH "$1?fieldManager=$REPORTER&force=true" application/apply-patch+yaml >/dev/null
}

result_path() {
  echo "/api/v1/namespaces/$(namespace)/configmaps/$OPENNEBULA_RESULT_CONFIGMAP"
}

# last_result: {} if there is none
last_result() {
  if ! has_account; then
    echo '{}'
    return
  fi
  ask_cluster GET "$(result_path)" | jq -r --arg key "$RESULT" '.data[$key] // "{}"' ||
    stop "failed to read ConfigMap $OPENNEBULA_RESULT_CONFIGMAP, for the reason above."
}

# write_result JSON: into the ConfigMap, where the component reads it
write_result() {
  if ! has_account; then
    echo "result: $1"
    return
  fi
  jq -cn --arg name "$OPENNEBULA_RESULT_CONFIGMAP" --arg key "$RESULT" --arg result "$1" \
    '{apiVersion: "v1", kind: "ConfigMap", metadata: {name: $name}, data: {($key): $result}}' | apply "$(result_path)" ||
    stop "failed to write the result to ConfigMap $OPENNEBULA_RESULT_CONFIGMAP, for the reason above. The ServiceAccount needs the patch permission on it."
}

# write_events: events of the front-end's StatefulSet, one for each line {type, reason, message} on stdin. Nothing
# depends on events, so it is no failure if an event can't be written.
write_events() {
  local place set
  [[ -r $ACCOUNT/token && -n ${OPENNEBULA_STATEFULSET:-} ]] || return 0
  place=$(namespace)
  set=$(ask_cluster GET "/apis/apps/v1/namespaces/$place/statefulsets/$OPENNEBULA_STATEFULSET" |
    jq -c '{apiVersion: "apps/v1", kind: "StatefulSet"} + (.metadata | {name, namespace, uid})') || return 0
  jq -c --argjson set "$set" --arg reporter "$REPORTER" --arg kind "$EVENTS" '
    (now | todate) as $now
    | {apiVersion: "v1", kind: "Event", involvedObject: $set, source: {component: $reporter},
       metadata: {generateName: ($set.name + "-" + $kind + "-"), namespace: $set.namespace},
       firstTimestamp: $now, lastTimestamp: $now, count: 1} + .' |
    ask_cluster POST "/api/v1/namespaces/$place/events" application/json >/dev/null || true
}
