import { expect } from "chai";
import { findStatus } from "../../../scripts/docs/compatibility";

// docs.spec.ts checks that the page has these statuses.
describe("the status in the compatibility table", () => {
  const cell = "`long/engine/quickstart`";
  const quickstart = {
    packages: "real",
    versions: {},
    passed: 3,
    failed: 0,
    skipped: 0,
    specs: "engine/quickstart.spec.ts",
  } as const;

  it("is Tested if the spec's shard has passed, or CI runs the spec", () => {
    expect(findStatus(cell, { quickstart })).to.equal("Tested");
    expect(findStatus("`engine/deployment`", {})).to.equal("Tested");
  });

  for (const [reason, change] of [
    ["has failed", { failed: 1 }],
    ["has skipped a test", { skipped: 1 }],
    ["has run no test", { passed: 0 }],
    ["ran with stub packages", { packages: "stub" }],
    ["ran without the spec", { specs: "engine/other.spec.ts" }],
  ] as const) {
    it(`isn't Tested if the shard ${reason}`, () => {
      expect(findStatus(cell, { quickstart: { ...quickstart, ...change } })).to.equal(
        "No recorded pass",
      );
    });
  }

  it("isn't Tested unless the current shard of every spec has a result", () => {
    expect(findStatus(cell, { engine: quickstart })).to.equal("No recorded pass");
    expect(findStatus(`${cell}, \`long/image/undo\``, { quickstart })).to.equal("No recorded pass");
  });

  it("isn't Tested if the spec doesn't select the platform", () => {
    expect(findStatus(`Manual: ${cell}`, { quickstart })).to.equal("No recorded pass");
  });

  it("is Untested without a spec, and an error with an unknown one", () => {
    expect(findStatus(" ", { quickstart })).to.equal("Untested");
    expect(() => findStatus("`long/gone`", {})).to.throw("tests/long/gone.spec.ts");
  });
});
