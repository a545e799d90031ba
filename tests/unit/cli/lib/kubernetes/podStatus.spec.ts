import { expect } from "chai";
import { obstacleOf, problemOf } from "../../../../../cli/lib/kubernetes/podStatus";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { unreadyPods } from "../../../../support/unreadyPods";

const podWith = (status: object): JsonObject =>
  JSON.parse(JSON.stringify({ status })) as JsonObject;

describe("Why a pod isn't ready", () => {
  for (const { what, state, text, containers, first = [], conditions = [] } of unreadyPods) {
    it(`is ${state} for ${what}`, () => {
      const statuses = { initContainerStatuses: first, containerStatuses: containers };
      const found = problemOf(podWith({ ...statuses, conditions }));
      expect(found?.state).to.equal(state);
      expect(found?.text).to.contain(text);
      expect(obstacleOf(found) !== undefined).to.equal(["stuck", "unplaced"].includes(state));
    });
  }

  it("is nothing for one that is ready, whatever happened before", () => {
    const failed = unreadyPods.find(({ state }) => state === "failed");
    const conditions = [{ type: "Ready", status: "True" }];
    expect(problemOf(podWith({ containerStatuses: failed?.containers, conditions }))).to.equal(
      undefined,
    );
  });
});
