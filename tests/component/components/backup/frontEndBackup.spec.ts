import { rootCertificates } from "node:tls";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { listResourcesOfType, deploy, type RecordedResource } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { generatedValues } from "../../../support/pulumi/mockProviders";
import { canaries, minimal } from "../../../support/scenarios";
import { getStringAt } from "../../../support/util/jsonPath";

const [caCertificate = ""] = rootCertificates;
const credentials = { accessKeyId: "canary-key-id", secretAccessKey: "canary-key" };
const s3 = {
  endpoint: "https://s3.example.net",
  bucket: "backups",
  region: "eu",
  ...credentials,
  caCertificate,
};
const keyless = { bucket: "backups", existingServiceAccount: "backups" };
const env = "containers.backup.env.OPENNEBULA_BACKUP";
const repositoryPvc = "pod.volumes.repository.persistentVolumeClaim.claimName";
const lastBackup = { time: "2026-01-02T03:04:05Z", snapshot: "0a1b2c3d", size: 7 };

describe("front-end backups", () => {
  it("don't change any other object of the front-end", async () => {
    const [without, { resources }] = [
      await deploy({ ...minimal, backup: { enabled: false } }),
      await deploy(minimal),
    ];
    const frontEnd = resources.filter(({ name }) => !/-(last-)?backup/.test(name));
    const getKubernetesInputs = (list: readonly RecordedResource[]) =>
      list.filter(({ type }) => type.startsWith("kubernetes:")).map(({ inputs }) => inputs);
    expect(getKubernetesInputs(frontEnd)).to.deep.equal(getKubernetesInputs(without.resources));
  });

  it("have valid CronJob names for the longest front-end name", async () => {
    const args = { ...minimal, backup: { include: ["datastores"] } };
    const listCronJobNames = async (name: string): Promise<string[]> =>
      listResourcesOfType(await deploy(args, {}, name), "kubernetes:batch/v1:CronJob")
        .map(({ inputs }) => getStringAt(inputs, "metadata.name"))
        .filter((cronJobName) => cronJobName.includes("-backup"))
        .sort();
    const suffixes = ["-backup", "-backup-datastores", "-backup-verify", "-backup-watchdog"];
    const [fitting, longest] = ["o".repeat(34), "o".repeat(42)];
    expect(await listCronJobNames(fitting)).to.deep.equal(
      suffixes.map((suffix) => `${fitting}${suffix}`),
    );
    const shortened = (await listCronJobNames(longest)).filter((name) => name.length <= 52);
    for (const suffix of suffixes) {
      expect(shortened.filter((name) => name.endsWith(suffix))).to.have.length(1);
    }
  });

  itDeploys({
    "use a dedicated PVC and a daily restore test by default": {
      args: { backup: {} },
      objects: {
        "PersistentVolumeClaimPatch one-backup": { "metadata.name": "one-backup" },
        "CronJob one-backup": {
          // A fixed name lets users start a backup manually.
          "metadata.name": "one-backup",
          "spec.concurrencyPolicy": "Forbid",
          "containers.backup.args": ["backup"],
          "containers.backup.image": minimal.image.reference,
          [repositoryPvc]: "one-backup",
          [`${env}_REPOSITORY`]: "/repository",
          [`${env}_HOST`]: "one/one",
        },
        "CronJob one-backup-verify": { "spec.schedule": /^"\d+ 3 \* \* \*"$/ },
        "RandomPassword one-backup-password": {},
      },
    },
    "have a watchdog on their schedule that needs no volume, and that a stuck run doesn't block": {
      args: { backup: { schedule: "@hourly" } },
      objects: {
        "CronJob one-backup-watchdog": {
          "spec.schedule": "@hourly",
          "spec.concurrencyPolicy": "Replace",
          "pod.affinity": undefined,
          pod: /^(?!.*(persistentVolumeClaim|secretName))/,
        },
      },
    },
    "use custom backup and verification schedules": {
      args: { backup: { schedule: "@hourly", verify: { schedule: "@daily" } } },
      objects: {
        "CronJob one-backup": { "spec.schedule": "@hourly" },
        "CronJob one-backup-verify": {
          "spec.schedule": "@daily",
          "containers.backup-verify.args": ["backup-verify"],
          "containers.backup-verify.volumeMounts.log.mountPath": "/var/log/one",
        },
      },
    },
    "prefer the front-end's node for a volume repository, and keep the user's affinity": {
      args: { backup: {}, scheduling: { affinity: { podAffinity: {}, nodeAffinity: {} } } },
      objects: {
        "CronJob one-backup": {
          "pod.affinity.nodeAffinity": {},
          "pod.affinity.podAffinity":
            /^{"preferredDuringSchedulingIgnoredDuringExecution":\[[^\]]*"kubernetes.io\/hostname"/,
        },
      },
    },
    "use an existing PVC": {
      args: { backup: { repository: { volume: { existingClaim: "nas" } } } },
      objects: {
        "PersistentVolumeClaimPatch one-backup": undefined,
        "CronJob one-backup": { [repositoryPvc]: "nas" },
      },
    },
    "write to an S3 bucket from any node": {
      args: { backup: { repository: { s3 }, host: "prod" } },
      objects: {
        "PersistentVolumeClaimPatch one-backup": undefined,
        "CronJob one-backup": {
          "pod.affinity": undefined,
          [`${env}_REPOSITORY`]: "s3:https://s3.example.net/backups",
          [`${env}_HOST`]: "prod",
          "containers.backup.env.AWS_DEFAULT_REGION": "eu",
        },
        "Secret one-backup": {
          stringData: {
            password: generatedValues.password,
            "access-key-id": s3.accessKeyId,
            "secret-access-key": s3.secretAccessKey,
            "ca-certificate": caCertificate,
          },
        },
      },
    },
    "include the images by default, on a retained volume that fits them": {
      args: { storage: { size: "30Gi", datastores: { size: pulumi.output("1T") } } },
      objects: {
        "CronJob one-backup-datastores": {},
        "PersistentVolumeClaimPatch one-backup": { "spec.resources.requests.storage": "952Gi" },
      },
    },
    "can be disabled": {
      args: { backup: { enabled: false } },
      objects: {
        "CronJob one-backup": undefined,
        "PersistentVolumeClaimPatch one-backup": undefined,
      },
      outputs: { backupPassword: "" },
    },
    "access a bucket through an existing ServiceAccount, without an access key": {
      args: { backup: { repository: { s3: keyless }, include: [] } },
      objects: {
        "ServiceAccount one-backup": undefined,
        "RoleBinding one-backup-existing": {
          subjects: [{ kind: "ServiceAccount", name: "backups" }],
        },
        "CronJob one-backup": { "pod.serviceAccountName": "backups" },
        "CronJob one-backup-verify": { "pod.serviceAccountName": "backups" },
        "Secret one-backup": { stringData: { password: generatedValues.password } },
        "StatefulSet one": { "pod.serviceAccountName": "default" },
      },
    },
    "give that ServiceAccount to the front-end pod if they include datastores": {
      args: { backup: { repository: { s3: keyless }, include: ["datastores"] } },
      objects: {
        "CronJob one-backup-datastores": { "pod.serviceAccountName": "backups" },
        "StatefulSet one": {
          "pod.serviceAccountName": "backups",
          "pod.automountServiceAccountToken": false,
        },
      },
    },
    "accept a user-supplied password": {
      args: { backup: { password: canaries.oneadminPassword } },
      // The generated password is kept, because the repository may still be encrypted with it.
      objects: { "RandomPassword one-backup-password": {}, "SecretPatch one-backup-passwords": {} },
      outputs: { backupPassword: canaries.oneadminPassword },
    },
    "are reported in the `lastBackup` output": {
      args: { backup: {} },
      where: { written: JSON.stringify(lastBackup) },
      outputs: { lastBackup },
    },
  });
});
