import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { OpenNebulaArgs, Restore } from "../../../../index";
import { replicaTestArgs } from "../../../support/cluster/replicaSettings";
import { deploy } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { generatedValues, restoredCredentials } from "../../../support/pulumi/mockProviders";
import { minimal } from "../../../support/scenarios";
import { getListAt, getStringAt } from "../../../support/util/jsonPath";
import { sampleKeys } from "../../../support/util/sampleKeys";

const restore: Restore = {
  repository: { volume: { existingClaim: "nas" } },
  password: "canary-of-the-repository",
  host: "old/one",
};
const keyless = { bucket: "backups", existingServiceAccount: "backups" };
const args: OpenNebulaArgs = { ...minimal, restore };
const oneadminPassword = restoredCredentials["oneadmin-password"];
const snapshot = { name: "one-restored-1a2b3c", key: "snapshot" };

describe("a restore", () => {
  itDeploys({
    "gives the enrollment Job the generated SSH key, for hypervisors that no longer accept the backup's":
      {
        args: { ...args, hypervisors: [{ name: "kvm1" }] },
        objects: {
          "Secret one-hypervisors-former-keys": {
            "stringData.key-1": generatedValues.privateKey("one-ssh-key"),
          },
          "Job one-hypervisors": {
            "pod.volumes.former-keys.secret.secretName": "one-hypervisors-former-keys-1a2b3c",
          },
        },
      },
    "passes the declared hosts in a ConfigMap whose name doesn't depend on them": {
      args: { ...args, hypervisors: [{ name: "dr1" }, { name: pulumi.output("dr2") }] },
      objects: {
        "ConfigMap one-restore-hosts": { "data.names": "dr1 dr2" },
        "StatefulSet one": {
          "containers.restore.env.OPENNEBULA_RESTORE_HOSTS": {
            configMapKeyRef: { name: "one-restore-hosts", key: "names" },
          },
        },
      },
    },
    "finds the backup with a Job, and uses its credentials instead of generated ones": {
      args,
      objects: {
        "RandomPassword one-password": undefined,
        "PrivateKey one-host-key": undefined,
        "Secret one-credentials": { "stringData.oneadmin-password": oneadminPassword },
        "Job one-restore": { "pod.containers.0.args": ["restore-credentials"] },
        "StatefulSet one": {
          "containers.restore.env.OPENNEBULA_RESTORE_REQUEST": "latest of old/one in /repository",
          "containers.restore.env.OPENNEBULA_RESTORE_SNAPSHOT": { secretKeyRef: snapshot },
        },
      },
      outputs: {
        oneadminPassword,
        sshPublicKey: sampleKeys.pkcs1.publicKey,
        sshHostKey: sampleKeys.openssh.publicKey,
      },
    },
    "reads the front-end's backup PVC with the retained passwords by default": {
      args: { ...minimal, backup: {}, restore: { snapshot: "latest" } },
      objects: {
        "Pod one-trial": { "spec.containers.0.env.0": { name: "CLAIM_0", value: "one-backup" } },
        "Secret one-restore": { "stringData.password": generatedValues.password },
        "Job one-restore": {
          "pod.volumes.repository.persistentVolumeClaim.claimName": "one-backup",
          "pod.volumes.kept-passwords.secret.secretName": "one-backup-passwords",
        },
      },
    },
    "reads a bucket through an existing ServiceAccount, in the Job and in the pod": {
      args: { ...args, restore: { ...restore, repository: { s3: keyless } } },
      objects: {
        "Job one-restore": { "pod.serviceAccountName": "backups" },
        "StatefulSet one": { "pod.serviceAccountName": "backups" },
      },
    },
    "uses that ServiceAccount for several replicas too": {
      args: {
        ...args,
        ...replicaTestArgs,
        replicas: 3,
        restore: { ...restore, repository: { s3: keyless } },
      },
      objects: {
        "ServiceAccount one-raft": undefined,
        "RoleBinding one-raft-existing": {
          "metadata.name": "one-raft-existing",
          subjects: [{ kind: "ServiceAccount", name: "backups" }],
        },
        "StatefulSet one": { "pod.serviceAccountName": "backups" },
      },
    },
    "restores the monitoring encryption key": {
      args: { ...args, encryptMonitoring: true },
      objects: {
        "Secret one-monitor-key": {
          "stringData.private-key": restoredCredentials["monitor-private-key"],
        },
      },
    },
    "skips a key if another generation is configured": {
      args: { ...args, encryptMonitoring: true, keyRotation: { monitorKeyGeneration: 2 } },
      objects: {
        "Secret one-monitor-key": {
          "stringData.private-key": generatedValues.privateKeyPem("one-monitor-key-2"),
        },
      },
    },
    "accepts user-supplied credentials that match the backup's": {
      args: { ...args, credentials: { oneadminPassword } },
      outputs: { oneadminPassword },
    },
    "rejects user-supplied credentials that differ from the backup's": {
      args: { ...args, credentials: { oneadminPassword: "canary-another-password" } },
      refusal: /credentials\.oneadminPassword: the value \(not shown\) differs from .* backup/,
    },
    "can be previewed before the backup is read": { args, where: { preview: true } },
    "doesn't run by default": {
      objects: {
        "Job one-restore": undefined,
        "StatefulSet one": { "containers.restore": undefined },
      },
    },
  });

  it("runs as the first init container", async () => {
    const { resources } = await deploy(args);
    const { inputs } = resources.find(({ type }) => type.endsWith(":StatefulSet")) ?? {};
    const names = getListAt(inputs, "spec.template.spec.initContainers").map((container) =>
      getStringAt(container, "name"),
    );
    expect(names.slice(0, 2)).to.deep.equal(["restore", "prepare"]);
  });

  it("marks the restored oneadmin password as secret", async () => {
    const { result } = await deploy(args);
    expect(await pulumi.isSecret(result.oneadminPassword)).to.equal(true);
  });
});
