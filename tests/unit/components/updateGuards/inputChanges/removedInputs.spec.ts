import {
  checkDatastoresRemoval,
  checkFederationRemoval,
} from "../../../../../components/updateGuards/inputChanges/removedInputs";
import { describeGuard } from "../describeGuard";

const images = { storage: { datastores: {} } };

describeGuard("the guard against removing storage.datastores", checkDatastoresRemoval, {
  rejects: [
    {
      code: "DatastoresRemoved",
      facts: ["storage.datastores: "],
      updates: [
        [images, {}],
        [images, { storage: {} }],
        [images, { storage: { datastores: null } }],
      ],
    },
  ],
  accepts: [
    [{ storage: {} }, images],
    [images, images],
    [images, { storage: { datastores: { existingClaim: "copied" } } }],
    [images, {}, {}],
  ],
});

const slave = { federation: { mode: "slave" } };
const master = { federation: { mode: "master" } };

describeGuard("the guard against removing federation", checkFederationRemoval, {
  rejects: [
    { code: "FederationRemoved", facts: ['`federation.mode` to "master"'], updates: [[slave, {}]] },
  ],
  accepts: [
    [slave, master],
    [master, {}],
    [slave, {}, {}],
  ],
});
