import { amountOf } from "../../../../components/validation";
import { isLabelled, nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { type JsonObject, objectAt, objectsAt, textAt, textsAt, valueAt } from "../../util/json";

/** Resource quantities by name: CPU in cores, memory in bytes, and other resources as counts. */
export type Amounts = Readonly<Record<string, number>>;

type Selector = JsonObject[string] | undefined;

const required = "requiredDuringSchedulingIgnoredDuringExecution";

/** Returns a pod's effective requests: its containers plus sidecars, or its largest init step if that is higher. */
export function requestsOf(pod: JsonObject): Amounts {
  let [sidecars, largest]: [Amounts, Amounts] = [{}, {}];
  for (const container of objectsAt(pod, "spec", "initContainers")) {
    const step = sum(sidecars, readAmounts(container, "resources", "requests"));
    if (container["restartPolicy"] === "Always") sidecars = step;
    largest = combine(largest, step, Math.max);
  }
  const running = objectsAt(pod, "spec", "containers")
    .map((container) => readAmounts(container, "resources", "requests"))
    .reduce(sum, sidecars);
  const containers = combine(running, largest, Math.max);
  return { ...sum(containers, readAmounts(pod, "spec", "overhead")), pods: 1 };
}

/** Returns a node's allocatable resources minus its pods' requests. */
export function freeOn(node: JsonObject, pods: readonly JsonObject[]): Amounts {
  const used = pods.map(requestsOf).reduce(sum, {});
  return combine(readAmounts(node, "status", "allocatable"), used, (a, b) => a - b);
}

/** Lists the nodes' CPU architectures, such as "amd64". */
export function processorsOf(nodes: readonly JsonObject[]): string[] {
  const names = nodes.flatMap((node) => textAt(node, "status", "nodeInfo", "architecture") ?? []);
  return [...new Set(names)];
}

/** Returns true if a pod tolerates all of a node's NoSchedule and NoExecute taints. */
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

/** Returns true if a node satisfies a pod's `nodeSelector` and required node affinity. */
export function isSelected(pod: JsonObject, node: JsonObject): boolean {
  const affinity = valueAt(pod, "spec", "affinity", "nodeAffinity", required);
  return isLabelled(node, objectAt(pod, "spec", "nodeSelector")) && isInTerms(affinity, node);
}

/** Returns true if a node selector has no terms, or any term matches the node. */
export function isInTerms(selector: Selector, node: JsonObject): boolean {
  const terms = objectsAt(selector, "nodeSelectorTerms");
  const labels = objectAt(node, "metadata", "labels");
  const fields = { "metadata.name": nameOf(node) ?? "" };
  const matches = (term: JsonObject): boolean =>
    matchesAll(term["matchExpressions"], labels) && matchesAll(term["matchFields"], fields);
  return terms.length === 0 || terms.some(matches);
}

function matchesAll(expressions: Selector, labels: JsonObject): boolean {
  return objectsAt(expressions).every((expression) => matchesExpression(expression, labels));
}

function matchesExpression(expression: JsonObject, labels: JsonObject): boolean {
  const [values, value] = [textsAt(expression, "values"), labels[textAt(expression, "key") ?? ""]];
  const isListed = typeof value === "string" && values.includes(value);
  switch (expression["operator"]) {
    case "In":
      return isListed;
    case "NotIn":
      return !isListed;
    case "Exists":
      return value !== undefined;
    case "DoesNotExist":
      return value === undefined;
    case "Gt":
      return Number(value) > Number(values[0]);
    case "Lt":
      return Number(value) < Number(values[0]);
    default:
      return true;
  }
}

/** Returns true if a node satisfies a pod's affinity and anti-affinity. The rules of the other pods are ignored. */
export function acceptsNeighbours(
  pod: JsonObject,
  node: JsonObject,
  nodes: readonly { readonly node: JsonObject; readonly pods: readonly JsonObject[] }[],
): boolean {
  const affinity = valueAt(pod, "spec", "affinity");
  const isNear = (term: JsonObject): boolean => {
    const key = textAt(term, "topologyKey") ?? "";
    const getDomain = (other: JsonObject) => textAt(other, "metadata", "labels", key);
    const domain = getDomain(node);
    const near =
      domain === undefined ? [] : nodes.filter((other) => getDomain(other.node) === domain);
    return near.some(({ pods }) => pods.some((other) => matchesTerm(pod, term, other)));
  };
  return (
    !objectsAt(affinity, "podAntiAffinity", required).some(isNear) &&
    // The first pod of a group with self-affinity has no pod to match yet.
    objectsAt(affinity, "podAffinity", required).every(
      (term) => isNear(term) || matchesTerm(pod, term, pod),
    )
  );
}

function matchesTerm(pod: JsonObject, term: JsonObject, other: JsonObject): boolean {
  const namespaces = textsAt(term, "namespaces");
  const isInNamespace =
    namespaces.length === 0
      ? namespaceOf(pod) === namespaceOf(other)
      : namespaces.includes(namespaceOf(other) ?? "default");
  return isInNamespace && isChosen(valueAt(term, "labelSelector"), other);
}

export function isChosen(selector: Selector, pod: JsonObject): boolean {
  const labels = objectAt(pod, "metadata", "labels");
  const expressions = valueAt(selector, "matchExpressions");
  return isLabelled(pod, objectAt(selector, "matchLabels")) && matchesAll(expressions, labels);
}

function readAmounts(value: JsonObject, ...path: string[]): Amounts {
  const found = Object.entries(objectAt(value, ...path)).map(
    ([name, amount]) => [name, amountOf(typeof amount === "object" ? "" : String(amount))] as const,
  );
  return Object.fromEntries(found);
}

function sum(left: Amounts, right: Amounts): Amounts {
  return combine(left, right, (a, b) => a + b);
}

function combine(left: Amounts, right: Amounts, join: (a: number, b: number) => number): Amounts {
  const names = new Set([...Object.keys(left), ...Object.keys(right)]);
  return Object.fromEntries(
    [...names].map((name) => [name, join(left[name] ?? 0, right[name] ?? 0)]),
  );
}
