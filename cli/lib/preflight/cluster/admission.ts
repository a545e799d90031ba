import { isPolicyRejection } from "../../../../components/kubernetes";
import { ApiError, type KubeApi } from "../../kubernetes/client";
import type {
  KubeObject,
  OwnerReference,
  Pod,
  PodTemplateSpec,
  StatefulSet,
} from "../../kubernetes/kinds";
import { getName, getNamespace } from "../../kubernetes/objects";
import { listAllContainers } from "../../kubernetes/pods";
import { listDesiredObjects, type DesiredState } from "../../pulumi/desiredState";
import { getErrorMessage } from "../../util/errors";
import { formatShortList } from "../../util/format";
import { getKnownObject } from "../../util/serialized";
import { fail, pass, type PreflightFinding, usesHostNetwork, warn } from "../check";

/** A finding about a pod's admission. `PolicyRejection` marks a rejection that the update can't resolve. */
interface AdmissionFinding extends PreflightFinding {
  readonly code?: "NamespaceNotFound" | "PolicyRejection";
}

/** Dry-runs a StatefulSet's pod, so that Pod Security, quotas and admission policies check it like the real pod. */
export async function checkPodAdmission(
  api: KubeApi,
  namespace: string,
  statefulSet: StatefulSet,
): Promise<AdmissionFinding> {
  const pod = statefulSet.spec?.template ?? {};
  try {
    const admitted = await dryRunAs("StatefulSet", api, namespace, pod, statefulSet);
    const accepted = pass(`Namespace ${namespace} accepts the pod (dry run).`);
    return checkMeshProxy(namespace, admitted) ?? accepted;
  } catch (error) {
    const reason = getErrorMessage(error);
    const isForbidden = error instanceof ApiError && error.code === 403;
    if (isForbidden && reason.includes("cannot create resource")) {
      return warn(`Skipped the pod dry run: you may not create pods in namespace ${namespace}.`);
    }
    return describeRejection(namespace, "the pod", reason, usesHostNetwork(statefulSet));
  }
}

/** Lists why the cluster will reject the stack's pods. Pulumi would only see that no pod appears. */
export async function findRejectedPods(api: KubeApi, stack: DesiredState): Promise<string[]> {
  const rejections = listDesiredObjects(stack, "StatefulSet").map(async (statefulSet) => {
    const namespace = getNamespace(statefulSet) ?? "default";
    const { code, text } = await checkPodAdmission(api, namespace, statefulSet);
    if (code !== "NamespaceNotFound") return code === "PolicyRejection" ? [text] : [];
    return (await checkSccAccess(api, namespace, statefulSet)) ?? [];
  });
  return (await Promise.all(rejections)).flat();
}

/** Dry-runs the pods in a namespace other than those of StatefulSets. Reports the first reason for all rejected ones. */
export async function checkOtherPods(
  api: KubeApi,
  namespace: string,
  stack: Pick<DesiredState, "resources">,
): Promise<PreflightFinding[]> {
  const templates = [
    ...listDesiredObjects(stack, "Pod").map((pod) => [pod, pod] as const),
    ...listDesiredObjects(stack, "Job").map((job) => [job, job.spec?.template] as const),
    ...listDesiredObjects(stack, "CronJob").map(
      (job) => [job, job.spec?.jobTemplate?.spec?.template] as const,
    ),
    ...listDesiredObjects(stack, "Deployment").map((each) => [each, each.spec?.template] as const),
  ].filter(([object]) => (getNamespace(object) ?? "default") === namespace);
  const results = templates.map(async ([object, template = {}]) => {
    // The ServiceAccount may not exist before the first `up`.
    const { serviceAccountName: _, ...spec } = getKnownObject(template.spec) ?? {};
    const reason = await findRejection(api, namespace, { ...template, spec }, object);
    return reason === undefined ? [] : { name: getName(object) ?? "", reason };
  });
  const rejected = (await Promise.all(results)).flat();
  const names = formatShortList(rejected.map(({ name }) => name));
  return rejected
    .slice(0, 1)
    .map(({ reason }) => describeRejection(namespace, `the pods of ${names}`, reason));
}

async function findRejection(
  api: KubeApi,
  namespace: string,
  pod: PodTemplateSpec,
  workload: KubeObject,
): Promise<string | undefined> {
  const kind = workload.kind === "Deployment" ? "ReplicaSet" : "Job";
  const asOwned = () => dryRunAs(kind, api, namespace, pod, workload);
  try {
    // `up` falls back to a Job if the cluster rejects a bare pod.
    await (workload.kind === "Pod"
      ? api.dryRunCreate(buildPod(pod, namespace)).catch(asOwned)
      : asOwned());
    return undefined;
  } catch (error) {
    const reason = getErrorMessage(error);
    const isForbidden = error instanceof ApiError && error.code === 403;
    // Other errors may stem from a placeholder, and the StatefulSet's dry run reports a missing permission.
    const isRejected = isForbidden || isPolicyRejection(reason) || limitsPattern.test(reason);
    return isRejected && !reason.includes("cannot create resource") ? reason : undefined;
  }
}

/** Matches rejections by a quota that requires limits, or by a LimitRange whose default is below the requests. */
const limitsPattern = /\blimits are required|must specify limits|equal to (cpu|memory) limit/;

