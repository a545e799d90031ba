import { itDeploys } from "../../../support/pulumi/deploymentCases";

const primary = {
  endpoint: "https://s3.example.net",
  accessKeyId: "id-1",
  secretAccessKey: "key-1",
};
const secondary = { endpoint: "https://s3.other.example", accessKeyId: "id-2" };
const copy = { s3: { ...secondary, secretAccessKey: "canary-of-copies", bucket: "copies" } };

describe("backup copies in a secondary repository", () => {
  itDeploys({
    "are created hourly by a Job with credentials for both repositories": {
      args: {
        backup: {
          repository: { s3: { ...primary, bucket: "backups" } },
          copy: { ...copy, days: 90 },
        },
      },
      objects: {
        "Secret one-backup-copy": {
          stringData:
            /\\"days\\":90,\\"locked\\":true.*\\"host\\":\\"one\/one\\".*canary-of-copies/,
        },
        "Job one-backup-copy": { "containers.backup-copy.env.OPENNEBULA_TASK": "check" },
        "CronJob one-backup-copy": {
          "spec.schedule": /^"\d+ \* \* \* \*"$/,
          "containers.backup-copy.volumeMounts": /opennebula\/copy/,
        },
        "Secret one-backup": { stringData: /^(?!.*canary-of-copies)/ },
      },
    },
    "of VMs use credentials that neither the front-end pod nor a hypervisor receives": {
      args: { vmBackup: { repository: { s3: { ...primary, bucket: "machines" } }, copy } },
      objects: {
        "Secret one-vm-backup-copy": { stringData: /copies.*\\"prefix\\":\\"machines\\"/ },
        "Secret one-vm-backup": { stringData: /^(?!.*canary-of-copies)/ },
        "StatefulSet one": { "pod.volumes": /^(?!.*copy)/ },
        "CronJob one-backup-copy": undefined,
      },
    },
    "mount a volume repository read-only": {
      args: { backup: { copy } },
      objects: {
        "CronJob one-backup-copy": {
          "pod.volumes.repository.persistentVolumeClaim.claimName": "one-backup",
          "containers.backup-copy.volumeMounts":
            /"\/repository","name":"repository","readOnly":true/,
        },
      },
    },
    "have metrics and alerts": {
      args: { metrics: {}, vmBackup: { copy } },
      objects: {
        "StatefulSet one": { "containers.metrics.env.OPENNEBULA_COPIES": "vmBackup" },
        "ConfigMap one-alerts": { data: /OpenNebulaBackupCopyLate/ },
      },
    },
  });
});
