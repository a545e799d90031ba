import type { StackSnapshot } from "../../../cli/lib/plan/compare/snapshot";
import { expectCompletePlan, snapshotWith, typicalChanges } from "../../support/typicalChanges";

describe("the plan in words", function () {
  this.timeout(600_000);

  it("says each restart and names each argument, whatever follows on what", async () => {
    const sides: StackSnapshot[] = [];
    for (const { args } of typicalChanges) sides.push(await snapshotWith(args));
    for (const before of sides) for (const after of sides) expectCompletePlan(before, after);
  });
});
