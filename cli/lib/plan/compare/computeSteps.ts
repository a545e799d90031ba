import { cascadeFrom, isDeletedFirst } from "./cascade";
import { isRenamed, type Pair, Pairing } from "./matchResources";
import { Meanings } from "./normalizeGenerated";
import { difference } from "./resourceDiff";
import type { Side } from "./snapshot";
import { type Step, subjectOf } from "./step";

/**
 * Compares two sides resource by resource, in the order in which the program declares them, as the engine does.
 * Unchanged resources aren't listed.
 */
export function stepsBetween(before: Side, after: Side): Step[] {
  const pairing = new Pairing(before);
  const meanings = new Meanings().add(...before.resources.map((one) => ({ before: one })));
  const replaced: Step[] = [];
  const steps = after.resources.flatMap((resource) => {
    const pair = pairing.pair(resource);
    const found = stepOf(pair, meanings.add(pair));
    for (const step of found.filter(({ operation }) => operation === "replace")) {
      meanings.renewed.add(resource.key);
      replaced.push(step);
      if (isDeletedFirst(step)) meanings.cascade = cascadeFrom(replaced, before.resources);
    }
    return found;
  });
  return [...steps, ...pairing.rest().flatMap((pair) => stepOf(pair, meanings))];
}

function stepOf(pair: Pair, meanings: Meanings): Step[] {
  const { before, after } = pair;
  const declared = after ?? before;
  if (declared === undefined) return [];
  const about = subjectOf(declared);
  if (before === undefined || after === undefined) {
    const operation = before === undefined ? "create" : "delete";
    const isRefused = before?.lifecycle?.isProtected;
    return [{ ...about, before, after, operation, changes: [], replacedBy: [], isRefused }];
  }
  const found = difference(before, after, meanings);
  const step = { ...about, before, after, ...found };
  if (found.replacedBy.length > 0) {
    // A resource that is deleted with another one is deleted before the update removes its protection.
    const isCascaded = meanings.cascade.has(before.key);
    const isProtected = isCascaded || after.lifecycle?.isProtected;
    const isRefused = before.lifecycle?.isProtected && isProtected;
    return [{ ...step, operation: "replace", isRefused }];
  }
  if (found.changes.length > 0) return [{ ...step, operation: "update" }];
  return isRenamed(pair) ? [{ ...step, operation: "rename" }] : [];
}
