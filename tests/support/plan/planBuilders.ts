import { expect } from "chai";
import type { SnapshotResource } from "../../../cli/lib/plan/compare/snapshot";
import type { PlanStep } from "../../../cli/lib/plan/compare/step";
import { compareSnapshots } from "../../../cli/lib/plan/compare/steps";
import { type EnginePreview, type StackPlan, computePlan } from "../../../cli/lib/plan/plan";
import { frontEndResource, buildFrontEndResource, buildStackSnapshot } from "./snapshotBuilders";

/** Builds a plan step that changes one field of a Role. */
export function buildRoleStep(before: string, after: string, name = "one"): PlanStep {
  const {
    steps: [step],
  } = compareSnapshots(
    buildStackSnapshot(buildFrontEndResource("Role", { text: before }, name)),
    buildStackSnapshot(buildFrontEndResource("Role", { text: after }, name)),
  );
  if (step === undefined) throw new Error("The two Roles are identical");
  return step;
}

/** Builds a plan with one item for the front-end "one". A leading "!" marks the item as destructive. */
export function buildSingleItemPlan(
  markedText: string,
  steps: readonly PlanStep[] = [],
  engine?: EnginePreview,
): StackPlan {
  const [destructive, text] = [markedText.startsWith("!"), markedText.replace(/^!/, "")];
  const items = [
    { code: "ResourceChanged", category: "object", destructive, text, steps: [] },
  ] as const;
  const sections = [{ frontEnd: "one", items }];
  return { stack: "dev", sections, steps, ...(engine === undefined ? {} : { engine }) };
}

export const emptyPlan: StackPlan = { stack: "dev", sections: [], steps: [] };

/** Lists a plan's steps in alphabetical order, such as "update Role one". */
export function listStepNames({ steps }: Pick<StackPlan, "steps">): string[] {
  return steps.map(({ operation, kind, name }) => `${operation} ${kind} ${name}`).sort();
}

/** Lists the texts of a plan's items in order. A destructive item starts with "!". */
export function listItemTexts({ sections }: Pick<StackPlan, "sections">): string[] {
  return sections.flatMap(({ items }) =>
    items.map(({ destructive, text }) => `${destructive ? "!" : ""}${text}`),
  );
}

/** Asserts that the plan's items start with the expected texts. */
export function expectItemTexts(
  plan: Pick<StackPlan, "sections">,
  expected: readonly string[],
): void {
  const actual = listItemTexts(plan);
  const prefixes = actual.map((text, i) => text.slice(0, (expected[i] ?? "").length));
  expect(prefixes).to.deep.equal(expected, actual.join("\n"));
}

/** A front-end's resources before or after a change. */
export type FrontEndResources = SnapshotResource | readonly SnapshotResource[] | undefined;

/** Computes the plan for a front-end whose resources change from `before` to `after`. */
export function planResourceChange(before: FrontEndResources, after: FrontEndResources): StackPlan {
  const toSnapshot = (resources: FrontEndResources = []) =>
    buildStackSnapshot(frontEndResource, ...[resources].flat());
  return computePlan(toSnapshot(before), toSnapshot(after));
}
