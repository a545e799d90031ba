import {
  checkDatastoresRemoval,
  checkFederationRemoval,
} from "../../../../components/updateGuards/removals";
import { itSays } from "../../../support/updateSteps";

const images = { storage: { datastores: {} } };

itSays("another volume of the datastores", checkDatastoresRemoval, {
  "storage.datastores: is left out, and with it the volume that has images and disks": [
    [images, {}],
    [images, { storage: {} }],
    [images, { storage: { datastores: null } }],
  ],
  "": [
    [{ storage: {} }, images],
    [images, images],
    [images, { storage: { datastores: { existingClaim: "copied" } } }],
    [images, {}, {}],
  ],
});

const slave = { federation: { mode: "slave" } };
const master = { federation: { mode: "master" } };

itSays("another federation", checkFederationRemoval, {
  'set federation.mode to "master" to have it leave with them.': [[slave, {}]],
  "": [
    [slave, master],
    [master, {}],
    [slave, {}, {}],
  ],
});
