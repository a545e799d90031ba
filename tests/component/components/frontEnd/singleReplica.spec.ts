import { itDeploys } from "../../../support/pulumi/deploymentCases";

describe("a single-replica front-end", () => {
  itDeploys({
    "clears the Raft ServiceAccount, which remains in the pod spec after scaling down": {
      objects: {
        "ServiceAccount one-raft": undefined,
        "StatefulSet one": { "pod.serviceAccount": "", "pod.serviceAccountName": undefined },
      },
    },
  });
});
