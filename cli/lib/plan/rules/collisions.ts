// What deleting one of the program's own Kubernetes objects does to other resources.
import { getName, getNamespace } from "../../kubernetes/objects";
import type { SnapshotResource, StackSnapshot } from "../compare/snapshot";
import type { PlanStep } from "../compare/step";
import { formatObject } from "../frontEnd";
import { createItem, type PlanItem } from "../item";
import { isObjectRetained } from "./resources";

/** Describes the deleted objects that another resource creates, and the deleted namespaces of front-ends. */
export function describeCollisions(steps: readonly PlanStep[], after: StackSnapshot): PlanItem[] {
  const created = new Set(
    steps.flatMap((step) => (step.operation === "create" && identify(step.after)) || []),
  );
  const deleted = steps.filter((step) => step.operation === "delete" && !isObjectRetained(step));
  return deleted.flatMap((step) => {
    const object = formatObject(step);
    const texts = [
      created.has(identify(step.before) ?? "") &&
        `The resource ${step.name} is renamed without an alias, but ${object} keeps its name. The update fails because the object already exists, or deletes it last. Add an alias for the previous resource.`,
      ...listFrontEndsIn(step, after).map(
        (name) => `Deleting ${object} also deletes front-end ${name} and its PVCs.`,
      ),
    ].filter((text) => text !== false);
    return texts.map((text) => createItem("ResourceDestroyed", text, [], true));
  });
}

/** Identifies a Kubernetes object that has a fixed name. */
function identify(resource: SnapshotResource | undefined): string | undefined {
  if (!resource?.type.startsWith("kubernetes:") || resource.generatedName) return undefined;
  const { provider, type, inputs } = resource;
  return getName(inputs) && [provider?.key, type, getNamespace(inputs), getName(inputs)].join();
}

function listFrontEndsIn({ before, type }: PlanStep, { resources }: StackSnapshot): string[] {
  if (type !== "kubernetes:core/v1:Namespace" || before === undefined) return [];
  const isInside = ({ inputs, provider }: SnapshotResource): boolean =>
    provider?.key === before.provider?.key && getNamespace(inputs) === getName(before.inputs);
  const statefulSets = resources.filter((each) => each.type.endsWith(":StatefulSet"));
  return [...new Set(statefulSets.filter(isInside).flatMap(({ frontEnd }) => frontEnd ?? []))];
}
