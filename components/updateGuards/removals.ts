import { type Inputs, valueAt } from "../validation";
import { hasFailed } from "./lastDeployment";

/** Fails an update after which the front-end wouldn't see its images any more, at preview already. */
export function checkDatastoresRemoval({ oldInputs, newInputs, oldOutputs }: Inputs): void {
  const [before, after] = [oldInputs, newInputs].map((inputs) =>
    valueAt(inputs, ["storage", "datastores"]),
  );
  if (before === undefined || before === null) return;
  // The pod itself knows whether its images had come there.
  if (hasFailed(oldOutputs)) return;
  if (after !== undefined && after !== null) return;
  throw new Error(
    "storage.datastores: is left out, and with it the volume that has images and disks, which the front-end wouldn't see any more; leave it in.",
  );
}

/** Fails an update after which a zone would have neither users of its own nor a master, at preview already. */
export function checkFederationRemoval({ oldInputs, newInputs, oldOutputs }: Inputs): void {
  if (valueAt(oldInputs, ["federation", "mode"]) !== "slave") return;
  if (valueAt(newInputs, ["federation"]) !== undefined || hasFailed(oldOutputs)) return;
  throw new Error(
    'federation: is left out, and this zone has the users of its master; set federation.mode to "master" to have it leave with them.',
  );
}
