import { checkDataRemoval } from "../../../../components/updateGuards/dataRemoval";
import { itSays } from "../../../support/updateSteps";

const storage = { retain: false };
const before = { storage };
const disks = { storage: { retain: false, datastores: { size: "1Gi" } } };
const server = { storage, database: { bundled: {} } };

itSays("a change after `storage.retain: false`", checkDataRemoval, {
  "createNamespace: this change would delete the data volume, and the namespace around it": [
    [before, { createNamespace: false }],
    [before, { ...before, createNamespace: false }],
    // It isn't known how far that update came.
    [before, { createNamespace: false }, {}],
  ],
  "namespace: this change would delete the data volume": [
    [before, { namespace: "cloud" }],
    [{ ...before, namespace: "cloud" }, before],
    [
      { ...before, createNamespace: false },
      { namespace: "cloud", createNamespace: false },
    ],
    [before, before, { namespace: "former-name" }],
  ],
  "storage.existingClaim: this change would delete the data volume": [
    [before, { storage: { existingClaim: "data-one-0" } }],
    [before, { storage: { retain: false, existingClaim: "other" } }],
  ],
  "storage.datastores.existingClaim: this change would delete the volume with images and disks": [
    [disks, { storage: { datastores: { existingClaim: "nfs" } } }],
  ],
  "database: this change would delete the volume of `database.bundled`": [
    [server, before],
    [server, { storage, database: { host: "db.example.net" } }],
  ],
  "deploy `storage.retain: true` first, with nothing else changed": [[before, { namespace: "b" }]],
  // The namespace may still be one that goes, though the arguments say otherwise.
  "could delete the data volume, and the namespace around it, since the last update didn't finish":
    [
      [{}, { createNamespace: false }, {}],
      [{ storage: { retain: true } }, { namespace: "cloud" }, {}],
    ],
  "storage.existingClaim: this change could delete the data volume": [
    [{}, { storage: { existingClaim: "data-one-0" } }, {}],
  ],
  "": [
    [{}, { version: "7.4" }, {}],
    [before, {}],
    [before, before],
    [before, server],
    [server, { database: { bundled: {} } }],
    [{}, { namespace: "cloud" }],
    [{}, { createNamespace: false, storage: { existingClaim: "other" } }],
    [{ storage: { retain: false, existingClaim: "a" } }, { storage: { existingClaim: "b" } }],
    [undefined, undefined],
  ],
});
