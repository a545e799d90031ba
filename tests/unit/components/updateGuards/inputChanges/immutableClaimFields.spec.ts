import * as pulumi from "@pulumi/pulumi";
import { checkImmutableClaimFields } from "../../../../../components/updateGuards/inputChanges/storage";
import { createUnknownOutput } from "../../../../support/pulumi/sdkInternals";
import { describeGuard } from "../describeGuard";

const deletable = { storage: { retain: false } };
const fast = { storageClass: "fast" };
const disks = (volume: object) => ({ storage: { retain: false, datastores: volume } });
const backups = (volume: object) => ({ backup: { repository: { volume } } });

describeGuard("the guard for immutable PVC fields", checkImmutableClaimFields, {
  rejects: [
    {
      code: "ImmutableVolumeField",
      facts: ["storage.storageClass: "],
      updates: [
        [deletable, { storage: { retain: false, ...fast } }],
        [deletable, { storage: fast }],
        [{ storage: { retain: false, ...fast } }, deletable],
        [{ storage: fast }, { storage: { storageClass: "slow" } }],
      ],
    },
    {
      code: "ImmutableVolumeField",
      facts: ["storage.accessMode: "],
      updates: [[{}, { storage: { accessMode: "ReadWriteMany" } }]],
    },
    {
      code: "ImmutableVolumeField",
      facts: ["storage.datastores.storageClass: "],
      updates: [[disks({}), disks(fast)]],
    },
    {
      code: "ImmutableVolumeField",
      facts: ["database.bundled.storageClass: "],
      updates: [
        [
          { ...deletable, database: { bundled: {} } },
          { ...deletable, database: { bundled: fast } },
        ],
      ],
    },
    {
      code: "ImmutableVolumeField",
      facts: ["backup.repository.volume.storageClass: "],
      updates: [[backups(fast), backups({ storageClass: "slow" })]],
    },
    {
      code: "ImmutableVolumeField",
      facts: ["ackup.repository.volume.accessMode: ", "change-storage-class.md"],
      updates: [
        [{}, backups({ accessMode: "ReadWriteMany" })],
        [{ vmBackup: {} }, { vmBackup: backups({ accessMode: "ReadWriteMany" }).backup }],
      ],
    },
  ],
  accepts: [
    [{}, {}],
    // A preview doesn't know the class that another resource provides.
    [{ storage: fast }, { storage: { storageClass: createUnknownOutput() } }],
    [{ storage: fast }, { storage: { storageClass: pulumi.unknown } }],
    // The class may be the cluster's default, or a first `up` may have failed because there is no default.
    [{}, { storage: fast }],
    [{}, { storage: fast }, {}],
    [{ storage: { accessMode: "ReadWriteOnce" } }, {}],
    [deletable, { storage: { existingClaim: "mine" } }],
    [deletable, disks(fast)],
    [{ storage: fast }, { namespace: "other", storage: { storageClass: "slow" } }],
    [{ backup: {} }, backups(fast)],
    [undefined, undefined],
  ],
});
