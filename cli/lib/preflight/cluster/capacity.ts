import { type KubeApi, toObjectRef } from "../../kubernetes/client";
import {
  type Deployment,
  isKind,
  type Node,
  type NodeSelector,
  type Pod,
  type StatefulSet,
} from "../../kubernetes/kinds";
import {
  getKind,
  getName,
  getNamespace,
  getPodSpec,
  getReplicas,
  hasLabels,
  isTerminating,
} from "../../kubernetes/objects";
import { listDesiredObjects } from "../../pulumi/desiredState";
import { formatList, formatMebibytes } from "../../util/format";
import { getKnownObject, listKnownItems } from "../../util/serialized";
import { pass, type PreflightContext, type PreflightFinding, warn } from "../check";
import {
  matchesPodAffinity,
  type ResourceAmounts,
  getFreeResources,
  matchesNodeTerms,
  matchesNodeSelection,
  listArchitectures,
  getPodRequests,
  toleratesTaints,
} from "./scheduling";

type Workload = Deployment | StatefulSet;

/** A node, its free allocatable resources, and the pods that stay on it. */
interface NodeSlot {
  readonly node: Node;
  readonly free: ResourceAmounts;
  readonly pods: readonly Pod[];
}

export async function checkCapacity({ api, stack }: PreflightContext): Promise<PreflightFinding[]> {
  const problem = await findUnschedulablePod(api, stack);
  return [problem === undefined ? pass("The nodes can fit the stack's pods.") : warn(problem)];
}

/**
 * Simulates scheduling, and returns a message about a pod that fits on no node, or undefined if all fit. Running pods,
 * and pods that the update replaces, keep their node.
 */
export async function findUnschedulablePod(
  api: KubeApi,
  stack: PreflightContext["stack"],
): Promise<string | undefined> {
  const workloads = [
    ...listDesiredObjects(stack, "StatefulSet"),
    ...listDesiredObjects(stack, "Deployment"),
  ];
  const [nodes, all] = await Promise.all([api.list("v1", "Node"), api.list("v1", "Pod")]);
  if (workloads.length === 0 || nodes.length === 0) return undefined;
  const isNew = (workload: Workload): boolean => !all.some((pod) => ownsPod(workload, pod));
  const mismatch = checkArchitecture(workloads.filter(isNew), nodes);
  if (mismatch !== undefined) return mismatch;
  const pods = all.filter((pod) => getNodeName(pod) !== undefined);
  const isOwned = (pod: Pod): boolean => workloads.some((workload) => ownsPod(workload, pod));
  const staying = pods.filter((pod) => isLongRunning(pod) && !isOwned(pod));
  let slots = listSlots(nodes, staying);
  const waiting: DesiredPod[] = [];
  for (const workload of workloads) {
    const livePods = new Set(pods.filter((pod) => ownsPod(workload, pod)));
    const hasIdentity = getKind(workload) === "StatefulSet";
    for (const desired of await listDesiredPods(api, workload)) {
      const live = [...livePods].find(
        (pod) => !hasIdentity || getName(pod) === getName(desired.pod),
      );
      if (live) livePods.delete(live);
      const slot = live && slots.find(({ node }) => getName(node) === getNodeName(live));
      if (slot && keepsNode(desired, live, slot)) slots = assignPod(slots, slot, desired);
      else waiting.push(desired);
    }
  }
  // The scheduler prefers the emptiest node. Report a problem only if packing the fullest node first fails too.
  const problem = schedulePods(waiting, slots, -1);
  return problem && schedulePods(waiting, slots, 1) && problem;
}

