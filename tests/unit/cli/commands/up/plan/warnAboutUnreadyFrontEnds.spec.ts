import { expect } from "chai";
import { describeUnreadyFrontEnds } from "../../../../../../cli/commands/up/plan/warnAboutUnreadyFrontEnds";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { buildFrontEndStatefulSet, buildKubeObject } from "../../../../../support/cli/desiredState";

describe("describeUnreadyFrontEnds", () => {
  const stateResources = [{ inputs: buildFrontEndStatefulSet() }];
  const buildPod = (status: JsonObject) =>
    buildKubeObject("Pod", "one-0", {
      metadata: { labels: { "app.kubernetes.io/instance": "one" } },
      status,
    });
  const getMessages = (pods: ReturnType<typeof buildPod>[], statefulSet?: JsonObject) =>
    describeUnreadyFrontEnds(
      { list: () => Promise.resolve(pods), find: () => Promise.resolve(statefulSet) },
      stateResources,
    );

  it("reports a front-end that isn't ready, with the reason", async () => {
    const state = { terminated: { exitCode: 1, message: "the disk is full" } };
    const initContainerStatuses = [{ name: "prepare", ready: false, state }];
    const [text = ""] = await getMessages([buildPod({ initContainerStatuses })]);
    expect(text).to.match(/^Front-end one is not ready: prepare\b.*the disk is full/);
  });

  it("reports a front-end that exists only in the state", async () => {
    const [text] = await getMessages([]);
    expect(text).to.contain("not in the cluster. Run `up --refresh`");
  });

  it("ignores a front-end that is ready or has no pods", async () => {
    expect(await getMessages([], buildFrontEndStatefulSet())).to.deep.equal([]);
    const conditions = [{ type: "Ready", status: "True" }];
    expect(await getMessages([buildPod({ conditions })])).to.deep.equal([]);
  });
});
