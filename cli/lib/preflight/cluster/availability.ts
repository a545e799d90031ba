import {
  describeCriticalDomains,
  describeOutage,
  getQuorum,
  type Replica,
  zoneLabel,
} from "../../../../components/replicas";
import { describeBundledDatabase, findReplicas } from "../../frontend/replicas";
import { ApiError } from "../../kubernetes/client";
import type { Node, StatefulSet } from "../../kubernetes/kinds";
import { getLabel, getName, getNamespace, getReplicas } from "../../kubernetes/objects";
import { isReady } from "../../kubernetes/pods";
import { listFrontEndStatefulSets, listDesiredObjects } from "../../pulumi/desiredState";
import { formatShortList } from "../../util/format";
import { fail, pass, type PreflightContext, type PreflightFinding, warn } from "../check";
import { matchesNodeSelection, toleratesTaints } from "./scheduling";

/** Checks that all replicas are available, and that no single node's failure would stop the API. */
export async function checkAvailability(context: PreflightContext): Promise<PreflightFinding[]> {
  const { api, stack } = context;
  const findings = listFrontEndStatefulSets(stack).map(async (statefulSet) => {
    const name = getName(statefulSet) ?? "";
    const replicas = await findReplicas(api, name, getNamespace(statefulSet));
    const count = getReplicas(statefulSet);
    const live = checkLiveReplicas(replicas);
    if (count < 2) return live;
    const nodes = await api.list("v1", "Node").catch(allowForbidden);
    const hasDatabase = listDesiredObjects(stack, "StatefulSet").some(
      (workload) => getName(workload) === `${name}-database`,
    );
    const problems = [
      ...live,
      ...(nodes === undefined ? [] : checkNodes(statefulSet, count, nodes, replicas)),
      ...(hasDatabase ? [warn(describeBundledDatabase(name))] : []),
    ];
    if (problems.length > 0 || (nodes === undefined && replicas.length < 2)) return problems;
    return [pass(`${name} survives the failure of any one node.`)];
  });
  return (await Promise.all(findings)).flat();
}

function allowForbidden(error: unknown): undefined {
  if (error instanceof ApiError && error.code === 403) return undefined;
  throw error;
}

function checkLiveReplicas(replicas: readonly Replica[]): PreflightFinding[] {
  const outages = replicas.flatMap((replica) => {
    const text = describeOutage(replica);
    if (text === undefined) return [];
    // Fail only if the replica's node is down, because `up` may repair a pod but can't repair a node.
    if (replica.outage?.cause === "nodeDown") return [fail(text)];
    return replicas.length < 2 ? [] : [warn(text)];
  });
  return [...outages, ...describeCriticalDomains(replicas).map(warn)];
}

function checkNodes(
  statefulSet: StatefulSet,
  count: number,
  all: readonly Node[],
  replicas: readonly Replica[],
): PreflightFinding[] {
  const name = getName(statefulSet) ?? "";
  const pod = statefulSet.spec?.template ?? {};
  const nodes = all.filter(
    (node) => matchesNodeSelection(pod, node) && toleratesTaints(pod, omitTransientTaints(node)),
  );
  const problems = [
    describeShortage(name, count, nodes.length),
    describeSpareNodes(nodes, replicas),
    describeUnusedZones(name, nodes, replicas),
  ];
  return problems.filter((text) => text !== undefined).map(warn);
}

function describeShortage(name: string, replicas: number, nodes: number): string | undefined {
  if (nodes >= replicas) return undefined;
  const isCritical = Math.ceil(replicas / nodes) > replicas - getQuorum(replicas);
  const effect = isCritical ? "one node's failure would stop the API" : "some share a node";
  return `${name} has ${replicas} replicas, but only ${nodes} of the cluster's nodes can run them, so ${effect}. Add nodes, or check \`scheduling\`.`;
}

function describeSpareNodes(
  nodes: readonly Node[],
  replicas: readonly Replica[],
): string | undefined {
  const used = new Set(replicas.map(({ node }) => node));
  const down = nodes.filter((node) => !isReady(node) && !used.has(getName(node)));
  if (down.length === 0) return undefined;
  const names = formatShortList(down.flatMap((node) => getName(node) ?? []));
  return `These nodes are NotReady: ${names}. Repair or remove them.`;
}

function describeUnusedZones(
  name: string,
  nodes: readonly Node[],
  replicas: readonly Replica[],
): string | undefined {
  const zones = new Set(nodes.flatMap((node) => getLabel(node, zoneLabel) ?? []));
  const [zone, ...others] = new Set(replicas.map((replica) => replica.zone));
  const isOneZone = replicas.length > 1 && others.length === 0;
  if (!isOneZone || zone === undefined || zones.size < 3) return undefined;
  return `All replicas of ${name} are in zone ${zone}, although the cluster has ${zones.size} zones. Follow "Move a replica to another node" in the manual.`;
}

/** Removes the taints of a node that is cordoned, NotReady or under pressure. */
function omitTransientTaints(node: Node): Node {
  const taints = (node.spec?.taints ?? []).filter(
    (taint) => taint.key?.startsWith("node.kubernetes.io/") !== true,
  );
  return { ...node, spec: { taints } };
}
