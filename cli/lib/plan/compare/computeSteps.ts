import { cascadeFrom, isDeletedFirst } from "./cascade";
import { isRenamed, type Pair, Pairing } from "./matchResources";
import { Meanings } from "./normalizeGenerated";
import { difference } from "./resourceDiff";
import type { Side } from "./snapshot";
import { type Step, subjectOf } from "./step";

/** Computes the steps for the changed resources, in registration order like the Pulumi engine. */
export function stepsBetween(before: Side, after: Side): Step[] {
  const matcher = new Pairing(before);
  const names = new Meanings().add(...before.resources.map((resource) => ({ before: resource })));
  const replaced: Step[] = [];
  const steps = after.resources.flatMap((resource) => {
    const pair = matcher.match(resource);
    const resourceSteps = computeStep(pair, names.add(pair));
    for (const step of resourceSteps.filter(({ operation }) => operation === "replace")) {
      names.replaced.add(resource.key);
      replaced.push(step);
      if (isDeletedFirst(step)) names.cascade = cascadeFrom(replaced, before.resources);
    }
    return resourceSteps;
  });
  return [...steps, ...matcher.listUnmatched().flatMap((pair) => computeStep(pair, names))];
}

function computeStep(pair: Pair, names: Meanings): Step[] {
  const { before, after } = pair;
  const resource = after ?? before;
  if (resource === undefined) return [];
  const identity = subjectOf(resource);
  if (before === undefined || after === undefined) {
    const operation = before === undefined ? "create" : "delete";
    const isRefused = before?.lifecycle?.isProtected;
    return [{ ...identity, before, after, operation, changes: [], replacedBy: [], isRefused }];
  }
  const diff = difference(before, after, names);
  const step = { ...identity, before, after, ...diff };
  if (diff.replacedBy.length > 0) {
    // A cascading deletion happens before the update can remove the resource's protection.
    const isCascaded = names.cascade.has(before.key);
    const isProtected = isCascaded || after.lifecycle?.isProtected;
    const isRefused = before.lifecycle?.isProtected && isProtected;
    return [{ ...step, operation: "replace", isRefused }];
  }
  if (diff.changes.length > 0) return [{ ...step, operation: "update" }];
  return isRenamed(pair) ? [{ ...step, operation: "rename" }] : [];
}
