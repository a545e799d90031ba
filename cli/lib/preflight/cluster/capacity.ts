import type { Api } from "../../kubernetes/client";
import { kindOf, nameOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../util/json";
import { enumerated, sizeText } from "../../util/text";
import type { Subject } from "../context";
import { ok, warning, type Finding } from "../result";
import { owns, podsOf, type WantedPod } from "./desiredPods";
import {
  acceptsNeighbours,
  type Amounts,
  freeOn,
  isInTerms,
  isSelected,
  processorsOf,
  requestsOf,
  tolerates,
} from "./nodes";

/** A node, its free allocatable resources, and the pods that stay on it. */
interface NodeCapacity {
  readonly node: JsonObject;
  readonly free: Amounts;
  readonly pods: readonly JsonObject[];
}

/** Checks that the nodes have enough capacity for the stack's pods. */
export async function roomFindings({ api, stack }: Subject): Promise<Finding[]> {
  const problem = await missingRoom(api, stack);
  return [problem === undefined ? ok("The nodes can fit the stack's pods.") : warning(problem)];
}

/**
 * Simulates scheduling, and returns a message about a pod that fits on no node, or undefined if all fit. Running pods,
 * and pods that the update replaces, keep their node.
 */
export async function missingRoom(api: Api, stack: Subject["stack"]): Promise<string | undefined> {
  const workloads = ["StatefulSet", "Deployment"].flatMap((kind) => objectsOf(stack, kind));
  const [nodes, all] = await Promise.all([api.list("v1", "Node"), api.list("v1", "Pod")]);
  if (workloads.length === 0 || nodes.length === 0) return undefined;
  const isNew = (workload: JsonObject): boolean => !all.some((pod) => owns(workload, pod));
  const mismatch = checkArchitecture(workloads.filter(isNew), nodes);
  if (mismatch !== undefined) return mismatch;
  const pods = all.filter((pod) => getNodeName(pod) !== undefined);
  const others = pods.filter(
    (pod) => isLongRunning(pod) && !workloads.some((workload) => owns(workload, pod)),
  );
  let capacities = listCapacities(nodes, others);
  const waiting: WantedPod[] = [];
  for (const workload of workloads) {
    const workloadPods = new Set(pods.filter((pod) => owns(workload, pod)));
    for (const desired of await podsOf(api, workload)) {
      const isStatefulSet = kindOf(workload) === "StatefulSet";
      const livePod = [...workloadPods].find(
        (pod) => !isStatefulSet || nameOf(pod) === nameOf(desired.pod),
      );
      if (livePod) workloadPods.delete(livePod);
      const capacity =
        livePod && capacities.find(({ node }) => nameOf(node) === getNodeName(livePod));
      if (capacity && keepsNode(desired, livePod, capacity)) {
        capacities = assignPod(capacities, capacity, desired);
      } else waiting.push(desired);
    }
  }
  // The scheduler prefers the emptiest node. Report a problem only if packing the fullest node first fails too.
  const problem = schedulePods(waiting, capacities, -1);
  return problem === undefined ? problem : schedulePods(waiting, capacities, 1) && problem;
}

/** Returns a message if no node has the image's CPU architecture. */
function checkArchitecture(
  workloads: readonly JsonObject[],
  nodes: readonly JsonObject[],
): string | undefined {
  const architectures = processorsOf(nodes);
  const path = ["spec", "template", "spec", "nodeSelector", "kubernetes.io/arch"];
  const desired = workloads.flatMap((workload) => textAt(workload, ...path) ?? []);
  const missing = desired.find(
    (architecture) => architectures.length > 0 && !architectures.includes(architecture),
  );
  if (missing === undefined) return undefined;
  const [architecture = ""] = architectures;
  return `The image is built for ${missing}, but the nodes are ${enumerated(architectures)}. Set \`image.build.platform\` to linux/${architecture}, or use another cluster.`;
}

/** Returns false for terminating, finished and Job pods, whose resources are freed soon. */
function isLongRunning(pod: JsonObject): boolean {
  const isTerminating = valueAt(pod, "metadata", "deletionTimestamp") !== undefined;
  const isDone = ["Succeeded", "Failed"].includes(textAt(pod, "status", "phase") ?? "");
  const owners = objectsAt(pod, "metadata", "ownerReferences");
  return !isTerminating && !isDone && !owners.some(({ kind }) => kind === "Job");
}

function getNodeName(pod: JsonObject): string | undefined {
  return textAt(pod, "spec", "nodeName");
}

function listCapacities(nodes: readonly JsonObject[], pods: readonly JsonObject[]): NodeCapacity[] {
  const byNode = new Map(nodes.map((node) => [nameOf(node), [] as JsonObject[]]));
  for (const pod of pods) byNode.get(getNodeName(pod))?.push(pod);
  return nodes.map((node) => getCapacity(node, byNode.get(nameOf(node)) ?? []));
}

function getCapacity(node: JsonObject, pods: readonly JsonObject[]): NodeCapacity {
  return { node, free: freeOn(node, pods), pods };
}

function keepsNode({ pod }: WantedPod, livePod: JsonObject, { free }: NodeCapacity): boolean {
  const requests = requestsOf(pod);
  return [requestsOf(livePod), free].some(
    (available) => listExceeded(requests, available).length === 0,
  );
}

function assignPod(
  capacities: readonly NodeCapacity[],
  chosen: NodeCapacity,
  { pod }: WantedPod,
): NodeCapacity[] {
  const fuller = getCapacity(chosen.node, [...chosen.pods, pod]);
  return capacities.map((capacity) => (capacity === chosen ? fuller : capacity));
}

/**
 * Assigns each pod to a node, and describes the first pod that fits nowhere. `order` 1 prefers the fullest node, -1 the
 * emptiest.
 */
function schedulePods(
  waiting: readonly WantedPod[],
  initial: readonly NodeCapacity[],
  order: 1 | -1,
): string | undefined {
  const choices = waiting.map((desired) => ({
    wanted: desired,
    count: initial.filter((capacity) => findObstacle(desired, capacity, initial) === undefined)
      .length,
  }));
  let capacities = initial;
  // Schedule the most constrained pods first.
  for (const { wanted: desired } of choices.sort((a, b) => a.count - b.count)) {
    const [best] = capacities
      .filter((capacity) => findObstacle(desired, capacity, capacities) === undefined)
      .sort((a, b) => order * ((a.free["cpu"] ?? 0) - (b.free["cpu"] ?? 0)));
    if (best === undefined) return describeUnschedulable(desired, capacities);
    capacities = assignPod(capacities, best, desired);
  }
  return undefined;
}

/** Returns why a node can't run a pod, as a clause that follows the node's name. */
function findObstacle(
  { pod, places: volumeAffinities }: WantedPod,
  { node, free }: NodeCapacity,
  capacities: readonly NodeCapacity[],
): string | undefined {
  if (!isSelected(pod, node)) return "doesn't match `scheduling`";
  if (!volumeAffinities.every((affinity) => isInTerms(affinity, node))) {
    return "can't access the pod's volume";
  }
  if (!tolerates(pod, node)) return "has an untolerated taint";
  if (!acceptsNeighbours(pod, node, capacities)) return "doesn't match the pod's affinity rules";
  const lacking = listExceeded(requestsOf(pod), free);
  return lacking.length === 0
    ? undefined
    : `has only ${enumerated(lacking.map((name) => formatAmount(name, free[name] ?? 0)))} free`;
}

/** Lists the resources whose request exceeds the free amount. */
function listExceeded(requests: Amounts, free: Amounts): string[] {
  // Allow for floating-point errors in sums of millicores.
  return Object.keys(requests).filter(
    (name) => (requests[name] ?? 0) > Math.max(0, (free[name] ?? 0) * (1 + 1e-9)),
  );
}

const maxListedNodes = 3;

function describeUnschedulable(desired: WantedPod, capacities: readonly NodeCapacity[]): string {
  const reasons = capacities.map(
    (capacity) =>
      `${nameOf(capacity.node) ?? ""} ${findObstacle(desired, capacity, capacities) ?? ""}`,
  );
  const more = reasons.length - maxListedNodes;
  const listed =
    more > 0 ? [...reasons.slice(0, maxListedNodes), `${more} more nodes are unsuitable`] : reasons;
  const requests = requestsOf(desired.pod);
  const amounts = ["cpu", "memory"]
    .map((name) => formatAmount(name, requests[name] ?? 0))
    .join(" and ");
  return (
    `Pod ${nameOf(desired.pod) ?? ""} requests ${amounts} and fits on no node (${listed.join("; ")}). ` +
    "Free up capacity or add a node, unless the cluster autoscales."
  );
}

function formatAmount(name: string, amount: number): string {
  const left = Math.max(0, amount);
  if (name === "cpu") return `${Math.round(left * 1000) / 1000} CPU`;
  return name === "memory" ? `${sizeText(left)} of memory` : `${left} ${name}`;
}
