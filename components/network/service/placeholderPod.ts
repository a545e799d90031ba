import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { basePodSpec, containerSpec, limited, outsideMeshes, type Runtime } from "../../image";
import {
  annotationsOf,
  autonamedMetadata,
  clientSelector,
  commonLabels,
  createAccount,
  createBarePodOrJob,
  objectMetadata,
  podDnsName,
  type Scope,
} from "../../kubernetes";
import type { NetworkSettings } from "../settings";
import { ServiceType } from "./expose";

type PodSpec = k8s.types.input.core.v1.PodSpec;

/**
 * Some load balancers give a Service no address while it has no pod, and the front-end's pod needs the address to
 * start. So another pod stands in until then. It has none of the Service's ports, so nobody is connected to it.
 */
export function createFirstEndpoint(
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
  // The pod isn't needed any more once the Service has an address, so another image doesn't start it again.
  const opts = { ...scope.opts, ignoreChanges: ["spec"] };
  const wait = { ...scope.annotations, "pulumi.com/waitFor": "jsonpath={.metadata.uid}" };
  if (!acceptsBarePods) {
    const metadata = { ...autonamedMetadata(scope), annotations: wait };
    const spec = firstEndpointJob(scope, runtime, settings);
    return new k8s.batch.v1.Job(name, { metadata, spec }, opts);
  }
  const metadata = objectMetadata(name, scope);
  const account = createAccount(scope, name, metadata, [
    { apiGroups: [""], resources: ["services"], resourceNames: [scope.name], verbs: ["get"] },
    { apiGroups: [""], resources: ["pods"], resourceNames: [name], verbs: ["patch"] },
  ]);
  // Without the component's label, which the pod gives itself: Pulumi would be in conflict with it about one of its own.
  const { "app.kubernetes.io/component": _component, ...labels } = commonLabels(scope);
  const spec = firstEndpointSpec(name, labels, account, runtime, settings);
  return new k8s.core.v1.Pod(
    name,
    { metadata: { ...metadata, labels, annotations: wait }, spec },
    opts,
  );
}

/** The labels by which the Service finds one pod, and one of several: when their number changes, this pod stays as it is. */
function selectorsOf(settings: NetworkSettings): Record<string, string> {
  const [one, several] = [1, 3].map((replicas) => clientSelector({ ...settings, replicas }));
  return { ...one, ...several };
}

/**
 * The same by a Job, where the cluster takes no pod without a controller. Its pod has a name that no Role can give a right
 * to, so it has the labels from its start, and ends when the front-end's pod is there.
 */
function firstEndpointJob(
  scope: Scope,
  runtime: Runtime,
  settings: NetworkSettings,
): k8s.types.input.batch.v1.JobSpec {
  const labels = { ...outsideMeshes, ...commonLabels(scope), ...selectorsOf(settings) };
  const container = {
    ...containerSpec("first-endpoint", runtime),
    command: ["/bin/bash", "-euc", 'until getent hosts "$FRONT_END" >/dev/null; do sleep 1; done'],
    args: [],
    env: [{ name: "FRONT_END", value: podDnsName(settings) }],
    resources,
  };
  const spec = {
    ...basePodSpec(runtime),
    automountServiceAccountToken: false,
    restartPolicy: "OnFailure",
    containers: limited(runtime, [container]),
  };
  return { template: { metadata: { labels, ...annotationsOf(scope) }, spec } };
}

const resources = { requests: { cpu: "10m", memory: "16Mi" } };

// The pod gives itself the labels by which the Service finds the front-end's, if the Service has no address.
function firstEndpointSpec(
  name: string,
  labels: object,
  serviceAccountName: pulumi.Input<string>,
  runtime: Runtime,
  settings: NetworkSettings,
): PodSpec {
  const missing = Object.entries(selectorsOf(settings)).filter(([key]) => !(key in labels));
  const env = [
    { name: "POD", value: name },
    { name: "SERVICE", value: settings.name },
    { name: "NAMESPACE", value: settings.namespace },
    { name: "FRONT_END", value: podDnsName(settings) },
    { name: "LABELS", value: JSON.stringify(Object.fromEntries(missing)) },
  ];
  return {
    ...basePodSpec(runtime),
    serviceAccountName,
    restartPolicy: "OnFailure",
    containers: limited(runtime, [
      {
        ...containerSpec("first-endpoint", runtime),
        command: ["/bin/bash", "-euc", script],
        args: [],
        env,
        resources,
      },
    ]),
  };
}

// No role of the image, so that an older image has it too. An access policy may keep a pod with these labels from the API
// server, so the last change of them is only tried: a pod that has ended is no endpoint.
const script = `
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
