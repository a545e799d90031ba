import { rootCertificates } from "node:tls";
import { replicaTestArgs } from "../../../support/cluster/replicaSettings";
import { itDeploys } from "../../../support/pulumi/deploymentCases";

const s3 = {
  endpoint: "https://s3.example.net",
  bucket: "machines",
  accessKeyId: "canary-id",
  secretAccessKey: "canary-key",
};
const job = {
  "containers.vm-backup-job.env.OPENNEBULA_FRONT_END": "one-0.one-headless.one.svc.cluster.local",
};

describe("VM backups", () => {
  itDeploys({
    "use a volume that only the sshd container mounts by default": {
      args: { vmBackup: { keepLast: 3 }, hostname: "one.example.net" },
      objects: {
        "PersistentVolumeClaimPatch one-vm-backup": { "spec.resources.requests.storage": "100Gi" },
        "StatefulSet one": {
          "containers.sshd.volumeMounts": /"\/var\/lib\/one\/vm-backup"/,
          "containers.oned.volumeMounts": /^(?!.*vm-backup)/,
        },
        "Secret one-vm-backup": {
          stringData:
            /\\"keepLast\\":3,\\"machines\\":\\"all\\",\\"timeoutSeconds\\":43200,\\"server\\":\\"one.example.net\\"/,
        },
        "Job one-vm-backup": { ...job, "containers.vm-backup-job.env.OPENNEBULA_TASK": "settings" },
        "CronJob one-vm-backup": {
          ...job,
          "spec.schedule": /^"\d+ 1 \* \* \*"$/,
          "containers.vm-backup-job.env.OPENNEBULA_TASK": "run",
        },
        "CronJob one-vm-trial": {
          "spec.schedule": /^"\d+ 5 \* \* \*"$/,
          "containers.vm-backup-job.env.OPENNEBULA_TASK": "trial 600",
        },
      },
      outputs: { backupPassword: /^".+"$/ },
    },
    "use a bucket, whose CA certificate is sent to hypervisors": {
      args: { vmBackup: { repository: { s3: { ...s3, caCertificate: rootCertificates[0] } } } },
      objects: {
        "Secret one-secret-remotes": { stringData: /BEGIN CERTIFICATE/ },
        "Secret one-vm-backup": {
          stringData: /\/var\/tmp\/one\/datastore\/restic\/vm-backup-ca.pem/,
        },
      },
    },
    "find that certificate in the driver directory of OpenNebula 7.6": {
      args: {
        version: "7.6.0",
        vmBackup: { repository: { s3: { ...s3, caCertificate: rootCertificates[0] } } },
      },
      objects: { "Secret one-vm-backup": { stringData: /"\/var\/lib\/one-remotes\/datastore\// } },
    },
    "find that certificate below a custom SCRIPTS_REMOTE_DIR": {
      args: {
        settings: [
          { file: "/etc/one/oned.conf", path: "SCRIPTS_REMOTE_DIR", value: "/var/tmp/drivers/" },
        ],
        vmBackup: { repository: { s3: { ...s3, caCertificate: rootCertificates[0] } } },
      },
      objects: { "Secret one-vm-backup": { stringData: /"\/var\/tmp\/drivers\/datastore\// } },
    },
    "use the same password as front-end backups": {
      args: { vmBackup: { repository: { s3 } }, backup: { password: "a-password-of-the-user" } },
      objects: {
        "PersistentVolumeClaimPatch one-vm-backup": undefined,
        "Secret one-vm-backup": { stringData: /a-password-of-the-user.*canary-key/ },
      },
      outputs: { backupPassword: "a-password-of-the-user" },
    },
    "use a custom schedule, and can disable the restore test": {
      args: { vmBackup: { schedule: "@weekly", trial: { enabled: false } } },
      objects: {
        "CronJob one-vm-backup": { "spec.schedule": "@weekly" },
        "CronJob one-vm-trial": undefined,
      },
    },
    "are disabled by default": {
      objects: { "CronJob one-vm-backup": undefined, "Secret one-vm-backup": undefined },
    },
    "use a ReadWriteMany volume for several replicas": {
      args: {
        ...replicaTestArgs,
        replicas: 3,
        vmBackup: { repository: { volume: { accessMode: "ReadWriteMany" } } },
      },
      objects: {
        "PersistentVolumeClaimPatch one-vm-backup": { "spec.accessModes": ["ReadWriteMany"] },
      },
    },
  });
});
