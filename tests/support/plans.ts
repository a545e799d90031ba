import { expect } from "chai";
import { computeSteps } from "../../cli/lib/plan/compare/computeSteps";
import type { SnapshotResource } from "../../cli/lib/plan/compare/snapshot";
import type { PlanStep } from "../../cli/lib/plan/compare/step";
import { type EnginePreview, type StackPlan, computePlan } from "../../cli/lib/plan/plan";
import { frontEnd, objectIn, sideOf } from "./sides";

/** A step in which a field of a Role changes. */
export function roleStep(before: string, after: string, name = "one"): PlanStep {
  const [step] = computeSteps(
    sideOf(objectIn("Role", { text: before }, name)),
    sideOf(objectIn("Role", { text: after }, name)),
  );
  if (step === undefined) throw new Error("nothing changes");
  return step;
}

/** A plan of front-end one with one sentence, a grave one if it begins with "!". */
export function planOf(
  words: string,
  steps: readonly PlanStep[] = [],
  engine?: EnginePreview,
): StackPlan {
  const [grave, text] = [words.startsWith("!"), words.replace(/^!/, "")];
  const sentences = [
    { code: "ResourceChanged", category: "object", destructive: grave, text, steps: [] },
  ] as const;
  const chapters = [{ frontEnd: "one", items: sentences }];
  return { stack: "dev", sections: chapters, steps, ...(engine === undefined ? {} : { engine }) };
}

export const quietPlan: StackPlan = { stack: "dev", sections: [], steps: [] };

/** What happens to each resource, such as "update Role one", in the alphabet's order. */
export function stepNames({ steps }: Pick<StackPlan, "steps">): string[] {
  return steps.map(({ operation, kind, name }) => `${operation} ${kind} ${name}`).sort();
}

/** The plan's sentences in their order; a grave one begins with "!". */
export function texts({ sections }: Pick<StackPlan, "sections">): string[] {
  return sections.flatMap(({ items }) =>
    items.map(({ destructive, text }) => `${destructive ? "!" : ""}${text}`),
  );
}

/** Expects that the plan has these sentences. Of each, the beginning is enough. */
export function expectTexts(plan: Pick<StackPlan, "sections">, expected: readonly string[]): void {
  const said = texts(plan);
  const beginnings = said.map((text, i) => text.slice(0, (expected[i] ?? "").length));
  expect(beginnings).to.deep.equal(expected, said.join("\n"));
}

/** What a front-end has before or after a change. */
export type Given = SnapshotResource | readonly SnapshotResource[] | undefined;

/** The plan for a front-end that gets and loses these resources. */
export function changeOf(before: Given, after: Given): StackPlan {
  const side = (given: Given = []) => sideOf(frontEnd, ...[given].flat());
  return computePlan(side(before), side(after));
}
