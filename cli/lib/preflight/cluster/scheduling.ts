import { parseQuantity } from "../../../../components/validation";
import type {
  LabelSelector,
  LabelSelectorRequirement,
  Node,
  NodeSelector,
  Pod,
  PodAffinityTerm,
  PodTemplateSpec,
} from "../../kubernetes/kinds";
import {
  getLabel,
  getName,
  getNamespace,
  hasLabels,
  listKnownStrings,
} from "../../kubernetes/objects";
import { getKnownObject, listKnownItems } from "../../util/serialized";

/** Resource quantities by name: CPU in cores, memory in bytes, and other resources as counts. */
export type ResourceAmounts = Readonly<Record<string, number>>;

type Labels = Readonly<Record<string, string>>;

const required = "requiredDuringSchedulingIgnoredDuringExecution";

/** Returns a pod's effective requests: its containers plus sidecars, or its largest init step if that is higher. */
export function getPodRequests(pod: PodTemplateSpec): ResourceAmounts {
  let [sidecars, largest]: [ResourceAmounts, ResourceAmounts] = [{}, {}];
  for (const container of listKnownItems(pod.spec?.initContainers)) {
    const step = sum(sidecars, parseAmounts(container.resources?.requests));
    if (container.restartPolicy === "Always") sidecars = step;
    largest = combine(largest, step, Math.max);
  }
  const running = listKnownItems(pod.spec?.containers)
    .map((container) => parseAmounts(container.resources?.requests))
    .reduce(sum, sidecars);
  const containers = combine(running, largest, Math.max);
  return { ...sum(containers, parseAmounts(pod.spec?.overhead)), pods: 1 };
}

/** Returns a node's allocatable resources minus its pods' requests. */
export function getFreeResources(node: Node, pods: readonly Pod[]): ResourceAmounts {
  const used = pods.map(getPodRequests).reduce(sum, {});
  return combine(parseAmounts(node.status?.allocatable), used, (a, b) => a - b);
}

/** Lists the nodes' CPU architectures, such as "amd64". */
export function listArchitectures(nodes: readonly Node[]): string[] {
  const names = nodes.flatMap((node) => node.status?.nodeInfo?.architecture || []);
  return [...new Set(names)];
}

/** Returns true if a pod tolerates all of a node's NoSchedule and NoExecute taints. */
export function toleratesTaints(pod: PodTemplateSpec, node: Node): boolean {
  const tolerations = listKnownItems(pod.spec?.tolerations);
  const taints = (node.spec?.taints ?? []).filter(
    ({ effect }) => effect === "NoSchedule" || effect === "NoExecute",
  );
  return taints.every((taint) =>
    tolerations.some(
      ({ key = "", operator, value = "", effect = "" }) =>
        (key === "" || key === taint.key) &&
        (effect === "" || effect === taint.effect) &&
        (operator === "Exists" || value === (taint.value ?? "")),
    ),
  );
}

/** Returns true if a node satisfies a pod's `nodeSelector` and required node affinity. */
export function matchesNodeSelection(pod: PodTemplateSpec, node: Node): boolean {
  const affinity = pod.spec?.affinity?.nodeAffinity?.[required];
  return (
    hasLabels(node, getKnownObject(pod.spec?.nodeSelector) ?? {}) &&
    matchesNodeTerms(affinity, node)
  );
}

export function matchesNodeTerms(selector: NodeSelector | undefined, node: Node): boolean {
  const terms = listKnownItems(selector?.nodeSelectorTerms);
  const labels = node.metadata?.labels ?? {};
  const fields = { "metadata.name": getName(node) ?? "" };
  if (terms.length === 0) return true;
  return terms.some(
    (term) => matchesAll(term.matchExpressions, labels) && matchesAll(term.matchFields, fields),
  );
}

function matchesAll(expressions: LabelSelectorRequirement[] | undefined, labels: Labels): boolean {
  return listKnownItems(expressions).every((expression) => matchesExpression(expression, labels));
}

function matchesExpression(expression: LabelSelectorRequirement, labels: Labels): boolean {
  const values = listKnownStrings(expression.values);
  const value = labels[expression.key ?? ""];
  const isListed = typeof value === "string" && values.includes(value);
  switch (expression.operator) {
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
export function matchesPodAffinity(
  pod: PodTemplateSpec,
  node: Node,
  nodes: readonly { readonly node: Node; readonly pods: readonly Pod[] }[],
): boolean {
  const affinity = pod.spec?.affinity;
  const isNear = (term: PodAffinityTerm): boolean => {
    const key = term.topologyKey ?? "";
    const getDomain = (other: Node) => getLabel(other, key);
    const domain = getDomain(node);
    const near =
      domain === undefined ? [] : nodes.filter((other) => getDomain(other.node) === domain);
    return near.some(({ pods }) => pods.some((other) => matchesTerm(pod, term, other)));
  };
  return (
    !listKnownItems(affinity?.podAntiAffinity?.[required]).some(isNear) &&
    // Like the scheduler, accept a pod whose affinity matches only itself, because it is the first of its group.
    listKnownItems(affinity?.podAffinity?.[required]).every(
      (term) => isNear(term) || matchesTerm(pod, term, pod),
    )
  );
}

function matchesTerm(pod: PodTemplateSpec, term: PodAffinityTerm, other: Pod): boolean {
  const namespaces = listKnownStrings(term.namespaces);
  const isInNamespace =
    namespaces.length === 0
      ? getNamespace(pod) === getNamespace(other)
      : namespaces.includes(getNamespace(other) ?? "default");
  return isInNamespace && matchesLabelSelector(term.labelSelector, other);
}

export function matchesLabelSelector(
  selector: LabelSelector | undefined,
  pod: PodTemplateSpec,
): boolean {
  const labels = getKnownObject(pod.metadata?.labels) ?? {};
  const expressions = selector?.matchExpressions;
  return (
    hasLabels(pod, getKnownObject(selector?.matchLabels) ?? {}) && matchesAll(expressions, labels)
  );
}

function parseAmounts(quantities: Record<string, string | number> | undefined): ResourceAmounts {
  const found = Object.entries(getKnownObject(quantities) ?? {}).map(
    ([name, amount]) => [name, parseQuantity(String(amount))] as const,
  );
  return Object.fromEntries(found);
}

function sum(left: ResourceAmounts, right: ResourceAmounts): ResourceAmounts {
  return combine(left, right, (a, b) => a + b);
}

function combine(
  left: ResourceAmounts,
  right: ResourceAmounts,
  join: (a: number, b: number) => number,
): ResourceAmounts {
  const names = new Set([...Object.keys(left), ...Object.keys(right)]);
  return Object.fromEntries(
    [...names].map((name) => [name, join(left[name] ?? 0, right[name] ?? 0)]),
  );
}
