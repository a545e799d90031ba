import { expect } from "chai";
import { getStartBlocker, diagnosePod } from "../../../../../cli/lib/kubernetes/pods";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { unreadyPods } from "../../../../support/kubernetes/unreadyPods";

const buildPod = (status: object): JsonObject =>
  JSON.parse(JSON.stringify({ status })) as JsonObject;

describe("diagnosePod", () => {
  for (const { title, state, text, containers, first = [], conditions = [] } of unreadyPods) {
    it(`reports "${state}" for ${title}`, () => {
      const statuses = { initContainerStatuses: first, containerStatuses: containers };
      const problem = diagnosePod(buildPod({ ...statuses, conditions }));
      expect(problem?.state).to.equal(state);
      expect(problem?.text).to.contain(text);
      expect(getStartBlocker(problem) !== undefined).to.equal(
        ["stuck", "unplaced"].includes(state),
      );
    });
  }

  it("reports no problem for a ready pod, despite earlier failures", () => {
    const failed = unreadyPods.find(({ state }) => state === "failed");
    const conditions = [{ type: "Ready", status: "True" }];
    expect(diagnosePod(buildPod({ containerStatuses: failed?.containers, conditions }))).to.equal(
      undefined,
    );
  });
});
