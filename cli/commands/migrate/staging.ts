// The pod that holds the source's backups, from which `restore` and `twin` read them. A lost backup is simply taken again.
import { createHash } from "node:crypto";
import type { KubeApi } from "../../lib/kubernetes/client";
import type { Namespace, Pod, PodSpec, StatefulSet } from "../../lib/kubernetes/kinds";
import { getAnnotation, getObjectKey } from "../../lib/kubernetes/objects";
import { isReady } from "../../lib/kubernetes/pods";
import type { Log } from "../../lib/kubernetes/streams";
import { copyPullSecret, waitUntilGone } from "../../lib/temporary/namespace";
import { pick } from "../../lib/util/json";
import { openContainer, waitForPod } from "./pod";
import { call, connect, type Program } from "./program";
import { derivePassword } from "./stackInputs";

const name = "staging";

/** Starts the staging pod, with the image and the placement of the front-end's StatefulSet. */
export async function startStaging(
  api: KubeApi,
  namespace: string,
  { statefulSet, key, log }: { statefulSet: StatefulSet; key: string; log: Log },
): Promise<Program> {
  const existing = await api.find({ apiVersion: "v1", kind: "Namespace", name: namespace });
  if (existing?.status?.phase === "Terminating") {
    await waitUntilGone(api, namespace, 300);
  }
  await api.apply(buildNamespace(namespace));
  const frontEnd = statefulSet.spec?.template?.spec ?? {};
  for (const secret of frontEnd.imagePullSecrets ?? []) {
    await copyPullSecret(api, secret.name ?? "", getObjectKey(statefulSet).namespace, namespace);
  }
  const [metadata, labels] = [{ name, namespace }, { "app.kubernetes.io/name": name }];
  const spec = buildPodSpec(frontEnd);
  // A new key needs a new repository.
  const revision = createHash("sha256")
    .update(JSON.stringify([spec, key]))
    .digest("hex");
  const template = { metadata: { labels, annotations: { revision } }, spec };
  await api.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata,
    stringData: { key, password: derivePassword(key) },
  });
  await api.apply({
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { selector: labels, ports: [{ port: 2222 }] },
  });
  await api.apply({
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata,
    // With the default policy, a pod whose image can't be pulled is never replaced.
    spec: {
      serviceName: name,
      podManagementPolicy: "Parallel",
      selector: { matchLabels: labels },
      template,
    },
  });
  const pod = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace } as const;
  const isCurrent = (live: Pod) => getAnnotation(live, "revision") === revision;
  await waitForPod(api, pod, log, (live) => (isReady(live) && isCurrent(live)) || undefined);
  return openContainer(api, pod, name);
}

/** Builds a namespace that enforces the "restricted" Pod Security Standard. */
export function buildNamespace(namespace: string): Namespace {
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  return { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } };
}

function buildPodSpec(frontEnd: PodSpec): PodSpec {
  const prepare = frontEnd.initContainers?.find((container) => container.name === "prepare");
  const mounts = { login: "/etc/opennebula/staging", staging: "/staging", tmp: "/tmp" };
  const container = {
    ...pick(prepare, ["image", "imagePullPolicy", "securityContext", "terminationMessagePolicy"]),
    name,
    args: ["migration", "serve"],
    resources: { requests: { cpu: "100m", memory: "128Mi" } },
    readinessProbe: { tcpSocket: { port: 2222 }, periodSeconds: 1 },
    volumeMounts: Object.entries(mounts).map(([volume, mountPath]) => ({
      name: volume,
      mountPath,
    })),
  };
  return {
    ...pick(frontEnd, ["securityContext", "imagePullSecrets", "nodeSelector", "tolerations"]),
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    containers: [container],
    volumes: [
      { name: "login", secret: { secretName: name, defaultMode: 0o440 } },
      { name: "staging", emptyDir: {} },
      { name: "tmp", emptyDir: {} },
    ],
  };
}

/** Stores a backup of a server. The front-end restores only one whose source was "stopped". */
export async function stageBackup(
  staging: Program,
  server: Program,
  id: string,
  state: "running" | "stopped",
): Promise<void> {
  await connect([server, "send"], [staging, "receive"]);
  await call(staging, "store", id, state);
}

export function removeStaging(api: KubeApi, namespace: string): Promise<void> {
  return api.remove({ apiVersion: "v1", kind: "Namespace", name: namespace });
}
