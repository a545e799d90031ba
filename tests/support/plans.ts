import { expect } from "chai";
import { computeSteps } from "../../cli/lib/plan/compare/computeSteps";
import type { SnapshotResource } from "../../cli/lib/plan/compare/snapshot";
import type { PlanStep } from "../../cli/lib/plan/compare/step";
import { type EnginePreview, type StackPlan, computePlan } from "../../cli/lib/plan/plan";
import { frontEnd, objectIn, sideOf } from "./sides";

/** Builds a plan step that changes one field of a Role. */
export function roleStep(before: string, after: string, name = "one"): PlanStep {
  const [step] = computeSteps(
    sideOf(objectIn("Role", { text: before }, name)),
    sideOf(objectIn("Role", { text: after }, name)),
  );
  if (step === undefined) throw new Error("The two Roles are identical");
  return step;
}

/** Builds a plan with one item for the front-end "one". A leading "!" marks the item as destructive. */
export function planOf(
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

export const quietPlan: StackPlan = { stack: "dev", sections: [], steps: [] };

/** Lists a plan's steps in alphabetical order, such as "update Role one". */
export function stepNames({ steps }: Pick<StackPlan, "steps">): string[] {
  return steps.map(({ operation, kind, name }) => `${operation} ${kind} ${name}`).sort();
}

/** Lists the texts of a plan's items in order. A destructive item starts with "!". */
export function texts({ sections }: Pick<StackPlan, "sections">): string[] {
  return sections.flatMap(({ items }) =>
    items.map(({ destructive, text }) => `${destructive ? "!" : ""}${text}`),
  );
}

/** Asserts that the plan's items start with the expected texts. */
export function expectTexts(plan: Pick<StackPlan, "sections">, expected: readonly string[]): void {
  const actual = texts(plan);
  const prefixes = actual.map((text, i) => text.slice(0, (expected[i] ?? "").length));
  expect(prefixes).to.deep.equal(expected, actual.join("\n"));
}

/** A front-end's resources before or after a change. */
export type Given = SnapshotResource | readonly SnapshotResource[] | undefined;

/** Computes the plan for a front-end whose resources change from `before` to `after`. */
export function changeOf(before: Given, after: Given): StackPlan {
  const toSnapshot = (resources: Given = []) => sideOf(frontEnd, ...[resources].flat());
  return computePlan(toSnapshot(before), toSnapshot(after));
}
