import type { Side } from "../../../cli/lib/plan/compare/snapshot";
import { expectAllSaid, sideWith, typicalChanges } from "../../support/typicalChanges";

describe("the plan in words", function () {
  this.timeout(600_000);

  it("says each restart and names each argument, whatever follows on what", async () => {
    const sides: Side[] = [];
    for (const { args } of typicalChanges) sides.push(await sideWith(args));
    for (const before of sides) for (const after of sides) expectAllSaid(before, after);
  });
});
