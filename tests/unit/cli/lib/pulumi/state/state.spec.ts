import { expect } from "chai";
import { Backend } from "../../../../../../cli/lib/pulumi/state/backend";
import { clearInterruptedJobs } from "../../../../../../cli/lib/pulumi/state/state";
import type { Json, JsonObject } from "../../../../../../cli/lib/util/json";
import { FakePulumiCli } from "../../../../../support/cli/fakePulumiCli";

const operation = (type: string, resource: string) => ({ type, resource: { type: resource } });
const job = operation("creating", "kubernetes:batch/v1:Job");
const others = [
  operation("creating", "kubernetes:apps/v1:StatefulSet"),
  operation("deleting", "kubernetes:batch/v1:Job"),
];

/** Clears the Jobs from a state with these pending operations. `written` is the imported state, if any. */
async function clearJobs(pending: Json, code = 0) {
  const state = {
    version: 3,
    deployment: { resources: [{ urn: "a", type: "b" }], pending_operations: pending },
  };
  let written: JsonObject | undefined;
  const query = ([, action = ""]: readonly string[], _: unknown, input = "") => {
    if (action === "export") {
      return Promise.resolve({ code: 0, stdout: JSON.stringify(state), stderr: "" });
    }
    written = JSON.parse(input) as JsonObject;
    return Promise.resolve({ code, stdout: "", stderr: "error: locked" });
  };
  const pulumi = Object.assign(new FakePulumiCli(), { query });
  const count = await clearInterruptedJobs(new Backend(pulumi, "dev", { cwd: ".", env: {} }));
  return { count, written, state };
}

describe("clearInterruptedJobs", () => {
  it("removes pending Job creations from the state", async () => {
    const { count, written, state } = await clearJobs([job, job]);
    expect(count).to.equal(2);
    const deployment = { ...state.deployment, pending_operations: [] };
    expect(written).to.deep.equal({ ...state, deployment });
  });

  it("does nothing if other operations are pending, because an import would drop them too", async () => {
    for (const pending of [null, [], others, [job, ...others]]) {
      expect(await clearJobs(pending)).to.include({ count: 0, written: undefined });
    }
  });

  it("reports why the state can't be imported", async () => {
    expect(await clearJobs([job], 1).catch(String)).to.contain("locked");
  });
});
