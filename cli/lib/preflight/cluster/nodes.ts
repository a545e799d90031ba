import { amountOf } from "../../../../components/validation";
import { isLabelled, nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import {
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
} from "../../util/json";

/** Amounts of CPU, memory and whatever else a node has, in cores, bytes and pieces. */
export type Amounts = Readonly<Record<string, number>>;

const required = "requiredDuringSchedulingIgnoredDuringExecution";

/** What a pod asks for: its containers, and at least what the largest step of its start takes. */
export function requestsOf(pod: JsonObject): Amounts {
  let [staying, largest]: [Amounts, Amounts] = [{}, {}];
  for (const one of objectsAt(pod, "spec", "initContainers")) {
    const step = sum(staying, amountsAt(one, "resources", "requests"));
    if (one["restartPolicy"] === "Always") staying = step;
    largest = combined(largest, step, Math.max);
  }
  const running = objectsAt(pod, "spec", "containers")
    .map((one) => amountsAt(one, "resources", "requests"))
    .reduce(sum, staying);
  const containers = combined(running, largest, Math.max);
  return { ...sum(containers, amountsAt(pod, "spec", "overhead")), pods: 1 };
}

/** What a node has left beside its pods. */
export function freeOn(node: JsonObject, pods: readonly JsonObject[]): Amounts {
  const used = pods.map(requestsOf).reduce(sum, {});
  return combined(amountsAt(node, "status", "allocatable"), used, (a, b) => a - b);
}

/** The kinds of processors in a cluster, such as "amd64". */
export function processorsOf(nodes: readonly JsonObject[]): string[] {
  const kinds = nodes.flatMap((node) => textAt(node, "status", "nodeInfo", "architecture") ?? []);
  return [...new Set(kinds)];
}

/** True if a pod tolerates all taints that keep others away. */
export function tolerates(pod: JsonObject, node: JsonObject): boolean {
  const tolerations = objectsAt(pod, "spec", "tolerations");
  const taints = objectsAt(node, "spec", "taints").filter(
    ({ effect }) => effect === "NoSchedule" || effect === "NoExecute",
  );
  return taints.every((taint) =>
    tolerations.some(
      ({ key = "", operator, value = "", effect = "" }) =>
        (key === "" || key === taint["key"]) &&
        (effect === "" || effect === taint["effect"]) &&
        (operator === "Exists" || value === (taint["value"] ?? "")),
    ),
  );
}

/** True if a node is one that a pod selects by labels or by its affinity. */
export function isSelected(pod: JsonObject, node: JsonObject): boolean {
  const affinity = valueAt(pod, "spec", "affinity", "nodeAffinity", required);
  return isLabelled(node, objectAt(pod, "spec", "nodeSelector")) && isInTerms(affinity, node);
}

/** True if one of a selector's terms fits a node, or there are none. */
export function isInTerms(selector: ReturnType<typeof valueAt>, node: JsonObject): boolean {
  const terms = objectsAt(selector, "nodeSelectorTerms");
  const labels = objectAt(node, "metadata", "labels");
  const fields = { "metadata.name": nameOf(node) ?? "" };
  return (
    terms.length === 0 ||
    terms.some(
      (term) =>
        objectsAt(term, "matchExpressions").every((one) => holdsFor(one, labels)) &&
        objectsAt(term, "matchFields").every((one) => holdsFor(one, fields)),
    )
  );
}

/** True if labels are as an expression of a selector wants them. */
function holdsFor(expression: JsonObject, labels: JsonObject): boolean {
  const [values, own] = [textsAt(expression, "values"), labels[textAt(expression, "key") ?? ""]];
  const isListed = typeof own === "string" && values.includes(own);
  switch (expression["operator"]) {
    case "In":
      return isListed;
    case "NotIn":
      return !isListed;
    case "Exists":
      return own !== undefined;
    case "DoesNotExist":
      return own === undefined;
    case "Gt":
      return Number(own) > Number(values[0]);
    case "Lt":
      return Number(own) < Number(values[0]);
    default:
      return true;
  }
}

/** A node with its pods. */
interface Neighbours {
  readonly node: JsonObject;
  readonly pods: readonly JsonObject[];
}

/** True if a pod may be on a node beside the pods that are there: what it asks of neighbours, and not what they ask. */
export function acceptsNeighbours(
  pod: JsonObject,
  node: JsonObject,
  rooms: readonly Neighbours[],
): boolean {
  const affinity = valueAt(pod, "spec", "affinity");
  const isNear = (term: JsonObject): boolean => {
    const place = placeOf(node, term);
    const near = rooms.filter((one) => place !== undefined && placeOf(one.node, term) === place);
    return near.some(({ pods }) => pods.some((other) => isMeant(pod, term, other)));
  };
  return (
    !objectsAt(affinity, "podAntiAffinity", required).some(isNear) &&
    // The first of pods that want to be together finds none.
    objectsAt(affinity, "podAffinity", required).every(
      (term) => isNear(term) || isMeant(pod, term, pod),
    )
  );
}

function placeOf(node: JsonObject, term: JsonObject): string | undefined {
  return textAt(node, "metadata", "labels", textAt(term, "topologyKey") ?? "");
}

function isMeant(pod: JsonObject, term: JsonObject, other: JsonObject): boolean {
  const namespaces = textsAt(term, "namespaces");
  const isThere =
    namespaces.length === 0
      ? namespaceOf(pod) === namespaceOf(other)
      : namespaces.includes(namespaceOf(other) ?? "default");
  return isThere && isChosen(valueAt(term, "labelSelector"), other);
}

/** True if a selector of labels chooses a pod. */
export function isChosen(selector: Json | undefined, pod: JsonObject): boolean {
  const labels = objectAt(pod, "metadata", "labels");
  return (
    isLabelled(pod, objectAt(selector, "matchLabels")) &&
    objectsAt(selector, "matchExpressions").every((one) => holdsFor(one, labels))
  );
}

function amountsAt(value: JsonObject, ...path: string[]): Amounts {
  const found = Object.entries(objectAt(value, ...path)).map(
    ([name, amount]) => [name, amountOf(typeof amount === "object" ? "" : String(amount))] as const,
  );
  return Object.fromEntries(found);
}

function sum(one: Amounts, other: Amounts): Amounts {
  return combined(one, other, (a, b) => a + b);
}

function combined(one: Amounts, other: Amounts, join: (a: number, b: number) => number): Amounts {
  const names = new Set([...Object.keys(one), ...Object.keys(other)]);
  return Object.fromEntries(
    [...names].map((name) => [name, join(one[name] ?? 0, other[name] ?? 0)]),
  );
}
