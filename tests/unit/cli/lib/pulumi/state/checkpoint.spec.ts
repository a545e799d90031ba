import { expect } from "chai";
import { Backend } from "../../../../../../cli/lib/pulumi/state/backend";
import { forgetInterruptedJobs } from "../../../../../../cli/lib/pulumi/state/checkpoint";
import type { Json, JsonObject } from "../../../../../../cli/lib/util/json";
import { PulumiStub } from "../../../../../support/pulumiStub";

const operation = (type: string, resource: string) => ({ type, resource: { type: resource } });
const job = operation("creating", "kubernetes:batch/v1:Job");
const others = [
  operation("creating", "kubernetes:apps/v1:StatefulSet"),
  operation("deleting", "kubernetes:batch/v1:Job"),
];

/** What is imported into a stack with these interrupted operations; undefined if nothing is. */
async function imported(pending: Json, code = 0) {
  const state = {
    version: 3,
    deployment: { resources: [{ id: "a" }], pending_operations: pending },
  };
  let written: JsonObject | undefined;
  const ask = ([, action = ""]: readonly string[], _: unknown, input = "") => {
    if (action === "export") {
      return Promise.resolve({ code: 0, stdout: JSON.stringify(state), stderr: "" });
    }
    written = JSON.parse(input) as JsonObject;
    return Promise.resolve({ code, stdout: "", stderr: "error: locked" });
  };
  const pulumi = Object.assign(new PulumiStub(), { ask });
  const count = await forgetInterruptedJobs(new Backend(pulumi, "dev", { folder: ".", env: {} }));
  return { count, written, state };
}

describe("Jobs that an interrupted up was creating", () => {
  it("leave the state", async () => {
    const { count, written, state } = await imported([job, job]);
    expect(count).to.equal(2);
    const deployment = { ...state.deployment, pending_operations: [] };
    expect(written).to.deep.equal({ ...state, deployment });
  });

  it("stay beside other interrupted operations, which an import would drop too", async () => {
    for (const pending of [null, [], others, [job, ...others]]) {
      expect(await imported(pending)).to.include({ count: 0, written: undefined });
    }
  });

  it("say why the state can't be written", async () => {
    expect(await imported([job], 1).catch(String)).to.contain("locked");
  });
});
