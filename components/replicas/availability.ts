import { leaderLabel, getPodName, parseEvents } from "../kubernetes";
import type { Node, Pod } from "../kubeTypes";
import { shell } from "../util";
import {
  allowForbidden,
  findCondition,
  forbidden,
  isReady,
  type ObjectReader,
} from "./liveObjects";
import { exclusiveLabels, zoneLabel } from "./placement";
import { findStrandedVolume } from "./strandedVolume";

// Pod annotations with which replicas report unreachable peers.
const unreachableAnnotation = "opennebula-kubernetes/unreachable-replicas";
const heldAnnotation = "opennebula-kubernetes/rollout-waits-for";

/** Identifies the StatefulSet of a front-end. */
export interface ReplicaGroup {
  readonly name: string;
  readonly namespace: string;
  readonly replicas: number;
}

/** Why a replica is unavailable. */
export interface Outage {
  /**
   * "nodeDown": the node of the pod or of its volume has failed. "unschedulable": no node accepts the pod. "notReady":
   * the pod is missing, terminating, starting or failing on a healthy node.
   */
  readonly cause: "nodeDown" | "unschedulable" | "notReady";
  /** Why the replica is unavailable, as a clause such as "node n1 is NotReady". */
  readonly reason: string;
  /** One or more sentences that say what to do. */
  readonly remedy: string;
}

/** The live state of one replica. */
export interface Replica {
  /** Name of the pod. */
  readonly name: string;
  /** The replica's pod, or undefined if it doesn't exist. */
  readonly pod: Pod | undefined;
  readonly node: string | undefined;
  /** Zone of the replica's node. Undefined if the node has no zone label, or if the user may not read Nodes. */
  readonly zone: string | undefined;
  readonly isLeader: boolean;
  /** True if another replica has reported that it gets no response from this one. */
  readonly isUnreachable: boolean;
  /** Names of the unavailable replicas because of which this replica reports not ready, to block the rollout. */
  readonly holdsRolloutFor: readonly string[];
  /** Why the replica is unavailable, or undefined if it is available. */
  readonly outage: Outage | undefined;
}

/** Reads the state of a front-end's replicas, in the order of their ordinals. */
export async function readReplicas(reader: ObjectReader, group: ReplicaGroup): Promise<Replica[]> {
  const pods = selectPods(await reader.list("v1", "Pod", group.namespace), group);
  const unreachable = listUnreachable(pods);
  const replicas = Array.from({ length: group.replicas }, async (_, ordinal): Promise<Replica> => {
    const name = getPodName(group.name, ordinal);
    const pod = pods.find(({ metadata }) => metadata?.name === name);
    const nodeName = pod?.spec?.nodeName;
    const node = await readNode(reader, nodeName);
    const isUnreachable = unreachable.includes(name);
    const outage =
      findNodeOutage(pod, node, isUnreachable) ?? (await findPodOutage(reader, group, name, pod));
    return {
      name,
      pod,
      node: nodeName,
      isUnreachable,
      outage,
      zone: node === forbidden ? undefined : node?.metadata?.labels?.[zoneLabel],
      isLeader: pod !== undefined && hasLeaderLabel(pod) && outage?.cause !== "nodeDown",
      holdsRolloutFor: splitAnnotation(pod, heldAnnotation),
    };
  });
  return Promise.all(replicas);
}

/**
 * Lists the pods that can run commands: the leader first, then ready pods, then the others whose node isn't known to
 * have failed. A pod on a failed node keeps its leader label until another pod is elected.
 */
export function rankCommandPods(
  namespacePods: readonly Pod[],
  group: Pick<ReplicaGroup, "name">,
): { readonly name: string; readonly node: string }[] {
  const pods = selectPods(namespacePods, group);
  const unreachable = listUnreachable(pods);
  const getRank = (pod: Pod): number => (hasLeaderLabel(pod) ? 0 : isReady(pod) ? 1 : 2);
  return pods
    .filter((pod) => !isAbandoned(pod))
    .sort((a, b) => getRank(a) - getRank(b))
    .map(({ metadata, spec }) => ({ name: metadata?.name ?? "", node: spec?.nodeName ?? "" }))
    .filter(({ name, node }) => node !== "" && !unreachable.includes(name));
}

/** Describes an unavailable replica and the remedy, or returns undefined for an available one. */
export function describeOutage({ name, outage }: Replica): string | undefined {
  return outage && `Replica ${name} is unavailable: ${outage.reason}. ${outage.remedy}`;
}

// Select pods by name, because the placeholder pod of a new load balancer has the same labels as a replica.
function selectPods(pods: readonly Pod[], { name }: Pick<ReplicaGroup, "name">): Pod[] {
  return pods.filter(({ metadata }) => /^(.+)-\d+$/.exec(metadata?.name ?? "")?.[1] === name);
}

function hasLeaderLabel(pod: Pod): boolean {
  return Object.entries(leaderLabel).every(([key, value]) => pod.metadata?.labels?.[key] === value);
}

function splitAnnotation(pod: Pod | undefined, key: string): string[] {
  return pod?.metadata?.annotations?.[key]?.split(",") ?? [];
}

