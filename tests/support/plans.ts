import { expect } from "chai";
import { stepsBetween } from "../../cli/lib/plan/compare/computeSteps";
import type { Declared } from "../../cli/lib/plan/compare/snapshot";
import type { Step } from "../../cli/lib/plan/compare/step";
import { type EngineView, type Plan, planBetween } from "../../cli/lib/plan/plan";
import { frontEnd, objectIn, sideOf } from "./sides";

/** A step in which a field of a Role changes. */
export function roleStep(before: string, after: string, name = "one"): Step {
  const [step] = stepsBetween(
    sideOf(objectIn("Role", { text: before }, name)),
    sideOf(objectIn("Role", { text: after }, name)),
  );
  if (step === undefined) throw new Error("nothing changes");
  return step;
}

/** A plan of front-end one with one sentence, a grave one if it begins with "!". */
export function planOf(words: string, steps: readonly Step[] = [], engine?: EngineView): Plan {
  const [grave, text] = [words.startsWith("!"), words.replace(/^!/, "")];
  const sentences = [{ weight: "object", grave, text, about: [] }] as const;
  const chapters = [{ frontEnd: "one", sentences }];
  return { stack: "dev", chapters, steps, ...(engine === undefined ? {} : { engine }) };
}

export const quietPlan: Plan = { stack: "dev", chapters: [], steps: [] };

/** What happens to each resource, such as "update Role one", in the alphabet's order. */
export function stepNames({ steps }: Pick<Plan, "steps">): string[] {
  return steps.map(({ operation, kind, name }) => `${operation} ${kind} ${name}`).sort();
}

/** The plan's sentences in their order; a grave one begins with "!". */
export function texts({ chapters }: Pick<Plan, "chapters">): string[] {
  return chapters.flatMap(({ sentences }) =>
    sentences.map(({ grave, text }) => `${grave ? "!" : ""}${text}`),
  );
}

/** Expects that the plan has these sentences. Of each, the beginning is enough. */
export function expectTexts(plan: Pick<Plan, "chapters">, expected: readonly string[]): void {
  const said = texts(plan);
  const beginnings = said.map((text, i) => text.slice(0, (expected[i] ?? "").length));
  expect(beginnings).to.deep.equal(expected, said.join("\n"));
}

/** What a front-end has before or after a change. */
export type Given = Declared | readonly Declared[] | undefined;

/** The plan for a front-end that gets and loses these resources. */
export function changeOf(before: Given, after: Given): Plan {
  const side = (given: Given = []) => sideOf(frontEnd, ...[given].flat());
  return planBetween(side(before), side(after));
}

/** A test for each change of a front-end, and the sentences about it. */
export function testTexts(
  cases: readonly (readonly [before: Given, after: Given, ...sentences: string[]])[],
): void {
  for (const [before, after, ...sentences] of cases) {
    it(`is described by: ${sentences.join(" … ")}`, () => {
      expectTexts(changeOf(before, after), sentences);
    });
  }
}
