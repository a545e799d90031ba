import { expect } from "chai";
import {
  generateUpdateSequence,
  runUpdateSequence,
  type ModelUpdate,
} from "../../support/updateModel/updateSequences";

const ssh = (...sshKeyGenerations: number[]) => ({
  "keyRotation.sshKeyGenerations": sshKeyGenerations,
});
const passwords = (...backupPasswordGenerations: number[]) => ({
  "keyRotation.backupPasswordGenerations": backupPasswordGenerations,
});
const bucket = { s3: { bucket: "backups", accessKeyId: "id", secretAccessKey: "key" } };
const databases = (...databasePasswordGenerations: number[]) => ({
  "keyRotation.databasePasswordGenerations": databasePasswordGenerations,
});
const copies = { s3: { bucket: "copies", accessKeyId: "another-id", secretAccessKey: "key" } };
const withCustomPassword = { repository: bucket, password: "a-first-password" };
const saved = { isSaved: true };
const notRetained = { "storage.retain": false };

/** Update sequences that caused data loss or a lockout in the past. */
const sequences: Readonly<Record<string, readonly ModelUpdate[]>> = {
  "a backup password that is rotated before any backup uses it": [
    [{ backup: {} }, saved],
    [passwords(2, 1)],
    [passwords(2), saved],
  ],
  "a rotated password that never reached the bucket, followed by loss of the cluster": [
    [{ backup: { repository: bucket } }, saved],
    [passwords(2, 1)],
    [passwords(2)],
  ],
  "a backup password rotation that is reverted": [
    [{ backup: { repository: bucket } }],
    [passwords(2, 1), saved],
    [passwords(1, 2)],
    [passwords(1)],
  ],
  "a switch to a user-supplied backup password": [
    [{ backup: {} }, saved],
    [{ backup: withCustomPassword }, saved],
  ],
  "backups that are disabled and enabled again": [
    [{ backup: {} }, saved],
    [{ backup: undefined }],
    [{ backup: {} }, saved],
  ],
  "a new backup repository, followed by a password rotation": [
    [{ backup: {} }, saved],
    [{ backup: { repository: bucket } }, saved],
    [passwords(2, 1), saved],
    [passwords(2), saved],
  ],
  "backups that move from a volume to a bucket and back during a password rotation": [
    [{ backup: {} }, saved],
    [{ backup: { repository: bucket } }],
    [passwords(2, 1), saved],
    [passwords(2)],
    [{ backup: {} }, saved],
  ],
  "VM backup copies, followed by enabling front-end backups": [
    [{ vmBackup: { copy: copies } }, saved],
    [{ backup: {} }, saved],
  ],
  "VM backup copies whose password is rotated twice": [
    [{ backup: {}, vmBackup: { copy: copies } }, saved],
    [passwords(2, 1)],
    [passwords(2)],
    [passwords(3, 2), saved],
  ],
  "VM backup copies that are disabled": [
    [{ vmBackup: { copy: copies } }, saved],
    [{ vmBackup: undefined }],
  ],
  "VM backups of a destroyed stack": [
    [{ vmBackup: {}, "storage.retain": false }, saved],
    [{}, { isDestroyed: true }],
  ],
  "a database password rotation with failing updates": [
    [{ database: { bundled: {} } }],
    [databases(2), { failing: 6 }],
    [databases(2, 1), { failing: 6 }],
    [databases(2)],
    [databases(2, 1)],
    [databases(2)],
    [databases(3, 2), { failing: 6 }],
    [databases(2)],
    [databases(2, 3)],
  ],
  "a stack that is destroyed and recreated": [
    [{ backup: {} }, saved],
    [{}, { isDestroyed: true, isSaved: true }],
  ],
  "enabling `retain` and disabling `createNamespace` together": [
    [notRetained],
    [{ "storage.retain": true, createNamespace: false }],
  ],
  "enabling `retain` in a failing update, then disabling `createNamespace`": [
    [notRetained],
    [{ "storage.retain": undefined }, { failing: 2 }],
    [{ createNamespace: false }],
  ],
  "a new StorageClass for a PVC that isn't retained": [
    [notRetained],
    [{ "storage.storageClass": "fast" }],
    [{ "storage.retain": true }, { failing: 3 }],
    [{ "storage.storageClass": "fast" }],
  ],
  "a new namespace": [[notRetained], [{ namespace: "team" }]],
  "a switch to an existing PVC": [[{}], [{ "storage.existingClaim": "kept" }]],
  "a switch from an existing PVC to several replicas": [
    [{ "storage.existingClaim": "kept", "storage.datastores": { accessMode: "ReadWriteMany" } }],
    [{ "storage.existingClaim": undefined, replicas: 3 }],
  ],
  "an SSH key that no hypervisor received": [[{}], [ssh(1, 2), { failing: 12 }], [ssh(2)]],
  "an SSH key that an offline hypervisor missed": [[{}], [ssh(1, 2), { isOff: true }], [ssh(2)]],
  "a restore of a backup with a previous SSH key": [
    [{ backup: withCustomPassword }, saved],
    [ssh(1, 2)],
    [ssh(2)],
    [{ restore: { snapshot: "latest", force: true } }],
  ],
};

describe("sequences of configuration changes", function () {
  this.timeout(300_000);

  for (const [title, updates] of Object.entries(sequences)) {
    it(`lose no data or access: ${title}`, async () => {
      const { log, broken: violations } = await runUpdateSequence(updates);
      expect(violations, log.join("\n")).to.deep.equal([]);
    });
  }

  it("lose no data or access with random failures and reverts", async () => {
    for (let seed = 1; seed <= 4; seed += 1) {
      const { log, broken: violations } = await runUpdateSequence(generateUpdateSequence(seed));
      expect(violations, `history ${String(seed)}\n${log.join("\n")}`).to.deep.equal([]);
    }
  });
});