function listUnreachable(pods: readonly Pod[]): string[] {
  return pods
    .filter((pod) => !isAbandoned(pod))
    .flatMap((pod) => [
      ...(hasLeaderLabel(pod) ? splitAnnotation(pod, unreachableAnnotation) : []),
      // Also use what followers report about their peers, because a node failure may have left no leader.
      ...splitAnnotation(pod, heldAnnotation),
    ]);
}

/**
 * Returns true if the node controller has marked a pod as not ready because its node stopped responding. In that case
 * the condition Ready is false while ContainersReady is still true.
 */
function isAbandoned(pod: Pod): boolean {
  const [ready, containers] = ["Ready", "ContainersReady"].map((type) => findCondition(pod, type));
  const gates = pod.spec?.readinessGates ?? [];
  return ready?.status === "False" && containers?.status === "True" && gates.length === 0;
}

type NodeRead = Node | undefined | typeof forbidden;

async function readNode(reader: ObjectReader, name: string | undefined): Promise<NodeRead> {
  if (name === undefined) return undefined;
  return allowForbidden(reader.find({ apiVersion: "v1", kind: "Node", name }));
}

const replaceNodeHint =
  'Bring the node back. If it is gone for good, follow "Replace a failed node" in the manual.';

function findNodeOutage(
  pod: Pod | undefined,
  node: NodeRead,
  isUnreachable: boolean,
): Outage | undefined {
  const name = pod?.spec?.nodeName;
  if (pod === undefined || name === undefined) return undefined;
  const outage = { cause: "nodeDown", remedy: replaceNodeHint } as const;
  if (node === forbidden || node === undefined ? isAbandoned(pod) : !isReady(node)) {
    const state = node === undefined ? "no longer exists" : "is NotReady";
    return { ...outage, reason: `node ${name} ${state}` };
  }
  // Trust the leader's report: it notices a failed node in a few seconds, while Kubernetes takes up to 50.
  const seemsHealthy = isReady(pod) && pod.metadata?.deletionTimestamp === undefined;
  if (!isUnreachable || !seemsHealthy) return undefined;
  return {
    ...outage,
    reason: `the pod on node ${name} doesn't respond to the other replicas`,
    remedy: `Check node ${name} and its network. If the node is gone for good, follow "Replace a failed node" in the manual.`,
  };
}

async function findPodOutage(
  reader: ObjectReader,
  group: ReplicaGroup,
  name: string,
  pod: Pod | undefined,
): Promise<Outage | undefined> {
  const { namespace } = group;
  if (pod === undefined) {
    const remedy = `See ${shell`kubectl -n ${namespace} describe statefulset ${group.name}`}.`;
    return { cause: "notReady", reason: await explainMissingPod(reader, group), remedy };
  }
  const remedy = `See ${shell`kubectl -n ${namespace} describe pod ${name}`}.`;
  const node = pod.spec?.nodeName ?? "unknown";
  if (pod.metadata?.deletionTimestamp !== undefined) {
    return { cause: "notReady", reason: `the pod is terminating on node ${node}`, remedy };
  }
  if (isReady(pod) || splitAnnotation(pod, heldAnnotation).length > 0) return undefined;
  const scheduled = findCondition(pod, "PodScheduled");
  if (scheduled?.status === "False") {
    return explainUnschedulable(reader, group, pod, scheduled.message);
  }
  return { cause: "notReady", reason: `the pod isn't ready on node ${node}`, remedy };
}

/** Says why a pod doesn't exist. Only the StatefulSet's latest event counts, because an earlier rejection may be resolved. */
async function explainMissingPod(reader: ObjectReader, group: ReplicaGroup): Promise<string> {
  const events = await allowForbidden(reader.list("v1", "Event", group.namespace));
  const latest = parseEvents(events === forbidden ? [] : events)
    .filter(({ kind, name }) => kind === "StatefulSet" && name === group.name)
    .at(-1);
  return latest?.reason === "FailedCreate"
    ? `the pod can't be created (${latest.message})`
    : "the pod doesn't exist";
}

async function explainUnschedulable(
  reader: ObjectReader,
  { name, namespace }: ReplicaGroup,
  pod: Pod,
  message = "the scheduler gives no reason",
): Promise<Outage> {
  const volume = await findStrandedVolume(reader, namespace, pod);
  if (volume?.isCordoned === false) {
    return { cause: "nodeDown", reason: volume.reason, remedy: replaceNodeHint };
  }
  if (volume !== undefined) {
    const remedy = "Uncordon the node when its maintenance is complete.";
    return { cause: "unschedulable", reason: volume.reason, remedy };
  }
  const nodes: Node[] | typeof forbidden = await allowForbidden(reader.list("v1", "Node"));
  const states = (nodes === forbidden ? [] : nodes).flatMap(describeUnusableNode).slice(0, 5);
  const removals = Object.values(exclusiveLabels).map((label) => `${label}-`);
  const release = shell`kubectl -n ${namespace} label pods -l ${`app.kubernetes.io/instance=${name}`} ${removals}`;
  return {
    cause: "unschedulable",
    reason: `no node accepts the pod (${[...states, message.replace(/\.$/, "")].join("; ")})`,
    remedy: `Uncordon, repair or add a node. To let replicas share a node or zone instead, run ${release}.`,
  };
}

function describeUnusableNode(node: Node): string[] {
  const name = node.metadata?.name ?? "";
  if (!isReady(node)) return [`node ${name} is NotReady`];
  return node.spec?.unschedulable === true ? [`node ${name} is cordoned`] : [];
}
