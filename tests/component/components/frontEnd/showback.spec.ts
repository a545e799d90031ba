import { replicaTestArgs } from "../../../support/cluster/replicaSettings";
import { itDeploys } from "../../../support/pulumi/deploymentCases";

describe("showback", () => {
  itDeploys({
    "runs at midnight against the front-end pod": {
      objects: {
        "CronJob one-showback": {
          "spec.schedule": "0 0 * * *",
          "containers.showback.env.OPENNEBULA_FRONT_END":
            "one-0.one-headless.one.svc.cluster.local",
        },
      },
    },
    "reaches the leader through the Service if there are several replicas": {
      args: { replicas: 3, ...replicaTestArgs },
      objects: {
        "CronJob one-showback": {
          "containers.showback.env.OPENNEBULA_FRONT_END": "one.one.svc.cluster.local",
        },
      },
    },
    "uses a custom schedule": {
      args: { showback: { schedule: "@weekly" } },
      objects: { "CronJob one-showback": { "spec.schedule": "@weekly" } },
    },
    "sets default costs per CPU hour and per 1024 MB hour": {
      args: { showback: { costs: { cpu: 0.02, memory: 0.01 } } },
      objects: {
        "ConfigMap one-settings": {
          "data.settings":
            '/etc/one/oned.conf set DEFAULT_COST/CPU_COST "0.02"\n' +
            '/etc/one/oned.conf set DEFAULT_COST/MEMORY_COST "0.000009765625"\n',
        },
      },
    },
    "uses the same time zone as OpenNebula and backups": {
      args: { timeZone: "Asia/Kolkata", backup: {} },
      objects: {
        "CronJob one-showback": { "spec.timeZone": "Asia/Kolkata" },
        "CronJob one-backup": { "spec.timeZone": "Asia/Kolkata" },
        "CronJob one-backup-verify": { "spec.timeZone": "Asia/Kolkata" },
        "StatefulSet one": {
          "containers.prepare.env.TZ": "Asia/Kolkata",
          "containers.oned.env.TZ": "Asia/Kolkata",
          "containers.oneflow.env.TZ": "Asia/Kolkata",
        },
      },
    },
    "sets no time zone by default": {
      objects: {
        "CronJob one-showback": { "spec.timeZone": undefined },
        "StatefulSet one": { "containers.oned.env.TZ": undefined },
      },
    },
    "can be disabled": {
      args: { showback: { enabled: false } },
      objects: { "CronJob one-showback": undefined },
    },
  });
});