function describeRejection(
  namespace: string,
  pod: string,
  reason: string,
  hostNetwork = false,
): AdmissionFinding {
  const reject = (text: string) => ({ ...fail(text), code: "PolicyRejection" as const });
  const text = `Namespace ${namespace} rejects ${pod}: ${reason}`;
  const mesh = meshes.find(({ name }) => reason.includes(`${name}-init`));
  if (mesh !== undefined) {
    return reject(
      `Namespace ${namespace} rejects ${pod}, because a service mesh injects a container that Pod Security forbids. Set \`${mesh.optOut}\`.`,
    );
  }
  if (/security context constraint/i.test(reason)) {
    return reject(describeSccRejection(namespace, pod, hostNetwork));
  }
  const limits = '`containerLimits: { cpu: "2", memory: 2Gi }`';
  if (limitsPattern.test(reason)) return reject(`${text}. Set default limits, such as ${limits}.`);
  if (/minimum \S+ usage per Container/.test(reason)) {
    return reject(`${text}. Set \`containerRequests\` to that minimum.`);
  }
  if (isPolicyRejection(reason)) return reject(text);
  const isMissing = /namespaces ".*" not found/.test(reason);
  return isMissing ? { ...fail(text), code: "NamespaceNotFound" } : fail(text);
}

/** Dry-runs a pod as its controller would create it. Some clusters reject pods without an owner. */
async function dryRunAs(
  kind: "Job" | "ReplicaSet" | "StatefulSet",
  api: KubeApi,
  namespace: string,
  pod: PodTemplateSpec,
  workload: KubeObject = {},
): Promise<Pod> {
  const owner = {
    apiVersion: kind === "Job" ? "batch/v1" : "apps/v1",
    kind,
    controller: true,
    name: getName(workload) ?? "opennebula",
    uid: workload.metadata?.uid || "00000000-0000-4000-8000-000000000000",
  };
  const owned = buildPod(pod, namespace, owner);
  // Admission policies and OpenShift SCCs check the permissions of the requester.
  const controller = api.as(`system:serviceaccount:kube-system:${kind.toLowerCase()}-controller`);
  return controller.dryRunCreate(owned).catch((error: unknown) => {
    if (!/cannot impersonate/.test(getErrorMessage(error))) throw error;
    return api.dryRunCreate(owned);
  });
}

function buildPod(pod: PodTemplateSpec, namespace: string, owner?: OwnerReference): Pod {
  const { name: _, ...rest } = getKnownObject(pod.metadata) ?? {};
  const generateName = `${owner?.name ?? getName(pod) ?? "opennebula"}-doctor-`;
  const metadata = { ...rest, namespace, generateName, ...(owner && { ownerReferences: [owner] }) };
  return { apiVersion: "v1", kind: "Pod", spec: pod.spec ?? {}, metadata };
}

/** Service meshes, which inject NAME-init and NAME-proxy containers, and the input that opts a pod out. */
const meshes = [
  { name: "istio", optOut: 'labels: { sidecar.istio.io/inject: "false" }' },
  { name: "linkerd", optOut: "annotations: { linkerd.io/inject: disabled }" },
];

// Warns about a service mesh sidecar, whose protocol detection stalls server-first protocols like SSH and MySQL.
function checkMeshProxy(namespace: string, pod: PodTemplateSpec): PreflightFinding | undefined {
  const containers = listAllContainers(pod);
  const mesh = meshes.find(({ name }) => containers.some((c) => c.name === `${name}-proxy`));
  if (mesh === undefined) return undefined;
  return warn(
    `Namespace ${namespace} injects the ${mesh.name}-proxy sidecar, which may block SSH from hypervisors. Set \`${mesh.optOut}\`.`,
  );
}

const group = "security.openshift.io";

/** Returns the most restrictive built-in SCC that fits. Only "privileged" allows host networking with a custom UID. */
function getRequiredScc(hostNetwork: boolean): string {
  return hostNetwork ? "privileged" : "nonroot-v2";
}

/** Explains an OpenShift SCC rejection, and gives the command that fixes it. */
function describeSccRejection(namespace: string, pod: string, hostNetwork: boolean): string {
  const reason = hostNetwork
    ? "OpenShift forbids host networking"
    : "OpenShift assigns a UID other than oneadmin's";
  const grant = `add-scc-to-group ${getRequiredScc(hostNetwork)} system:serviceaccounts:${namespace}`;
  return `Namespace ${namespace} rejects ${pod}, because ${reason}. Run \`oc adm policy ${grant}\`.`;
}

/** Returns the SCC problem, if any, of a namespace that doesn't exist yet and so allows no dry run. */
export async function checkSccAccess(
  api: KubeApi,
  namespace: string,
  statefulSet: StatefulSet,
): Promise<string | undefined> {
  const sccResource = await api.resource(`${group}/v1`, "SecurityContextConstraints");
  if (sccResource === undefined) return undefined;
  const hostNetwork = usesHostNetwork(statefulSet);
  const name = getRequiredScc(hostNetwork);
  const access = { verb: "use", group, resource: sccResource.name, name, namespace };
  const mayUse = await api.as(`system:serviceaccount:${namespace}:default`).isAllowed(access);
  return mayUse ? undefined : describeSccRejection(namespace, "the pod", hostNetwork);
}
