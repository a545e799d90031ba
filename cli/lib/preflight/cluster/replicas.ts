import {
  describeCriticalDomains,
  describeOutage,
  getQuorum,
  type Replica,
  zoneLabel,
} from "../../../../components/replicas";
import { describeBundledDatabase, findReplicas } from "../../frontend/replicas";
import { ApiError } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { isReady } from "../../kubernetes/podStatus";
import { frontEndsOf, objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../util/json";
import { enumeratedBriefly } from "../../util/text";
import type { Subject } from "../context";
import { fails, type Finding, ok, warning } from "../result";
import { isSelected, tolerates } from "./nodes";

/** Checks that all replicas are available, and that no single node's failure would stop the API. */
export async function checkAvailability({ api, stack }: Subject): Promise<Finding[]> {
  const findings = frontEndsOf(stack).map(async (statefulSet) => {
    const name = nameOf(statefulSet) ?? "";
    const replicas = await findReplicas(api, name, namespaceOf(statefulSet));
    const count = Number(valueAt(statefulSet, "spec", "replicas") ?? 1);
    const live = checkLiveReplicas(replicas);
    if (count < 2) return live;
    const nodes = await api.list("v1", "Node").catch(allowForbidden);
    const hasDatabase = objectsOf(stack, "StatefulSet").some(
      (workload) => nameOf(workload) === `${name}-database`,
    );
    const problems = [
      ...live,
      ...(nodes === undefined ? [] : checkNodes(statefulSet, count, nodes, replicas)),
      ...(hasDatabase ? [warning(describeBundledDatabase(name))] : []),
    ];
    if (problems.length > 0 || (nodes === undefined && replicas.length < 2)) return problems;
    return [ok(`${name} survives the failure of any one node.`)];
  });
  return (await Promise.all(findings)).flat();
}

function allowForbidden(error: unknown): undefined {
  if (error instanceof ApiError && error.code === 403) return undefined;
  throw error;
}

function checkLiveReplicas(replicas: readonly Replica[]): Finding[] {
  const outages = replicas.flatMap((replica) => {
    const text = describeOutage(replica);
    if (text === undefined) return [];
    // `up` may repair a pod, but can't repair a node.
    if (replica.outage?.cause === "nodeDown") return [fails(text)];
    return replicas.length < 2 ? [] : [warning(text)];
  });
  return [...outages, ...describeCriticalDomains(replicas).map(warning)];
}

/** Checks the nodes that can run the replicas. */
function checkNodes(
  statefulSet: JsonObject,
  count: number,
  all: readonly JsonObject[],
  replicas: readonly Replica[],
): Finding[] {
  const name = nameOf(statefulSet) ?? "";
  const pod = objectAt(statefulSet, "spec", "template");
  const nodes = all.filter(
    (node) => isSelected(pod, node) && tolerates(pod, omitTransientTaints(node)),
  );
  const problems = [
    describeShortage(name, count, nodes.length),
    describeSpareNodes(nodes, replicas),
    describeUnusedZones(name, nodes, replicas),
  ];
  return problems.filter((text) => text !== undefined).map(warning);
}

function describeShortage(name: string, replicas: number, nodes: number): string | undefined {
  if (nodes >= replicas) return undefined;
  const isCritical = Math.ceil(replicas / nodes) > replicas - getQuorum(replicas);
  const effect = isCritical ? "one node's failure would stop the API" : "some share a node";
  return `${name} has ${replicas} replicas, but only ${nodes} of the cluster's nodes can run them, so ${effect}. Add nodes, or check \`scheduling\`.`;
}

function describeSpareNodes(
  nodes: readonly JsonObject[],
  replicas: readonly Replica[],
): string | undefined {
  const used = new Set(replicas.map(({ node }) => node));
  const down = nodes.filter((node) => !isReady(node) && !used.has(nameOf(node)));
  if (down.length === 0) return undefined;
  const names = enumeratedBriefly(down.flatMap((node) => nameOf(node) ?? []));
  return `These nodes are NotReady: ${names}. Repair or remove them.`;
}

function describeUnusedZones(
  name: string,
  nodes: readonly JsonObject[],
  replicas: readonly Replica[],
): string | undefined {
  const zones = new Set(
    nodes.flatMap((node) => textAt(node, "metadata", "labels", zoneLabel) ?? []),
  );
  const [zone, ...others] = new Set(replicas.map((replica) => replica.zone));
  const isOneZone = replicas.length > 1 && others.length === 0;
  if (!isOneZone || zone === undefined || zones.size < 3) return undefined;
  return `All replicas of ${name} are in zone ${zone}, although the cluster has ${zones.size} zones. Follow "Move a replica to another node" in the manual.`;
}

/** Removes the taints of a node that is cordoned, NotReady or under pressure. */
function omitTransientTaints(node: JsonObject): JsonObject {
  const taints = objectsAt(node, "spec", "taints").filter(
    (taint) => textAt(taint, "key")?.startsWith("node.kubernetes.io/") !== true,
  );
  return { ...node, spec: { taints } };
}
