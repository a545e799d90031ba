import * as pulumi from "@pulumi/pulumi";
import { checkClaimChange } from "../../../../components/updateGuards/claimChange";
import { unknownUntilUpdate } from "../../../support/settle";
import { itSays } from "../../../support/updateSteps";

const going = { storage: { retain: false } };
const fast = { storageClass: "fast" };
const disks = (more: object) => ({ storage: { retain: false, datastores: more } });
const backups = (more: object) => ({ backup: { repository: { volume: more } } });

itSays("another class or mode of a volume", checkClaimChange, {
  "storage.storageClass: can't change on a volume that is there": [
    [going, { storage: { retain: false, ...fast } }],
    [going, { storage: fast }],
    [{ storage: { retain: false, ...fast } }, going],
    [{ storage: fast }, { storage: { storageClass: "slow" } }],
  ],
  "storage.accessMode: can't": [[{}, { storage: { accessMode: "ReadWriteMany" } }]],
  "storage.datastores.storageClass: can't": [[disks({}), disks(fast)]],
  "database.bundled.storageClass: can't": [
    [
      { ...going, database: { bundled: {} } },
      { ...going, database: { bundled: fast } },
    ],
  ],
  "backup.repository.volume.storageClass: can't": [
    [backups(fast), backups({ storageClass: "slow" })],
  ],
  "": [
    [{}, {}],
    // A preview doesn't know the class that another resource provides.
    [{ storage: fast }, { storage: { storageClass: unknownUntilUpdate() } }],
    [{ storage: fast }, { storage: { storageClass: pulumi.unknown } }],
    // It may be the cluster's own, and a first `up` may have failed for want of one.
    [{}, { storage: fast }],
    [{}, { storage: fast }, {}],
    [{ storage: { accessMode: "ReadWriteOnce" } }, {}],
    [going, { storage: { existingClaim: "mine" } }],
    [going, disks(fast)],
    [{ storage: fast }, { namespace: "other", storage: { storageClass: "slow" } }],
    [{ backup: {} }, backups(fast)],
    [undefined, undefined],
  ],
});
