import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { exportedStateShape } from "../../../../../../cli/lib/pulumi/state/deployment";
import { checkShape } from "../../../../../../cli/lib/util/shape";
import { packageRoot } from "../../../../../../components/util";

describe("an exported state", () => {
  const check = (state: unknown) => checkShape(exportedStateShape, state, "the state");

  it("keeps every field of a real state, so that importing it loses nothing", () => {
    const text = readFileSync(join(packageRoot(), "tests", "recorded-state.json"), "utf8");
    const state: unknown = JSON.parse(text);
    const {
      deployment: { pending_operations: _, ...deployment },
      ...rest
    } = check(state);
    expect({ ...rest, deployment }).to.deep.equal(state);
  });

  it("has no resources before the first update", () => {
    expect(check({ version: 3, deployment: null }).deployment.resources).to.deep.equal([]);
  });

  it("is rejected with the path of a malformed field", () => {
    const deployment = { resources: [{ urn: "a", type: "b", retainOnDelete: "true" }] };
    expect(() => check({ deployment })).to.throw("deployment.resources.0.retainOnDelete");
  });
});
