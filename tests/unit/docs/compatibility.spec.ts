import { expect } from "chai";
import { findStatus, listTestedVersions } from "../../../scripts/docs/compatibility";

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
    expect(findStatus(`manual: ${cell}`, { quickstart })).to.equal("No recorded pass");
  });

  it("lists the versions of every passing result, but no stubs", () => {
    const plugins = { docker: "5.0.0", tls: "stub" };
    const rows = listTestedVersions({
      quickstart: { ...quickstart, versions: { kubernetes: "1.34.3" }, plugins },
      "quickstart@1.29": { ...quickstart, versions: { kubernetes: "1.29.1" } },
      "quickstart@1.30": { ...quickstart, versions: { kubernetes: "1.30.1" }, failed: 1 },
    });
    expect(rows).to.include.deep.members([
      ["Kubernetes", "1.29.1, 1.34.3"],
      ["`@pulumi/docker`", "5.0.0"],
      ["`@pulumi/tls`", "No recorded pass"],
    ]);
  });

  it("is Untested without a spec, and an error with an unknown one", () => {
    expect(findStatus(" ", { quickstart })).to.equal("Untested");
    expect(() => findStatus("`long/gone`", {})).to.throw("tests/long/gone.spec.ts");
  });
});
