import { itDeploys } from "../../../support/pulumi/deploymentCases";

const master = "http://192.0.2.10:2633/RPC2";
const zoneArgs = {
  federation: { mode: "slave", master, zone: "paris" },
  credentials: { oneadminPassword: "canary-of-the-master" },
} as const;

describe("federation", () => {
  itDeploys({
    "only sets the mode on the master": {
      args: { federation: { mode: "master" } },
      objects: {
        "StatefulSet one": {
          "containers.prepare.env.OPENNEBULA_FEDERATION": "master",
          "containers.oned.env.OPENNEBULA_MASTER_ONED": undefined,
        },
      },
    },
    "configures a zone to join before oned starts, and allows egress to the master": {
      args: { ...zoneArgs, access: { networkPolicy: true, destinations: [] } },
      objects: {
        "StatefulSet one": {
          "containers.prepare.env.OPENNEBULA_ZONE": "paris",
          "containers.oned.env.OPENNEBULA_MASTER_ONED": master,
          "containers.oned.env.OPENNEBULA_ZONE_ENDPOINT":
            "http://one.one.svc.cluster.local:2633/RPC2",
        },
        "NetworkPolicy one": { "spec.egress": /2633.*192\.0\.2\.10\/32/ },
      },
    },
  });
});
