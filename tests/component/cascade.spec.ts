import { expect } from "chai";
import type { StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import { computePlan } from "../../cli/lib/plan/plan";
import { sideInProcess } from "../support/inProcess";
import { stepNames, texts } from "../support/plans";
import { cascadingProgram, replacements } from "../support/replacements";

describe("the plan for objects of a program's own", () => {
  it("names what is replaced together with a Secret that keeps its name, and why", async () => {
    const sideWith = (text: string): Promise<StackSnapshot> =>
      sideInProcess(cascadingProgram, { "cloud:args": { text } });
    const deployed = await sideWith("a");
    const plan = computePlan(deployed, await sideWith("bc"));
    expect(stepNames(plan)).to.deep.equal(replacements.cascading);
    expect(texts(plan)).to.include(
      "!StatefulSet set is replaced (takes spec from Secret kept, which is deleted first).",
    );
  });
});
