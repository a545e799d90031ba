import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { scenarios } from "../../../support/scenarios";

const oned = "containers.oned.resources.requests";
const raft = "containers.raft.resources.requests.cpu";

describe("The CPU request of the raft container", () => {
  itDeploys({
    "takes a part of oned's default, so that the pod needs no more room": {
      args: scenarios["replicas"],
      objects: { "StatefulSet one": { [oned]: { cpu: "150m", memory: "768Mi" }, [raft]: "125m" } },
    },
    "takes nothing from a custom request": {
      args: {
        ...scenarios["replicas"],
        services: { oned: { resources: { requests: { cpu: "1" } } } },
      },
      objects: { "StatefulSet one": { [oned]: { cpu: "1" }, [raft]: "25m" } },
    },
    "doesn't affect a single replica": {
      objects: { "StatefulSet one": { [oned]: { cpu: "250m", memory: "768Mi" } } },
    },
  });
});
