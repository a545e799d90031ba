import { expect } from "chai";
import { standstills } from "../../../../../../cli/commands/up/plan/unreadyFrontEnds";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { frontEndOf, objectOf } from "../../../../../support/declaredStack";

describe("a front-end before an update", () => {
  const recorded = [{ inputs: frontEndOf() }];
  const podWith = (status: JsonObject) =>
    objectOf("Pod", "one-0", {
      metadata: { labels: { "app.kubernetes.io/instance": "one" } },
      status,
    });
  const said = (pods: ReturnType<typeof podWith>[], set?: JsonObject) =>
    standstills({ list: () => Promise.resolve(pods), find: () => Promise.resolve(set) }, recorded);

  it("is named with the reason if it doesn't answer", async () => {
    const state = { terminated: { exitCode: 1, message: "the disk is full" } };
    const initContainerStatuses = [{ name: "prepare", ready: false, state }];
    const [text = ""] = await said([podWith({ initContainerStatuses })]);
    expect(text).to.match(/^Front-end one doesn't answer now: prepare\b.*the disk is full/);
  });

  it("is named if only the state has it", async () => {
    const [text] = await said([]);
    expect(text).to.contain("no longer in the cluster. `up --refresh` makes it again.");
  });

  it("isn't named if it answers, or if it has no pods", async () => {
    expect(await said([], frontEndOf())).to.deep.equal([]);
    const conditions = [{ type: "Ready", status: "True" }];
    expect(await said([podWith({ conditions })])).to.deep.equal([]);
  });
});
