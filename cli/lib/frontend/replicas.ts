import { describeOutage, readReplicas, type Replica } from "../../../components/replicas";
import { CodedError } from "../../../components/util";
import { ApiError, type KubeApi, type ObjectRef } from "../kubernetes/client";
import { findCommandPod } from "../kubernetes/frontEnd";
import type { StatefulSet } from "../kubernetes/kinds";
import { getObjectKey, getReplicas } from "../kubernetes/objects";
import { listFrontEndStatefulSets, type DesiredState } from "../pulumi/desiredState";
import { toSingleLine } from "../terminal/output";

type Reader = Pick<KubeApi, "find" | "list">;

/** Reads the live state of the replicas of a front-end's StatefulSet. */
export function readStatefulSetReplicas(api: Reader, statefulSet: StatefulSet): Promise<Replica[]> {
  const replicas = getReplicas(statefulSet);
  return readReplicas(api, { ...getObjectKey(statefulSet), replicas });
}

/**
 * Warns about the unavailable replicas of a front-end before a command runs in one of its pods.
 *
 * @throws if the node of that pod is down, because the API server would only give up after 30 seconds
 */
export async function checkReplicas(
  api: Reader,
  { name, pod }: { readonly name: string; readonly pod: ObjectRef },
  warn: (text: string) => void,
): Promise<void> {
  const replicas = await findReplicas(api, name, pod.namespace);
  const outages = replicas.filter(({ outage }) => outage !== undefined).map(formatOutage);
  if (replicas.some((replica) => replica.name === pod.name && isOnFailedNode(replica))) {
    const lines = [`Front-end ${name} can't be reached.`, ...outages];
    throw new CodedError("FrontEndUnreachable", lines.join("\n"));
  }
  if (replicas.length > 1) for (const outage of outages) warn(`Warning: ${outage}`);
}

const formatOutage = (replica: Replica): string => toSingleLine(describeOutage(replica) ?? "");
const isOnFailedNode = ({ outage }: Replica): boolean => outage?.cause === "nodeDown";

/** Returns true if a replica's node is down, and false if its pod is Ready but unreachable, as in a network partition. */
export function isNodeConfirmedDown(replica: Replica): boolean {
  const isReady = replica.pod?.status?.conditions?.some(
    ({ type, status }) => type === "Ready" && status === "True",
  );
  return isOnFailedNode(replica) && !(replica.isUnreachable && isReady === true);
}

/** Returns a one-line message for each replica whose node is down. */
export function describeNodeOutages(replicas: readonly Replica[]): string[] {
  return replicas.filter(isOnFailedNode).map(formatOutage);
}

/** Reads the replicas of a front-end by its name. Returns none if it isn't deployed, or if the user may only run commands. */
export async function findReplicas(
  api: Reader,
  name: string,
  namespace?: string,
): Promise<Replica[]> {
  try {
    const live = await api.find({ apiVersion: "apps/v1", kind: "StatefulSet", name, namespace });
    return live === undefined ? [] : await readStatefulSetReplicas(api, live);
  } catch (error) {
    if (error instanceof ApiError && error.code === 403) return [];
    throw error;
  }
}

/** Explains that a bundled database limits the availability of a front-end with several replicas. */
export function describeBundledDatabase(name: string): string {
  return `The failure of the node of pod ${name}-database-0 would stop the API, because all replicas use that database server. Use SQLite or an external database cluster.`;
}

/** A front-end and the pod in which to run OpenNebula commands: the leader, if there are several replicas. */
export interface FrontEndPod {
  readonly name: string;
  readonly namespace: string;
  readonly pod: ObjectRef;
}

export function listFrontEndPods(api: KubeApi, stack: DesiredState): Promise<FrontEndPod[]> {
  const frontEnds = listFrontEndStatefulSets(stack).map(async (statefulSet) => {
    return { ...getObjectKey(statefulSet), pod: await findCommandPod(api, statefulSet) };
  });
  return Promise.all(frontEnds);
}