/** Returns a message if no node has the image's CPU architecture. */
function checkArchitecture(workloads: Workload[], nodes: Node[]): string | undefined {
  const available = listArchitectures(nodes);
  const desired = workloads.flatMap(
    (workload) => getPodSpec(workload).nodeSelector?.["kubernetes.io/arch"] || [],
  );
  const missing = desired.find((architecture) => !available.includes(architecture));
  if (missing === undefined || available[0] === undefined) return undefined;
  return `The pods require ${missing} nodes, but the nodes are ${formatList(available)}. For an image that you build, set \`image.build.platform\` to linux/${available[0]}. The published image also runs on arm64 if \`scheduling.nodeSelector\` sets kubernetes.io/arch.`;
}

/** Returns false for terminating, finished and Job pods, whose resources are freed soon. */
function isLongRunning(pod: Pod): boolean {
  const isDone = ["Succeeded", "Failed"].includes(pod.status?.phase ?? "");
  const owners = pod.metadata?.ownerReferences ?? [];
  return !isTerminating(pod) && !isDone && !owners.some(({ kind }) => kind === "Job");
}

function getNodeName(pod: Pod): string | undefined {
  return pod.spec?.nodeName;
}

function listSlots(nodes: readonly Node[], pods: readonly Pod[]): NodeSlot[] {
  const byNode = new Map<string | undefined, Pod[]>(nodes.map((node) => [getName(node), []]));
  for (const pod of pods) byNode.get(getNodeName(pod))?.push(pod);
  return nodes.map((node) => createSlot(node, byNode.get(getName(node)) ?? []));
}

function createSlot(node: Node, pods: readonly Pod[]): NodeSlot {
  return { node, free: getFreeResources(node, pods), pods };
}

function keepsNode({ pod }: DesiredPod, live: Pod, { free }: NodeSlot): boolean {
  const requests = getPodRequests(pod);
  return [getPodRequests(live), free].some((limit) => listExceeded(requests, limit).length === 0);
}

function assignPod(slots: readonly NodeSlot[], chosen: NodeSlot, { pod }: DesiredPod): NodeSlot[] {
  return slots.map((slot) => (slot === chosen ? createSlot(slot.node, [...slot.pods, pod]) : slot));
}

/**
 * Simulates scheduling and describes the first pod that fits on no node. `order` 1 prefers full nodes, -1 empty ones.
 */
function schedulePods(
  waiting: DesiredPod[],
  initial: NodeSlot[],
  order: 1 | -1,
): string | undefined {
  let slots = initial;
  const listFitting = (pod: DesiredPod) => slots.filter((slot) => !findObstacle(pod, slot, slots));
  const getFreeCpu = (slot: NodeSlot): number => slot.free["cpu"] ?? 0;
  const choices = waiting.map((pod) => ({ pod, count: listFitting(pod).length }));
  // Schedule the most constrained pods first.
  for (const { pod } of choices.sort((a, b) => a.count - b.count)) {
    const [best] = listFitting(pod).sort((a, b) => order * (getFreeCpu(a) - getFreeCpu(b)));
    if (best === undefined) return describeUnschedulable(pod, slots);
    slots = assignPod(slots, best, pod);
  }
  return undefined;
}

/** Returns why a node can't run a pod, as a clause that follows the node's name, or "" if it can. */
function findObstacle(
  desired: DesiredPod,
  { node, free }: NodeSlot,
  slots: readonly NodeSlot[],
): string {
  const { pod } = desired;
  const reachesVolumes = desired.volumeAffinities.every((affinity) =>
    matchesNodeTerms(affinity, node),
  );
  if (!matchesNodeSelection(pod, node)) return "doesn't match `scheduling`";
  if (!reachesVolumes) return "can't access the pod's volume";
  if (!toleratesTaints(pod, node)) return "has an untolerated taint";
  if (!matchesPodAffinity(pod, node, slots)) return "doesn't match the pod's affinity rules";
  const scarce = listExceeded(getPodRequests(pod), free).map((name) => formatAmount(name, free));
  return scarce.length === 0 ? "" : `has only ${formatList(scarce)} free`;
}

