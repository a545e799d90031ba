import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  buildObjectMetadata,
  buildRule,
  createBarePodOrJob,
  createServiceAccount,
  getClientSelector,
  getCommonLabels,
  getPodDnsName,
  getUserAnnotations,
  type Scope,
  waitForExistence,
} from "../../kubernetes";
import {
  applyContainerResources,
  buildBasePodSpec,
  buildContainerSpec,
  noSidecarLabels,
  type Runtime,
} from "../../workload";
import type { NetworkSettings } from "../settings";
import { ServiceType } from "./expose";

type PodSpec = k8s.types.input.core.v1.PodSpec;

/**
 * Creates a placeholder endpoint. Some load balancers assign no address to a Service without pods, but the front-end
 * pod needs that address to start. The placeholder listens on none of the Service's ports, so it serves no clients.
 */
export function createPlaceholderEndpoint(
  scope: Scope,
  runtime: Runtime,
  settings: NetworkSettings,
): void {
  if (settings.expose.type !== ServiceType.LoadBalancer) return;
  createBarePodOrJob(scope, (acceptsBarePods) => [
    createPlaceholder(scope, runtime, settings, acceptsBarePods),
  ]);
}

function createPlaceholder(
  scope: Scope,
  runtime: Runtime,
  settings: NetworkSettings,
  acceptsBarePods: boolean,
): pulumi.Resource {
  const name = `${scope.name}-first-endpoint`;
  // Ignore spec changes: the placeholder pod is only needed until the Service has an address.
  const opts = { ...scope.opts, ignoreChanges: ["spec"] };
  const wait = { ...scope.annotations, ...waitForExistence };
  if (!acceptsBarePods) {
    const metadata = { ...buildAutonamedMetadata(scope), annotations: wait };
    const spec = buildJobSpec(scope, runtime, settings);
    return new k8s.batch.v1.Job(name, { metadata, spec }, opts);
  }
  const metadata = buildObjectMetadata(name, scope);
  const account = createServiceAccount(scope, name, metadata, [
    buildRule("services", ["get"], scope.name),
    buildRule("pods", ["patch"], name),
  ]);
  // Omit the component label, which the placeholder pod sets on itself. Two field managers would conflict.
  const { "app.kubernetes.io/component": _component, ...labels } = getCommonLabels(scope);
  const spec = buildBarePodSpec(name, labels, account, runtime, settings);
  const args = { metadata: { ...metadata, labels, annotations: wait }, spec };
  return new k8s.core.v1.Pod(name, args, opts);
}

/** Returns the Service's selector labels for any replica count, so that scaling doesn't change the placeholder. */
function getAllSelectorLabels(settings: NetworkSettings): Record<string, string> {
  const [single, replicated] = [1, 3].map((replicas) =>
    getClientSelector({ ...settings, replicas }),
  );
  return { ...single, ...replicated };
}

/**
 * Builds the placeholder as a Job, for clusters that reject bare pods. A Role can't refer to the generated pod name, so
 * the pod has the selector labels from the start, and exits once the front-end pod exists.
 */
function buildJobSpec(
  scope: Scope,
  runtime: Runtime,
  settings: NetworkSettings,
): k8s.types.input.batch.v1.JobSpec {
  const labels = {
    ...noSidecarLabels,
    ...getCommonLabels(scope),
    ...getAllSelectorLabels(settings),
  };
  const loop = 'until getent hosts "$FRONT_END" >/dev/null; do sleep 1; done';
  const env = [{ name: "FRONT_END", value: getPodDnsName(settings) }];
  const spec = {
    ...buildBasePodSpec(runtime),
    automountServiceAccountToken: false,
    restartPolicy: "OnFailure",
    containers: buildContainers(runtime, loop, env),
  };
  return { template: { metadata: { labels, ...getUserAnnotations(scope) }, spec } };
}

function buildContainers(runtime: Runtime, script: string, env: k8s.types.input.core.v1.EnvVar[]) {
  const command = ["/bin/bash", "-euc", script];
  const resources = { requests: { cpu: "10m", memory: "16Mi" } };
  const container = buildContainerSpec("first-endpoint", runtime);
  return applyContainerResources(runtime, [{ ...container, command, args: [], env, resources }]);
}

// Builds the placeholder as a bare pod, which adds the selector labels to itself if the Service has no address.
function buildBarePodSpec(
  name: string,
  labels: object,
  serviceAccountName: pulumi.Input<string>,
  runtime: Runtime,
  settings: NetworkSettings,
): PodSpec {
  const missing = Object.entries(getAllSelectorLabels(settings)).filter(
    ([key]) => !(key in labels),
  );
  const env = [
    { name: "POD", value: name },
    { name: "SERVICE", value: settings.name },
    { name: "NAMESPACE", value: settings.namespace },
    { name: "FRONT_END", value: getPodDnsName(settings) },
    { name: "LABELS", value: JSON.stringify(Object.fromEntries(missing)) },
  ];
  return {
    ...buildBasePodSpec(runtime),
    serviceAccountName,
    restartPolicy: "OnFailure",
    containers: buildContainers(runtime, labelScript, env),
  };
}

// Script that labels the placeholder pod as a Service endpoint until the load balancer has an address.
const labelScript = `
trap 'exit 0' TERM
account=/var/run/secrets/kubernetes.io/serviceaccount
ask() {
  curl -fsS --max-time 10 --cacert "$account/ca.crt" -H @<(printf 'Authorization: Bearer %s' "$(<"$account/token")") \\
    "\${@:2}" "https://kubernetes.default.svc/api/v1/namespaces/$NAMESPACE/$1"
}
label() {
  ask "pods/$POD" -o /dev/null -X PATCH -H 'Content-Type: application/merge-patch+json' -d "{\\"metadata\\":{\\"labels\\":$1}}"
}
until service=$(ask "services/$SERVICE" 2>/dev/null); do sleep 1; done
if jq -e '.status.loadBalancer.ingress[0]' <<<"$service" >/dev/null; then
  echo "The Service $SERVICE has an address."
  exit 0
fi
echo "The Service $SERVICE has no address yet: this pod is behind it until the front-end's is there."
label "$LABELS"
until getent hosts "$FRONT_END" >/dev/null; do sleep 1; done
label "$(jq -c 'map_values(null)' <<<"$LABELS")" || true
`;
