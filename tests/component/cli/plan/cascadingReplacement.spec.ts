import { expect } from "chai";
import type { StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import { computePlan } from "../../cli/lib/plan/plan";
import { snapshotInProcess } from "../support/inProcess";
import { listStepNames, listItemTexts } from "../support/plans";
import { cascadingProgram, expectedReplacements } from "../support/replacements";

describe("the plan for a custom program", () => {
  it("lists the resources that are replaced along with a fixed-name Secret, and the reason", async () => {
    const evaluateWith = (text: string): Promise<StackSnapshot> =>
      snapshotInProcess(cascadingProgram, { "cloud:args": { text } });
    const deployed = await evaluateWith("a");
    const plan = computePlan(deployed, await evaluateWith("bc"));
    expect(listStepNames(plan)).to.deep.equal(expectedReplacements.cascading);
    expect(listItemTexts(plan)).to.include(
      "!StatefulSet set is replaced (spec depends on Secret kept, which is deleted first).",
    );
  });
});