function listExceeded(requests: ResourceAmounts, free: ResourceAmounts): string[] {
  // Allow for floating-point errors in sums of millicores.
  return Object.keys(requests).filter(
    (name) => (requests[name] ?? 0) > Math.max(0, (free[name] ?? 0) * (1 + 1e-9)),
  );
}

const maxListedNodes = 3;

function describeUnschedulable(desired: DesiredPod, slots: readonly NodeSlot[]): string {
  const reasons = slots
    .slice(0, maxListedNodes)
    .map((slot) => `${getName(slot.node) ?? ""} ${findObstacle(desired, slot, slots)}`);
  const more = slots.length - maxListedNodes;
  if (more > 0) reasons.push(`${more} more nodes are unsuitable`);
  const amounts = ["cpu", "memory"].map((name) => formatAmount(name, getPodRequests(desired.pod)));
  return `Pod ${getName(desired.pod) ?? ""} requests ${formatList(amounts)} and fits on no node (${reasons.join("; ")}). Free up capacity or add a node, unless the cluster autoscales.`;
}

function formatAmount(name: string, amounts: ResourceAmounts): string {
  const left = Math.max(0, amounts[name] ?? 0);
  if (name === "cpu") return `${Math.round(left * 1000) / 1000} CPU`;
  return name === "memory" ? `${formatMebibytes(left)} of memory` : `${left} ${name}`;
}

/** A pod that a stack's workload will create. */
export interface DesiredPod {
  readonly pod: Pod;
  /** The node affinity of each of the pod's volumes. */
  readonly volumeAffinities: readonly (NodeSelector | undefined)[];
}

/** Lists the pods that a StatefulSet or Deployment will create. */
async function listDesiredPods(api: KubeApi, workload: Workload): Promise<DesiredPod[]> {
  const count = getReplicas(workload);
  const template = workload.spec?.template ?? {};
  const namespace = getNamespace(workload) ?? "default";
  const all = Array.from({ length: count }, async (_, index): Promise<DesiredPod> => {
    const isStatefulSet = getKind(workload) === "StatefulSet";
    const name = `${getName(workload) ?? ""}${isStatefulSet ? `-${index}` : ""}`;
    const metadata = { ...getKnownObject(template.metadata), name, namespace };
    const pod = { metadata, spec: template.spec ?? {} };
    const affinities = listPvcNames(workload, name).map((pvc) => readAffinity(api, pvc, workload));
    return { pod, volumeAffinities: await Promise.all(affinities) };
  });
  return Promise.all(all);
}

function listPvcNames(workload: Workload, pod: string): string[] {
  const templates = isKind(workload, "StatefulSet") ? workload.spec?.volumeClaimTemplates : [];
  const templated = listKnownItems(templates).map((pvc) => `${getName(pvc) ?? ""}-${pod}`);
  const mounted = listKnownItems(getPodSpec(workload).volumes).flatMap(
    (volume) => volume.persistentVolumeClaim?.claimName || [],
  );
  return [...templated, ...mounted];
}

/** Returns the node affinity of a PVC's volume; undefined if the volume has none, or the PVC is unbound. */
async function readAffinity(api: KubeApi, name: string, workload: Workload) {
  const kind = "PersistentVolumeClaim";
  const pvc = await api.find({ ...toObjectRef(workload), apiVersion: "v1", kind, name });
  const volume = pvc?.spec?.volumeName;
  if (volume === undefined) return undefined;
  const found = await api.find({ apiVersion: "v1", kind: "PersistentVolume", name: volume });
  return found?.spec?.nodeAffinity?.required;
}

/** Returns true if a workload's selector matches a live pod. */
function ownsPod(workload: Workload, pod: Pod): boolean {
  const labels = getKnownObject(workload.spec?.selector?.matchLabels) ?? {};
  const isSameNamespace = (getNamespace(workload) ?? "default") === getNamespace(pod);
  return isSameNamespace && Object.keys(labels).length > 0 && hasLabels(pod, labels);
}
