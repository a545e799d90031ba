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

/** Dry-runs the stack's bare pods. Reports a pod only if it is also rejected as a Job, which `up` falls back to. */
export async function checkBarePodAdmission(
  api: KubeApi,
  namespace: string,
  pods: readonly Pod[],
): Promise<PreflightFinding[]> {
  const findings = pods.map(async (pod) => {
    if ((await findBarePodRejection(api, namespace, pod)) === undefined) return [];
    const reason = await getPolicyRejection(dryRunAs("Job", api, namespace, pod));
    return reason ? [describeRejection(namespace, `pod ${getName(pod) ?? ""}`, reason)] : [];
  });
  return (await Promise.all(findings)).flat();
}

/** Returns why admission policies reject a pod without a controller, or undefined if they accept it. */
function findBarePodRejection(api: KubeApi, namespace: string, pod: PodTemplateSpec) {
  return getPolicyRejection(api.dryRunCreate(buildPod(pod, namespace)));
}

async function getPolicyRejection(dryRun: Promise<unknown>): Promise<string | undefined> {
  const reason = await dryRun.then(() => "", getErrorMessage);
  return isPolicyRejection(reason) ? reason : undefined;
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
  if (isPolicyRejection(reason)) return reject(text);
  const isMissing = /namespaces ".*" not found/.test(reason);
  return isMissing ? { ...fail(text), code: "NamespaceNotFound" } : fail(text);
}

/** Dry-runs a pod as its controller would create it. Some clusters reject pods without an owner. */
async function dryRunAs(
  kind: "Job" | "StatefulSet",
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
