import { expect } from "chai";
import {
  getPodRequests,
  matchesNodeSelection,
  toleratesTaints,
} from "../../../../../../cli/lib/preflight/cluster/scheduling";
import type { JsonObject } from "../../../../../../cli/lib/util/json";

describe("the scheduling rules", () => {
  it("treat a list or a map that is unknown until deployment as empty", () => {
    const unknown = "placeholder-for-output";
    const containers = [{ name: "oned", resources: { requests: unknown } }];
    const pod: JsonObject = { spec: { containers, nodeSelector: unknown, tolerations: unknown } };
    const node = { spec: { taints: [{ key: "dedicated", effect: "NoSchedule" }] } };
    expect(getPodRequests(pod)).to.deep.equal({ pods: 1 });
    expect(matchesNodeSelection(pod, node)).to.equal(true);
    expect(toleratesTaints(pod, node)).to.equal(false);
  });
});
