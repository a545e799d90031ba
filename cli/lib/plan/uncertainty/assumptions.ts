// Marks the steps and items that follow from an assumption about an unknown value.
import { componentType } from "../../../../components/util";
import { unknownPlaceholderPattern } from "../../evaluate/resources/origins";
import { formatShortList } from "../../util/format";
import { isWithinField } from "../compare/replacement";
import type { PlanStep } from "../compare/step";
import type { Comparison } from "../compare/steps";
import { createCaveat, type PlanItem } from "../item";
import { describeOriginChanges, listAssumedChanges, toInputPath } from "../unknowns";

/** Lists the unknown values on which either revision can branch. */
export function listPlainUnknowns({
  before,
  after,
}: Pick<Comparison, "before" | "after">): string[] {
  return [...new Set([before, after].flatMap((side) => side.plainUnknowns ?? []))].sort();
}

/** Returns the steps that the update may not perform at all. */
export function findAssumedSteps(comparison: Comparison): Set<PlanStep> {
  const { after, steps } = comparison;
  if (listPlainUnknowns(comparison).length > 0) return new Set(steps);
  const assumed = new Map<string, PlanStep>();
  const frontEnds = new Set<string | undefined>();
  for (const step of steps) {
    const { frontEnd, sources = {} } = step.after ?? {};
    const isChild = frontEnd !== undefined && step.type !== componentType;
    if (isChild && findComponentStep(steps, frontEnd) !== undefined) continue;
    // If a front-end's inputs are the same, only a transform can give its objects another unknown value.
    const hasAssumption = isChild
      ? JSON.stringify(step.changes).search(unknownPlaceholderPattern) >= 0
      : listAssumedChanges(after, step).length > 0;
    const isConsequence =
      step.before !== undefined &&
      Object.values(sources)
        .flat()
        .some((key) => assumed.has(key));
    if (!hasAssumption && !isConsequence) continue;
    assumed.set(step.key, step);
    if (frontEnd !== undefined) frontEnds.add(frontEnd);
  }
  // A front-end's objects hold digests of its inputs, which don't show the input that has changed them.
  return new Set(
    steps.filter(
      (step) => assumed.has(step.key) || frontEnds.has((step.after ?? step.before)?.frontEnd),
    ),
  );
}

function findComponentStep(steps: readonly PlanStep[], frontEnd: string | undefined) {
  return steps.find(({ type, name }) => type === componentType && name === frontEnd);
}

/** Marks the items of a section that rest on an assumption, and puts the assumptions before them. */
export function qualifyItems(
  comparison: Comparison,
  assumed: ReadonlySet<PlanStep>,
  frontEnd: string | undefined,
  items: readonly PlanItem[],
): PlanItem[] {
  const component = findComponentStep(comparison.steps, frontEnd);
  const changes = component === undefined ? [] : listAssumedChanges(comparison.after, component);
  const paths = changes.map(({ path }) => toInputPath(path));
  const canBranch = listPlainUnknowns(comparison).length > 0;
  const isKnownInput = (name: string): boolean =>
    !canBranch &&
    paths.length > 0 &&
    !paths.some((path) => isWithinField(path, name) || isWithinField(name, path));
  const qualified = items.map((item) => {
    const { inputs = [] } = item.restart ?? item;
    const steps =
      item.steps.length > 0 ? item.steps : comparison.steps.filter(({ isRejected }) => isRejected);
    const hasKnownReasons = inputs.length > 0 && inputs.every(isKnownInput);
    const isAssumed = !hasKnownReasons && steps.some((step) => assumed.has(step));
    return isAssumed ? markUncertain(item) : item;
  });
  return [...describeOriginChanges(changes), ...qualified];
}

/** Marks an item as resting on an assumption. */
export function markUncertain(item: PlanItem): PlanItem {
  if (item.category === "unknown" || item.isAssumed) return item;
  return { ...item, isUncertain: true, isAssumed: true, text: `Uncertain: ${item.text}` };
}

/** Reports that the update may run other code than the evaluation did. */
export function describeBranches(comparison: Comparison): PlanItem[] {
  const values = listPlainUnknowns(comparison);
  const text = `The program can branch on values that are unknown offline (${formatShortList(values)}), so the update may differ from this plan.`;
  if (values.length === 0 || comparison.steps.length === 0) return [];
  const isStanding = values.every((value) => comparison.before.plainUnknowns?.includes(value));
  return [{ ...createCaveat(text), isStanding }];
}
