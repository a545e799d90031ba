import type {
  Node,
  NodeSelectorTerm,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
} from "../kubeTypes";
import { allowForbidden, forbidden, isReady, type ObjectReader } from "./liveObjects";

/** A volume of a pod that no schedulable node can mount. */
export interface StrandedVolume {
  /** True if the volume's nodes are only cordoned, and false if they are NotReady or deleted. */
  readonly isCordoned: boolean;
  /** Names the PVC and its nodes, such as "PVC data-one-0 is bound to node n1, which is NotReady". */
  readonly reason: string;
}

/**
 * Finds a volume that keeps a pod from being scheduled, because the volume is local to a node or zone that is
 * unavailable. Returns undefined if there is none, or if the user may not read Nodes and PersistentVolumes.
 */
export async function findStrandedVolume(
  reader: ObjectReader,
  namespace: string,
  pod: Pod,
): Promise<StrandedVolume | undefined> {
  const claims = (pod.spec?.volumes ?? []).flatMap(
    (volume) => volume.persistentVolumeClaim?.claimName ?? [],
  );
  for (const claim of claims) {
    const terms = await readNodeTerms(reader, namespace, claim);
    if (terms.length === 0) continue;
    const allNodes: Node[] | typeof forbidden = await allowForbidden(reader.list("v1", "Node"));
    if (allNodes === forbidden) return undefined;
    const nodes = allNodes.filter((node) => terms.some((term) => matchesTerm(node, term)));
    if (nodes.some((node) => isReady(node) && node.spec?.unschedulable !== true)) continue;
    const isCordoned = nodes.some(isReady);
    const state =
      nodes.length === 0 ? "no longer exists" : isCordoned ? "is cordoned" : "is NotReady";
    const names = nodes.length === 0 ? terms.flatMap(listValues) : nodes.map(getName);
    return {
      isCordoned,
      reason: `PVC ${claim} is bound to node ${names.join(" or ")}, which ${state}`,
    };
  }
  return undefined;
}

async function readNodeTerms(
  reader: ObjectReader,
  namespace: string,
  name: string,
): Promise<readonly NodeSelectorTerm[]> {
  const reference = { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace };
  const claim: PersistentVolumeClaim | undefined = await reader.find(reference);
  const volumeName = claim?.spec?.volumeName;
  if (volumeName === undefined) return [];
  const volume: PersistentVolume | undefined | typeof forbidden = await allowForbidden(
    reader.find({ apiVersion: "v1", kind: "PersistentVolume", name: volumeName }),
  );
  return volume === forbidden
    ? []
    : (volume?.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? []);
}

// Provisioners only use the operator In. Any other operator counts as a match, so that no volume is reported falsely.
function matchesTerm(
  node: Node,
  { matchExpressions = [], matchFields = [] }: NodeSelectorTerm,
): boolean {
  const facts: Readonly<Record<string, string>> = {
    ...node.metadata?.labels,
    "metadata.name": getName(node),
  };
  return [...matchExpressions, ...matchFields].every(
    ({ key = "", operator, values = [] }) =>
      operator !== "In" || values.some((value) => value === facts[key]),
  );
}

function listValues({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm): string[] {
  return [...matchExpressions, ...matchFields].flatMap(({ values = [] }) => values);
}

function getName(node: Node): string {
  return node.metadata?.name ?? "";
}
